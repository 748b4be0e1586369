"""Operations on CIDRs."""

import ipaddress
from collections.abc import Collection
from typing import Any

Network = ipaddress.IPv4Network | ipaddress.IPv6Network


def network(text: Any, *, strict: bool = True) -> Network | None:
    """Parse a CIDR; None if it is invalid or has no prefix. `strict`: host bits must be 0."""
    try:
        return ipaddress.ip_network(text, strict=strict) if isinstance(text, str) and "/" in text else None
    except ValueError:
        return None


def inside(inner: Network, outer: Network) -> bool:
    """Whether a network is part of another, or equal to it."""
    shift = outer.max_prefixlen - outer.prefixlen
    return (
        inner.version == outer.version
        and inner.prefixlen >= outer.prefixlen
        and int(inner.network_address) >> shift == int(outer.network_address) >> shift
    )


def size(networks: Collection[Network]) -> int:
    """Return the number of addresses in some networks together."""
    return sum(network.num_addresses for network, parent in find_parents(networks).items() if parent is None)


def to_range(network: Network) -> tuple[tuple[int, int], tuple[int, int]]:
    """Return the first and the last address, in a form in which IPv4 and IPv6 can be compared."""
    return (network.version, int(network.network_address)), (network.version, int(network.broadcast_address))


def find_parents(networks: Collection[Network]) -> dict[Network, Network | None]:
    """Return for each network the smallest other one that contains it; sorted by address, parents first."""
    parents: dict[Network, Network | None] = {}
    parent = None
    for child in sorted(set(networks), key=lambda child: (to_range(child)[0], child.prefixlen)):
        while parent is not None and not inside(child, parent):
            parent = parents[parent]
        parents[child], parent = parent, child
    return parents
