"""A component: what one Argo CD Application installs, and all that it asks of the platform.

Namespaces, network policies, security groups, IAM roles, Vault's roles and the Applications are derived from these
declarations.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Literal

from sightline_core.spec import spec_class

if TYPE_CHECKING:
    from ipaddress import IPv4Network

    from sightline_aws.needs import AwsNeeds
    from sightline_eks.model.fleet import ImageRef

Json = dict[str, Any]

HEADER = "# Rendered by `sightline eks render`: edit the specs instead.\n"
"""The first line of rendered YAML."""
SYSTEM_NODES = {"sightline.dev/node-group": "system"}
"""The label of the system node group. Each managed group has this label with its name."""
SYSTEM_TOLERATION = {"key": "CriticalAddonsOnly", "operator": "Exists", "effect": "NoSchedule"}
"""Tolerates the taint of the system node group."""
ON_SYSTEM_NODES: Json = {"nodeSelector": SYSTEM_NODES, "tolerations": [SYSTEM_TOLERATION]}
"""DeployOptions pods on the system node group."""
INJECTION = {"sightline.dev/vault-injection": "enabled"}
"""The label of namespaces that the Vault Agent Injector serves."""
STORAGE_CLASS = "gp3-encrypted"
CA_ISSUER = "platform-ca"
"""The hub's ClusterIssuer, for the certificates of Vault and of Argo CD's principal and agents."""


@dataclass(frozen=True, slots=True)
class Namespace:
    """A namespace with its Pod Security Standard. `why` is required for a level below `restricted`.

    Args:
        name: its name.
        level: the enforced standard.
        why: why its pods need that level.
        injection: whether the Vault Agent Injector serves it.
        application: whether it belongs to developers, not to the platform.
        addon: whether it belongs to own add-ons of the spec.
    """

    name: str
    level: Literal["restricted", "baseline", "privileged"] = "restricted"
    why: str = ""
    injection: bool = False
    application: bool = False
    addon: bool = False


@spec_class
class Permits:
    """What a project allows beyond an application's defaults. Kinds are written as `GROUP/KIND`."""

    kinds: tuple[str, ...] = ()
    cluster_kinds: tuple[str, ...] = ()
    namespaces: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Pods:
    """Pods of this cluster; without labels, all pods of the namespace. `name` identifies them in the cluster."""

    name: str
    namespace: str
    labels: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class Addresses:
    """Networks other than this cluster's pods; `model.flow_peers` has them all."""

    name: str
    cidrs: tuple[IPv4Network, ...]


@dataclass(frozen=True, slots=True)
class Flow:
    """Allowed connections. Ports are those of the target's pods, not of a Service: `8200`, `"53/UDP"`."""

    source: Pods | Addresses
    target: Pods | Addresses
    ports: tuple[int | str, ...]
    why: str


@dataclass(frozen=True, slots=True)
class Webhook:
    """An admission webhook or an aggregated API, which the control plane calls on a port of its pods."""

    name: str
    pods: Pods
    port: int


@dataclass(frozen=True, slots=True)
class Secret:
    """A secret in Vault's KV store that a service account may read.

    `path` is below `secret/ENVIRONMENT/`. An administrator writes its `keys`; `why` says what they hold. With `random`,
    any random text will do for its one key.
    """

    path: str
    keys: tuple[str, ...]
    why: str
    random: bool = False


@dataclass(frozen=True, slots=True)
class VaultRole:
    """A login of service accounts at `auth/kubernetes/ENVIRONMENT`, with the audience `vault`, and their secrets."""

    name: str
    pods: tuple[Pods, ...]
    service_accounts: tuple[str, ...]
    secrets: tuple[Secret, ...]


@dataclass(frozen=True, slots=True)
class PodRole:
    """An IAM role for a service account, by Pod Identity, with rights that `AwsNeeds` cannot express.

    Its policy statements may use CloudFormation's functions, and the logical ID `DnsZone` of `network.dns_zone`.
    """

    name: str
    namespace: str
    service_account: str
    statements: tuple[Json, ...] = ()


@dataclass(frozen=True, slots=True)
class Release:
    """A Helm release, which is called like its component.

    `chart` is a name in `Addons.list_charts`. With `local`, it is a folder below the rendered one.
    """

    chart: str
    values: Json
    local: bool = False


@dataclass(frozen=True, slots=True)
class Component:
    """A part of a cluster.

    Args:
        name: also the name of its folder and its Helm release.
        namespace: where it runs. Components that share a namespace declare it alike; None = only objects of the
            cluster, or objects that name other components' namespaces.
        release: its Helm release, written to `values.yaml`.
        manifests: its own objects by file name, written to `manifests/`. A `kustomization.yaml` makes an overlay.
        files: further texts by their path below the rendered folder. Environments may share a path and its text.
        images: all images that its pods run.
        flows: the connections of its pods, except DNS, webhooks, Pod Identity and Vault roles, which are derived.
        webhooks: what the control plane calls.
        needs: its keys, buckets and roles in AWS.
        pod_roles: its further IAM roles. A role in the spec's `addons.needs` replaces one of the same account.
        vault_roles: its logins at Vault.
        kinds: the cluster-scoped kinds that its chart creates, as `GROUP/KIND`, for the AppProject's allow-list.
        own_policies: whether its chart has its own network policies, so that none are derived for its namespace.
        source: a folder of the repository to apply instead of `manifests/`, for an application or add-on of the user.
        permits: what the spec declares for its project. No other component shares such a project.
    """

    name: str
    namespace: Namespace | None = None
    release: Release | None = None
    manifests: Mapping[str, tuple[Json, ...]] = field(default_factory=dict)
    files: Mapping[str, str] = field(default_factory=dict)
    images: tuple[ImageRef, ...] = ()
    flows: tuple[Flow, ...] = ()
    webhooks: tuple[Webhook, ...] = ()
    needs: AwsNeeds | None = None
    pod_roles: tuple[PodRole, ...] = ()
    vault_roles: tuple[VaultRole, ...] = ()
    kinds: tuple[str, ...] = ()
    own_policies: bool = False
    source: str = ""
    permits: Permits | None = None

    @property
    def is_own_addon(self) -> bool:
        """Whether it is an entry of `addons.own`."""
        return bool(self.namespace and self.namespace.addon)

    @property
    def is_users(self) -> bool:
        """Whether it is an application or an own add-on, and so no part of the platform."""
        return bool(self.source) or self.is_own_addon
