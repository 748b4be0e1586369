"""The links between the hub and each spoke, from which routes and rules of security groups are derived.

Spokes have no links with each other, and a peering forwards nothing to a third VPC.
"""

from dataclasses import dataclass
from ipaddress import IPv4Network, collapse_addresses
from typing import TYPE_CHECKING

from sightline_eks.model.flow_peers import HTTPS
from sightline_eks.model.subnets import HUB_PORTS, Purpose, Subnets

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_WHY = {"vault": "logins and secrets at Vault", "argocd-agent": "the Argo CD agent calls the principal"}


@dataclass(frozen=True, slots=True)
class End:
    """Addresses in the subnets of one purpose."""

    env: Environment
    purpose: Purpose
    cidrs: Subnets

    @classmethod
    def whole(cls, env: Environment, purpose: Purpose) -> End:
        """Return all subnets of a purpose."""
        return cls(env, purpose, getattr(env.addresses, purpose))


@dataclass(frozen=True, slots=True)
class Link:
    """TCP connections across a peering."""

    source: End
    target: End
    port: int
    why: str


@dataclass(frozen=True, slots=True)
class Route:
    """A route from the subnets of a purpose through the peering of a spoke, to subnets of the other VPC."""

    spoke: Environment
    source: Purpose
    target: Purpose
    destination: IPv4Network


def list_links(spoke: Environment) -> tuple[Link, ...]:
    """Return the links between a spoke and the hub."""
    hub, nodes = spoke.fleet.hub, End.whole(spoke, "nodes")
    return (
        *(
            Link(nodes, End(hub, "hub_services", hub.addresses.addresses_of(service)), port, _WHY[service])
            for service, port in HUB_PORTS.items()
        ),
        Link(
            End.whole(hub, "nodes"), End.whole(spoke, "control_plane"), HTTPS, f"Vault reviews tokens of {spoke.name}"
        ),
    )


def list_spokes(env: Environment) -> tuple[Environment, ...]:
    """Return the spokes whose peering ends in an environment: all in the hub, and otherwise itself."""
    if env.fleet.external:
        return ()
    return env.fleet.spokes if env.spec.is_hub else (env,)


def list_routes(env: Environment) -> tuple[Route, ...]:
    """Return the routes for both directions of each link. They reach only the subnets at its other end."""
    return tuple(
        dict.fromkeys(
            Route(spoke, near.purpose, far.purpose, destination)
            for spoke in list_spokes(env)
            for link in list_links(spoke)
            for near, far in ((link.source, link.target), (link.target, link.source))
            if near.env is env
            for destination in collapse_addresses(End.whole(far.env, far.purpose).cidrs)
        )
    )
