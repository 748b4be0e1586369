"""What a node can allocate to pods. The estimates are generous, so that nodes that suffice are never refused."""

import re
from dataclasses import dataclass

GIB_PER_CPU = {"c": 2, "m": 4, "r": 8}
_REGULAR = re.compile(r"(?!c5n)(?P<category>[cmr])[5-9][a-z-]*\.(?P<size>medium|large|(?P<times>[0-9]{0,2})xlarge)")
_BURSTABLE = re.compile(r"t(?:3a?|4g)\.(\w+)")
_KERNEL_SHARE = 0.03
_EVICTION_MIB = 100
MIN_PLAIN_PODS_OF_LARGE = 20
"""A lower bound for all sizes from `large`."""


@dataclass(frozen=True, slots=True)
class Resources:
    """An amount of what the scheduler counts."""

    cpus: float = 0
    gib: float = 0
    pods: float = 0

    def __add__(self, other: Resources) -> Resources:
        """Return the sum."""
        return Resources(self.cpus + other.cpus, self.gib + other.gib, self.pods + other.pods)

    def __mul__(self, factor: float) -> Resources:
        """Return a multiple."""
        return Resources(self.cpus * factor, self.gib * factor, self.pods * factor)

    def describe_excess(self, room: Resources, share: float = 1) -> str:
        """Return what exceeds a share of the room, as in `6.1 of 3.1 GiB`; an empty string if all fits."""
        amounts = ((self.cpus, room.cpus, "vCPUs"), (self.gib, room.gib, "GiB"), (self.pods, room.pods, "pods"))
        return " and ".join(
            f"{round(used, 1):g} of {round(limit, 1):g} {unit}" for used, limit, unit in amounts if used > limit * share
        )


@dataclass(frozen=True, slots=True)
class NodeSize:
    """An instance type, with its number of pods without and with prefix delegation."""

    cpus: int
    gib: float
    plain_pods: int = MIN_PLAIN_PODS_OF_LARGE
    max_pods: int = 110

    @property
    def allocatable(self) -> Resources:
        """What the kernel and the kubelet leave: see nodeadm/internal/kubelet in awslabs/amazon-eks-ami."""
        reserved_mib = 255 + 11 * self.plain_pods + _EVICTION_MIB
        return Resources(self.cpus - 0.06, self.gib * (1 - _KERNEL_SHARE) - reserved_mib / 1024, self.max_pods)


_BURSTABLE_SIZES = {
    "nano": NodeSize(2, 0.5, 4, 34),
    "micro": NodeSize(2, 1, 4, 34),
    "small": NodeSize(2, 2, 8),
    "medium": NodeSize(2, 4, 17),
    "large": NodeSize(2, 8),
    "xlarge": NodeSize(4, 16),
    "2xlarge": NodeSize(8, 32),
}


def find_size(instance_type: str) -> NodeSize | None:
    """Return the size of a type of the categories c, m, r and t; None where the name does not tell."""
    if burstable := _BURSTABLE.fullmatch(instance_type):
        return _BURSTABLE_SIZES.get(burstable[1])
    match = _REGULAR.fullmatch(instance_type)
    if match is None:
        return None
    ratio = GIB_PER_CPU[match["category"]]
    if match["size"] == "medium":
        return NodeSize(1, ratio, 8)
    cpus = 2 if match["size"] == "large" else 4 * int(match["times"] or 1)
    return NodeSize(cpus, cpus * ratio, max_pods=250 if cpus > 30 else 110)
