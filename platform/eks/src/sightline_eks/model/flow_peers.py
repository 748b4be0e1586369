"""The peers and ports that several components name in their flows."""

from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_eks.model.component import Addresses, Pods
from sightline_eks.model.subnets import POD_IDENTITY_AGENT, HubService
from sightline_kube.network_policies import list_public_networks

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

HTTPS, KUBELET = 443, 10250

DNS = Pods("dns", "kube-system", {"k8s-app": "kube-dns"})
POD_IDENTITY = Addresses("pod-identity-agent", (POD_IDENTITY_AGENT,))


@dataclass(frozen=True, slots=True)
class Peers:
    """The networks around an environment's pods."""

    env: Environment

    @property
    def api_server(self) -> Addresses:
        """The API server as a target. The VPC CNI matches the address of the Service, other plug-ins the endpoints."""
        return Addresses("api-server", (self.env.spec.network.api_service, *self.env.addresses.control_plane))

    @property
    def control_plane(self) -> Addresses:
        """The API server as a source, for webhooks."""
        return Addresses("control-plane", self.env.addresses.control_plane)

    @property
    def nodes(self) -> Addresses:
        """The nodes. Pods have addresses in the same subnets."""
        return Addresses("nodes", self.env.addresses.nodes)

    @property
    def endpoints(self) -> Addresses:
        """The interface endpoints of AWS's services. Services without one are on the internet."""
        return Addresses("vpc-endpoints", self.env.addresses.endpoints)

    @property
    def internet(self) -> Addresses:
        """All public addresses."""
        return Addresses("internet", list_public_networks())

    def load_balancers(self, *, public: bool) -> Addresses:
        """Return the load balancers of Ingresses as a source."""
        plan = self.env.addresses
        if public:
            return Addresses("public-load-balancers", plan.public)
        return Addresses("load-balancers", plan.load_balancers)

    def hub_service(self, service: HubService) -> Addresses:
        """Return the load balancer of a hub service: a target for the other environments, a source in the hub."""
        if external := self.env.fleet.external:
            networks = external.find_service(service).networks
            if any(network.prefixlen == 0 for network in networks):
                return self.internet
            return Addresses(f"external-{service}", networks)
        return Addresses(f"{service}-load-balancer", self.env.fleet.hub.addresses.addresses_of(service))
