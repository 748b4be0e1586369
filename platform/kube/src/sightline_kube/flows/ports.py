"""Sets of ports, by protocol, as ranges."""

import re
from bisect import bisect_left
from collections.abc import Iterable
from dataclasses import dataclass
from operator import itemgetter

PROTOCOLS = ("TCP", "UDP", "SCTP")
MAX_PORT = 65535

Range = tuple[str, int, int]
"""Protocol, first and last port."""

_PORT_RANGE = re.compile(r"([0-9]{1,5})(?:-([0-9]{1,5}))?(?:/(TCP|UDP|SCTP))?")


@dataclass(frozen=True, slots=True)
class Ports:
    """A set of ports; equal sets are equal values."""

    ranges: tuple[Range, ...] = ()

    @classmethod
    def of(cls, ranges: Iterable[Range]) -> Ports:
        """Create a set from ranges; overlapping and adjacent ones are merged."""
        joined: list[Range] = []
        for protocol, first, last in sorted(ranges):
            if joined and joined[-1][0] == protocol and first <= joined[-1][2] + 1:
                joined[-1] = (protocol, joined[-1][1], max(joined[-1][2], last))
            else:
                joined.append((protocol, first, last))
        return cls(tuple(joined))

    def __bool__(self) -> bool:
        """Whether the set is not empty."""
        return bool(self.ranges)

    def __or__(self, other: Ports) -> Ports:
        """Return the union."""
        return Ports.of((*self.ranges, *other.ranges))

    def __and__(self, other: Ports) -> Ports:
        """Return the intersection."""
        return self - (self - other)

    def __sub__(self, other: Ports) -> Ports:
        """Return the difference."""
        kept = []
        for protocol, first, last in self.ranges:
            start = first
            begin = bisect_left(other.ranges, (protocol, first), key=itemgetter(0, 2))
            for _, low, high in other.ranges[begin : bisect_left(other.ranges, (protocol, last + 1))]:
                kept.append((protocol, start, low - 1))
                start = high + 1
            kept.append((protocol, start, last))
        return Ports(tuple((protocol, first, last) for protocol, first, last in kept if first <= last))

    def __str__(self) -> str:
        """Return the set as written in a declaration, such as `8200/TCP, 1024-2048/UDP`."""
        if self == ALL:
            return "all ports"
        return ", ".join(
            f"all {protocol}" if (first, last) == (1, MAX_PORT) else f"{_format_range(first, last)}/{protocol}"
            for protocol, first, last in sorted(self.ranges, key=lambda part: (PROTOCOLS.index(part[0]), part[1]))
        )


def _format_range(first: int, last: int) -> str:
    return str(first) if first == last else f"{first}-{last}"


ALL = Ports.of((protocol, 1, MAX_PORT) for protocol in PROTOCOLS)
NONE = Ports()


def parse(text: str) -> Ports | None:
    """Parse `8200` (TCP), `53/UDP`, `1024-2048/TCP`, `all` or `all TCP`; None if it is invalid."""
    if text == "all":
        return ALL
    if text.startswith("all ") and text[4:] in PROTOCOLS:
        return Ports(((text[4:], 1, MAX_PORT),))
    match = _PORT_RANGE.fullmatch(text)
    if match is None:
        return None
    first, last = int(match[1]), int(match[2] or match[1])
    return Ports(((match[3] or "TCP", first, last),)) if 1 <= first <= last <= MAX_PORT else None
