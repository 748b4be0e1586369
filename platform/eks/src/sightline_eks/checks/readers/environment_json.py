"""The file `environment.json`: what checks need to know about an environment."""

from collections.abc import Mapping
from dataclasses import field
from ipaddress import IPv4Network
from typing import TYPE_CHECKING, Annotated, Literal

from sightline_core.spec import Pattern, spec_class
from sightline_eks.model.component import Permits
from sightline_eks.model.field_types import Cidr, Name
from sightline_eks.model.network_spec import Network
from sightline_eks.model.secret_injection import VaultLayout
from sightline_eks.model.spec import PINNED, Secops
from sightline_eks.model.subnets import HUB_PORTS, AddressPlan, HubService

if TYPE_CHECKING:
    from sightline_kube.manifests import Manifest

UNRESOLVED = "unresolved"
RelativePath = Annotated[
    str, Pattern(r"(?!(.*/)?\.\.(/|$))[\w.-]+(/[\w.-]+)*", help="write a path below the rendered folder")
]
Digest = Annotated[str, Pattern("sha256:[0-9a-f]{64}", help="run `sightline eks render`")]


def name_object(manifest: Manifest) -> str:
    """Return an object's entry in `Part.objects`."""
    return f"{manifest.kind}/{manifest.namespace}/{manifest.name}"


@spec_class
class WebhookPods:
    """The pods of a webhook."""

    name: str
    namespace: str
    labels: Mapping[str, str]


@spec_class
class Webhook:
    """A port of pods that the control plane calls."""

    name: str
    pods: WebhookPods
    port: int


@spec_class
class Part:
    """A component. `chart` is empty without a Helm release."""

    namespace: str = ""
    chart: str = ""
    local: bool = False
    repository: str = ""
    chart_version: str = ""
    manifests: tuple[RelativePath, ...] = ()
    files: tuple[RelativePath, ...] = ()
    objects: tuple[str, ...] = ()
    own_policies: bool = False
    source: str = ""
    addon: bool = False
    permits: Permits | None = None


@spec_class
class Signing:
    """The checked namespaces with their modes, and the digest of each policy by its entry in `Part.objects`."""

    namespaces: Mapping[str, str]
    policies: Mapping[str, str]
    tuf_mirror: str = ""


@spec_class
class Summary:
    """An environment, as `render.environment_json` describes it. `hub` is empty if the hub is elsewhere."""

    name: Name
    stack: str
    account: str
    region: Annotated[str, Pattern(r"[a-z]{2}-[a-z]+-[0-9]", help="write a region")]
    production: bool
    hub: str
    kubernetes: Annotated[str, Pattern(r"1\.[0-9]{1,3}", help="write a minor version")]
    repository: str
    revision: str
    path: str
    datadog_site: str
    administrators: tuple[str, ...]
    accounts: Mapping[str, str]
    networks: Mapping[str, Cidr]
    hosts: Mapping[str, str]
    namespaces: Mapping[str, Literal["restricted", "baseline", "privileged"]]
    components: Mapping[str, Part]
    webhooks: tuple[Webhook, ...]
    images: Mapping[str, str]
    security_group_rules: tuple[str, ...]
    endpoints: tuple[str, ...]
    pod_identities: tuple[str, ...]
    buckets: tuple[str, ...]
    revisions: Mapping[str, str]
    sync_windows: int
    dns_zone: str
    node_groups: Mapping[str, int]
    public_hosts: tuple[str, ...]
    injected: tuple[str, ...]
    cpu_limit: int
    ports: Mapping[str, int] | None = None
    ingress_groups: Mapping[str, str] | None = None
    vault: VaultLayout | None = None
    network: Network | None = None
    allow_from: tuple[Cidr, ...] = ()
    signing: Signing | None = None
    digests: Mapping[str, Digest] | None = None
    secops: Secops | None = None
    eks_addons: Mapping[str, str] = field(default_factory=dict)
    addon_policies: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    own_sources: Mapping[str, Mapping[str, Mapping[str, str]]] = field(default_factory=dict)

    def port(self, service: HubService) -> int:
        """Return the port at which the spokes reach a hub service."""
        return (self.ports or {}).get(service, HUB_PORTS[service])

    def find_repository(self, component: str) -> str:
        """Return the Git repository of a component."""
        return self.own_sources.get(self.name, {}).get(component, {}).get("repoURL", self.repository)

    @property
    def vault_layout(self) -> VaultLayout:
        """Where its pods log in to Vault, and find their secrets."""
        return self.vault or VaultLayout.in_own_hub(self.name)

    @property
    def is_hub(self) -> bool:
        """Whether this environment is the hub."""
        return self.name == self.hub

    @property
    def is_pinned(self) -> bool:
        """Whether `revision` is a commit or a tag, as the spec decides it."""
        return PINNED.fullmatch(self.revision) is not None

    @property
    def vpc(self) -> Network:
        """Its VPC. The file has `network` only for an existing VPC, routes, or another range of Services."""
        return self.network or Network(self.networks[self.name])

    @property
    def planned_networks(self) -> Mapping[str, IPv4Network]:
        """The networks that checks divide by the plan of addresses: its own if it is new, and all with a hub."""
        networks = dict(self.networks) if self.hub else {}
        if self.name in self.networks and not self.vpc.vpc_id:
            networks[self.name] = self.vpc.cidr
        return networks

    @property
    def addresses(self) -> AddressPlan:
        """The subnets of its VPC."""
        return self.vpc.addresses

    @property
    def peers(self) -> list[str]:
        """The environments that its VPC may be connected to."""
        return [name for name in self.networks if name != self.name and (self.is_hub or name == self.hub)]

    @property
    def unresolved(self) -> list[str]:
        """The images without a digest in the lock file."""
        return [name for name, digest in self.images.items() if digest == UNRESOLVED]
