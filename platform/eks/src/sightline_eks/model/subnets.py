"""Divides a VPC into subnets, one in each zone for each purpose.

Three quarters are for nodes and pods. A subnet cannot be resized, so this plan must never change for a given network.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from ipaddress import IPv4Network, collapse_addresses
from itertools import islice
from typing import Literal

from sightline_kube.network_policies import PRIVATE_CIDRS

SERVICE_CIDR = IPv4Network("172.20.0.0/16")
"""The default of `network.service_cidr`."""
PRIVATE_NETWORKS = tuple(map(IPv4Network, ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")))
# Companies that have run out of private networks also use these two reserved ones.
_NOT_ON_INTERNET = tuple(map(IPv4Network, (*PRIVATE_CIDRS, "198.18.0.0/15", "240.0.0.0/4")))
RESERVED_ADDRESSES = 5  # by AWS, in each subnet
POD_IDENTITY_AGENT = IPv4Network("169.254.170.23/32")

Subnets = tuple[IPv4Network, ...]
Purpose = Literal["nodes", "public", "load_balancers", "endpoints", "control_plane", "hub_services"]
"""A field of `AddressPlan`."""
TRANSIT_PURPOSES: tuple[Purpose, ...] = ("nodes", "load_balancers")
"""The subnets that have `network.routes`. Internal load balancers need them for their responses."""
HubService = Literal["vault", "argocd-agent"]
HUB_PORTS: dict[HubService, int] = {"vault": 8200, "argocd-agent": 8443}
"""The port of each hub service, at its load balancer and at its pods."""
_HOSTS: dict[HubService, int] = {"vault": 4, "argocd-agent": 5}  # AWS reserves the first four addresses.


@dataclass(frozen=True, slots=True)
class AddressPlan:
    """The subnets of a VPC, in the order of its zones.

    Args:
        nodes: nodes, pods and the SSM host; they reach the internet through NAT.
        public: NAT gateways and load balancers that face the internet.
        load_balancers: internal load balancers.
        endpoints: interface endpoints.
        control_plane: the network interfaces of the API server.
        hub_services: only in the hub, the load balancers of Vault and the Argo CD principal, with fixed addresses.
    """

    nodes: Subnets
    public: Subnets
    load_balancers: Subnets
    endpoints: Subnets
    control_plane: Subnets
    hub_services: Subnets

    def addresses_of(self, service: HubService) -> Subnets:
        """Return the address of a hub service's load balancer in each zone, as /32."""
        return tuple(IPv4Network(subnet[_HOSTS[service]]) for subnet in self.hub_services)


def plan_addresses(vpc: IPv4Network) -> AddressPlan:
    """Return the subnets of a network from /16 to /20."""
    *nodes, rest = vpc.subnets(2)
    public, internal, endpoints, control_plane, hub_services, *_ = rest.subnets(3)
    return AddressPlan(
        tuple(nodes),
        _first_three(public, public.prefixlen + 2),
        _first_three(internal, internal.prefixlen + 2),
        _first_three(endpoints, endpoints.prefixlen + 2),
        _first_three(control_plane, 27),
        _first_three(hub_services, 27),
    )


def _first_three(block: IPv4Network, prefix: int) -> Subnets:
    return tuple(islice(block.subnets(new_prefix=prefix), 3))


def covers(networks: Iterable[IPv4Network], destination: IPv4Network) -> bool:
    """Return whether some networks together contain another."""
    return any(destination.subnet_of(network) for network in collapse_addresses(networks))


def is_public(network: IPv4Network) -> bool:
    """Return whether a network has addresses on the internet."""
    return not covers(_NOT_ON_INTERNET, network)
