"""Which routes of a table carry the traffic to a network."""

from collections.abc import Iterable
from dataclasses import dataclass
from ipaddress import IPv4Network

from sightline_eks.model.subnets import covers


@dataclass(frozen=True, slots=True)
class Route:
    """A route. `target` is an ID or `local`; unless it is `active`, it is a blackhole."""

    cidr: IPv4Network
    target: str
    active: bool = True


def select_routes(routes: Iterable[Route], destination: IPv4Network) -> list[Route]:
    """Return each route that is the longest match for some address of a network; none if an address has no route.

    Of two routes for the same network, the first counts.
    """
    selected: list[Route] = []
    for route in sorted(routes, key=lambda route: -route.cidr.prefixlen):
        shared = route.cidr if route.cidr.subnet_of(destination) else destination
        if route.cidr.overlaps(destination) and not covers((other.cidr for other in selected), shared):
            selected.append(route)
    return selected if covers((route.cidr for route in selected), destination) else []
