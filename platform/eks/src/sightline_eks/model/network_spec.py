"""The section `network` of an environment's spec: a new or an existing VPC."""

from dataclasses import field
from ipaddress import IPv4Network
from typing import Annotated, Literal

from sightline_core.lookup_indexes import group_by
from sightline_core.spec import Doc, Pattern, spec_class
from sightline_eks.model.field_types import (
    Cidr,
    Domain,
    Retention,
    ZoneId,
)
from sightline_eks.model.subnets import (
    SERVICE_CIDR,
    TRANSIT_PURPOSES,
    AddressPlan,
    Purpose,
    Subnets,
    covers,
    plan_addresses,
)

INGRESS_CLASS = "alb"


def _match_id(prefix: str) -> Pattern:
    return Pattern(f"{prefix}-([0-9a-f]{{8}}|[0-9a-f]{{17}})", help=f"write an ID, such as {prefix}-0123456789abcdef0")


@spec_class
class Subnet:
    """A subnet of an existing VPC, as `aws ec2 describe-subnets` prints it."""

    id: Annotated[str, _match_id("subnet")]
    zone: Annotated[str, Doc("The name of its availability zone in this account, such as eu-central-1a.")]
    cidr: Cidr


@spec_class
class ExistingSubnets:
    """The subnets of an existing VPC by purpose. Other machines and clusters may use them, too."""

    nodes: Annotated[
        tuple[Subnet, ...],
        Doc(
            "Private subnets for nodes and pods, in two or more zones, with a way to the internet. A /24 or more in "
            "each zone is advisable. A change replaces the node groups."
        ),
    ] = ()
    public: Annotated[
        tuple[Subnet, ...],
        Doc("For public load balancers: a /27 or larger in each zone of `nodes`, with an internet gateway."),
    ] = ()
    load_balancers: Annotated[
        tuple[Subnet, ...],
        Doc("For internal load balancers: a /27 or larger in each zone; default: the first of `nodes` in each zone."),
    ] = ()
    control_plane: Annotated[
        tuple[Subnet, ...], Doc("For the API server, in two or more zones; default: the first of `nodes` in each zone.")
    ] = ()

    @property
    def by_purpose(self) -> dict[Purpose, tuple[Subnet, ...]]:
        """The subnets that each purpose uses, with the defaults applied."""
        first_in_zone: dict[str, Subnet] = {}
        for subnet in self.nodes:
            first_in_zone.setdefault(subnet.zone, subnet)
        default = tuple(first_in_zone.values())
        return {
            "nodes": self.nodes,
            "public": self.public,
            "load_balancers": self.load_balancers or default,
            "control_plane": self.control_plane or default,
        }

    def list_ids(self, purpose: Purpose) -> list[str]:
        """Return the IDs of the subnets that a purpose uses."""
        return [subnet.id for subnet in self.by_purpose[purpose]]


@spec_class
class TransitRoute:
    """A network behind a transit gateway, for the nodes and the internal load balancers."""

    cidr: Cidr
    transit_gateway: Annotated[str, _match_id("tgw")]


@spec_class
class Network:
    """The VPC: one that the stack creates, or with `vpc_id` an existing one, which the stack does not change."""

    cidr: Annotated[Cidr, Doc("A new VPC's private network, from /16 to /20; or an existing VPC's primary one.")]
    zones: Annotated[tuple[str, ...], Doc("Three availability zones; default: a, b and c of the region.")] = ()
    nat_gateways: Annotated[Literal[1, 3], Doc("One for all zones, or one in each.")] = 3
    flow_log_days: Annotated[Retention, Doc("The days for which a new VPC's flow logs are kept.")] = 365
    endpoints: Annotated[tuple[str, ...], Doc("Further interface endpoints of a new VPC, such as sqs.")] = ()
    dns_zone: Annotated[Domain | None, Doc("A public zone to create, in which ExternalDNS publishes names.")] = None
    dns_zone_id: Annotated[ZoneId | None, Doc("The ID of `dns_zone`, if the account has that zone already.")] = None
    service_cidr: Annotated[
        Cidr, Doc("The addresses of Services: a private /12 to /24 that pods need not reach. It cannot change later.")
    ] = SERVICE_CIDR
    prefix_delegation: Annotated[
        bool,
        Doc(
            "Whether nodes take addresses in blocks of 16. Turn it off in small or fragmented subnets; "
            "nodes then hold fewer pods."
        ),
    ] = True
    routes: Annotated[tuple[TransitRoute, ...], Doc("Created in a new VPC; only verified in an existing one.")] = ()
    vpc_id: Annotated[Annotated[str, _match_id("vpc")] | None, Doc("An existing VPC.")] = None
    subnets: Annotated[ExistingSubnets, Doc("The subnets of an existing VPC.")] = field(default_factory=ExistingSubnets)
    secondary_cidrs: Annotated[
        tuple[Cidr, ...],
        Doc("An existing VPC's further networks, such as 100.64.0.0/16. Nodes in them need NAT or a route back."),
    ] = ()
    endpoint_networks: Annotated[
        tuple[Cidr, ...],
        Doc("Where an existing VPC's interface endpoints are. The list replaces the default, the whole VPC."),
    ] = ()
    resolvers: Annotated[tuple[Cidr, ...], Doc("Your own DNS servers in an existing VPC's DHCP options.")] = ()

    @property
    def cidrs(self) -> tuple[IPv4Network, ...]:
        """All networks of the VPC."""
        return (self.cidr, *self.secondary_cidrs) if self.vpc_id else (self.cidr,)

    @property
    def addresses(self) -> AddressPlan:
        """The networks of each purpose. In an existing VPC they can coincide, and `public` can be empty."""
        if not self.vpc_id:
            return plan_addresses(self.cidr)
        cidrs: dict[str, Subnets] = {
            purpose: tuple(subnet.cidr for subnet in subnets) for purpose, subnets in self.subnets.by_purpose.items()
        }
        return AddressPlan(**cidrs, endpoints=self.endpoint_networks or self.cidrs, hub_services=())

    @property
    def addresses_per_zone(self) -> int:
        """The size of the nodes' subnets in the zone where they are smallest."""
        if not self.vpc_id:
            return self.addresses.nodes[0].num_addresses
        zones = group_by(self.subnets.nodes, lambda subnet: subnet.zone)
        return min(sum(subnet.cidr.num_addresses for subnet in subnets) for subnets in zones.values())

    @property
    def api_service(self) -> IPv4Network:
        """The address of the Service `kubernetes`."""
        return IPv4Network(self.service_cidr[1])

    def has_route_to(self, destination: IPv4Network) -> bool:
        """Return whether the VPC and `routes` cover a network. An existing VPC can have undeclared routes."""
        return covers([*self.cidrs, *(route.cidr for route in self.routes)], destination)

    def list_routes(self, purpose: str, api_clients: tuple[IPv4Network, ...]) -> list[TransitRoute]:
        """Return the `routes` of a purpose's subnets. The control plane has only those that lead to its clients."""
        if purpose == "control_plane":
            return [route for route in self.routes if any(map(route.cidr.overlaps, api_clients))]
        return list(self.routes) if purpose in TRANSIT_PURPOSES else []

    def ingress_class(self, *, public: bool) -> str:
        """Return the class of an Ingress. In an existing VPC the class names the subnets, so there are two."""
        return f"{INGRESS_CLASS}-public" if public and self.vpc_id else INGRESS_CLASS
