"""Decides which server is restarted next."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Pod:
    """A server's pod: `revision` is that of the StatefulSet; a `ready` server is unsealed, the `active` one leads."""

    name: str
    revision: str
    ready: bool
    active: bool = False
    leaving: bool = False

    @property
    def ordinal(self) -> int:
        """The number at the end of the name."""
        return int(self.name.rpartition("-")[2])


@dataclass(frozen=True, slots=True)
class ClusterStatus:
    """The new revision of the StatefulSet, its number of replicas, and its pods."""

    revision: str
    wanted: int
    pods: tuple[Pod, ...]

    def is_outdated(self, pod: Pod) -> bool:
        """Return whether a pod has an old revision."""
        return pod.revision != self.revision


@dataclass(frozen=True, slots=True)
class Wait:
    """No server may be restarted now."""

    why: str


@dataclass(frozen=True, slots=True)
class Replace:
    """Delete this pod: the StatefulSet creates it again, with the same volumes."""

    pod: Pod
    why: str


@dataclass(frozen=True, slots=True)
class Done:
    """All pods are ready and have the new revision."""


Step = Wait | Replace | Done


def next_step(status: ClusterStatus) -> Step:
    """Return the next step. Only one server is restarted at a time, and the leader last.

    Outdated servers that are not ready come first, as the quorum does not need them.
    """
    restarting = status.wanted - sum(not pod.leaving for pod in status.pods)
    if restarting > 0:
        return Wait(f"{restarting} of {status.wanted} servers are restarting")
    starting = [pod.name for pod in status.pods if not pod.ready and not status.is_outdated(pod)]
    if starting:
        return Wait(f"{starting[0]} is not ready" if len(starting) == 1 else f"{len(starting)} servers are not ready")
    rest = order(status)
    if not rest:
        return Done()
    if not rest[0].ready:
        return Replace(rest[0], "not ready and outdated")
    if sum(pod.active for pod in status.pods) != 1:
        return Wait("no leader, or more than one")
    return Replace(rest[0], "leader, all others are done" if rest[0].active else "standby")


def order(status: ClusterStatus) -> list[Pod]:
    """Return the outdated pods in the order of their restart."""
    outdated = [pod for pod in status.pods if status.is_outdated(pod)]
    return sorted(outdated, key=lambda pod: (pod.ready, pod.active, -pod.ordinal))
