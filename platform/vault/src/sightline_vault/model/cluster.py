"""The fields of a cluster spec.

Durations are strings in the format of Vault (`15m`, `720h`). Derived values, such as names, addresses and ports, are in
`derived_names`. `settings` are further fields of Vault's API, only for an existing Vault.
"""

from collections.abc import Mapping
from dataclasses import field
from typing import Annotated, Any, ClassVar, Literal

from sightline_core.spec import Doc, Pattern, spec_class
from sightline_vault.model.policy_rules import read_rules

VERSION = "sightline/vault-cluster/v1"
OMIT_EMPTY = "omit_empty"
"""Marks a field that is only rendered if it is set, so that files and helper images of earlier releases stay valid."""
BucketName = Annotated[
    str, Pattern("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]", help="write the name of a bucket, without s3://")
]


@spec_class
class Software:
    """The server software. The `digest` of the image (`sha256:…`) is required, here or in `image`."""

    version: Annotated[str, Doc("Vault 1.21 or 2.x, or OpenBao 2.4 to 2.6.")]
    image: Annotated[str, Doc("Needs a digest, here as NAME@DIGEST or in `digest`. A tag is ignored.")]
    digest: str = ""
    product: Annotated[Literal["vault", "openbao"], Doc("OpenBao has audit devices in its server configuration.")] = (
        "vault"
    )


@spec_class
class Helper:
    """The image with the `sightline` command, for the sidecars and jobs, in the version that renders the spec."""

    image: Annotated[str, Doc("Needs a digest, here as NAME@DIGEST or in `digest`. A tag is ignored.")]
    digest: str = ""


@spec_class
class Storage:
    """The volumes of each server for Raft and the audit logs. The storage class must encrypt them.

    They are kept when the StatefulSet is deleted.
    """

    class_name: Annotated[str, Doc("A storage class that encrypts its volumes.")]
    data_gib: int = 20
    audit_gib: int = 20
    encrypted: Annotated[bool, Doc("Your statement that the storage class encrypts.")] = True


@spec_class
class Resources:
    """The resource requests of each server. The memory limit equals the request."""

    cpu_millis: int = 1000
    memory_mib: int = 2048


@spec_class
class Seal:
    """The alias of the seal's AWS KMS key, which no other cluster may use."""

    key: Annotated[str, Doc("NAME, alias/NAME or the alias's ARN. An existing Vault may give the key's ARN.")]
    deletion_window_days: Annotated[int, Doc("How long KMS waits before it deletes the key.")] = 30
    retired_key: Annotated[str, Doc("The old key during a migration, in which the servers may decrypt with both.")] = ""
    probe_every_s: Annotated[int, Doc("The seconds between tests that the key is usable.")] = 30


@spec_class
class Operator:
    """A person who gets one recovery key, with an armoured OpenPGP public key."""

    name: str
    pgp_key: Annotated[str, Doc("The output of `gpg --armor --export`.")]


@spec_class
class Certificates:
    """The cert-manager issuer of the servers' certificates. It must not be this Vault, which needs them to start."""

    issuer: Annotated[str, Doc("A CA issuer of cert-manager, other than this Vault.")]
    issuer_kind: Literal["Issuer", "ClusterIssuer"] = "ClusterIssuer"
    duration: str = "2160h"
    renew_before: str = "720h"
    min_tls: Literal["tls12", "tls13"] = "tls13"
    names: Annotated[tuple[str, ...], Doc("Further DNS names in the certificate.")] = ()


@spec_class
class Administrators:
    """The Kubernetes groups and users who may log in with the policy `admin`, and the TTL of their Vault tokens."""

    groups: tuple[str, ...] = ()
    users: tuple[str, ...] = ()
    ttl: Annotated[str, Doc("How long their Vault tokens last.")] = "1h"


@spec_class
class LoadBalancer:
    """An internal Network Load Balancer for clients outside of the Kubernetes cluster. It does not terminate TLS."""

    names: Annotated[tuple[str, ...], Doc("Its DNS names, which are added to the certificate.")]
    cidrs: Annotated[tuple[str, ...], Doc("Its subnets, from which its health checks and connections come.")]
    client_cidrs: Annotated[tuple[str, ...], Doc("Networks that it admits besides the clusters' `pod_cidrs`.")] = ()
    class_name: str = "service.k8s.aws/nlb"
    annotations: Annotated[Mapping[str, str], Doc("Added to its Service.")] = field(default_factory=dict)


@spec_class
class Client:
    """Pods in the same Kubernetes cluster that may connect to the API, selected by namespace and labels."""

    name: str
    namespace: str
    labels: Mapping[str, str]
    why: Annotated[str, Doc("What the pods need Vault for.")]


@spec_class
class Cluster:
    """A Kubernetes cluster whose pods log in to Vault, at the auth method `auth_path` or `kubernetes/NAME`."""

    name: str
    api: Annotated[str, Doc("The URL of its API server, which reviews logins.")]
    api_cidrs: Annotated[tuple[str, ...], Doc("The networks of its API server.")]
    issuer: Annotated[str, Doc("The issuer of its service account tokens.")]
    audience: Annotated[str, Doc("The audience that a pod's token must have.")] = "vault"
    pod_cidrs: Annotated[tuple[str, ...], Doc("The networks of its pods. Required unless `local`.")] = ()
    local: Annotated[bool, Doc("True for the cluster that Vault runs on.")] = False
    ca: Annotated[str, Doc("The CA certificate of its API server, in PEM. Required unless `local`.")] = ""
    auth_path: Annotated[str, Doc("The path of its auth method. Default: kubernetes/NAME.")] = field(
        default="", metadata={OMIT_EMPTY: True}
    )
    settings: Annotated[Mapping[str, Any], Doc("Further fields of Vault's API. Only for an existing Vault.")] = field(
        default_factory=dict, metadata={OMIT_EMPTY: True}
    )

    @property
    def auth_mount(self) -> str:
        """The path of its auth method, without `auth/`."""
        return self.auth_path or f"kubernetes/{self.name}"


@spec_class
class AuditDevice:
    """An audit device. At least two are required, as Vault stops serving requests if it cannot write to any."""

    name: str
    kind: Literal["file", "stdout", "socket"]
    path: Annotated[str, Doc("For a file: a path below /vault/audit.")] = ""
    address: Annotated[str, Doc("For a socket: an IP address, localhost or the Datadog Agent, with the port.")] = ""


@spec_class
class Snapshots:
    """The schedule, storage and retention of snapshots, and the restore drill."""

    bucket: Annotated[str, Doc("A name, an ARN or s3://BUCKET/PREFIX. Use one bucket for each cluster.")]
    schedule: Annotated[str, Doc("A cron schedule in UTC.")] = "*/15 * * * *"
    prefix: Annotated[str, Doc("Snapshots are stored below PREFIX/NAME/.")] = "raft/"
    keep_days: int = 35
    lock_days: Annotated[int, Doc("For this long, nobody can delete a snapshot.")] = 30
    replica_region: Annotated[str, Doc("A second region, to which S3 copies the snapshots.")] = ""
    drill_schedule: Annotated[str, Doc("When a restore is tested: a cron schedule in UTC.")] = "20 4 * * *"
    recovery_point_minutes: Annotated[int, Doc("The drill's limit for the age of the newest snapshot.")] = 15
    recovery_time_s: Annotated[int, Doc("The drill's limit for the time of a restore, in seconds.")] = 120
    canary: Annotated[
        str,
        Doc(
            "The API path of a KV version 2 secret that is written before each snapshot, to prove the data's age. "
            "Default: sightline/data/canary; none for an existing Vault."
        ),
    ] = ""
    kms_key: Annotated[str, Doc("The ARN of the bucket's key. Only for an existing Vault. Default: aws/s3.")] = field(
        default="", metadata={OMIT_EMPTY: True}
    )


@spec_class
class Autopilot:
    """The settings of Raft autopilot. Vault's default would never remove dead servers."""

    cleanup_dead_servers: bool = True
    dead_server_last_contact_threshold: str = "24h"
    last_contact_threshold: str = "10s"
    max_trailing_logs: int = 1000
    min_quorum: int = 3
    server_stabilization_time: str = "10s"


@spec_class
class Policy:
    """A policy: capabilities by path, or a `text` in Vault's policy language, which is written as it is."""

    ANY_OF: ClassVar = (("paths", "text"),)

    name: str
    paths: Annotated[Mapping[str, tuple[str, ...]], Doc("The capabilities for each path.")] = field(
        default_factory=dict
    )
    text: Annotated[
        str, Doc("Instead of `paths`: a whole policy in HCL or JSON, which can also restrict parameters.")
    ] = field(default="", metadata={OMIT_EMPTY: True})

    @property
    def rules(self) -> Mapping[str, tuple[str, ...]]:
        """The capabilities by path in either form, without constraints."""
        return (read_rules(self.text) or {}) if self.text else self.paths


@spec_class
class Mount:
    """A secrets engine. `config` has the fields of its `config` endpoints, by the name of the endpoint."""

    path: str
    type: str
    description: str = ""
    default_lease_ttl: str = ""
    max_lease_ttl: str = ""
    options: Annotated[
        Mapping[str, str], Doc("Such as a KV store's `version`. A change from 1 to 2 cannot be undone.")
    ] = field(default_factory=dict)
    config: Annotated[Mapping[str, Any], Doc("By NAME: the fields to write to the endpoint config/NAME.")] = field(
        default_factory=dict
    )


@spec_class
class Role:
    """A role for the pods of one cluster: service accounts, their policies, and the TTL of their tokens."""

    name: str
    cluster: Annotated[str, Doc("A name from `clusters`.")]
    service_accounts: Annotated[tuple[str, ...], Doc("Without wildcards.")]
    namespaces: Annotated[tuple[str, ...], Doc("Without wildcards.")]
    policies: tuple[str, ...]
    ttl: str = "15m"
    max_ttl: str = "1h"
    audience: Annotated[str, Doc("Default: that of the cluster.")] = ""
    bound_cidrs: Annotated[
        tuple[str, ...] | None, Doc("Its tokens work only from these networks. If omitted, those in Vault are kept.")
    ] = field(default=None, metadata={OMIT_EMPTY: True})
    settings: Annotated[Mapping[str, Any], Doc("Further fields of Vault's API. Only for an existing Vault.")] = field(
        default_factory=dict, metadata={OMIT_EMPTY: True}
    )


@spec_class
class Quota:
    """A rate limit in requests per second for a path, or for all of Vault if the path is empty."""

    name: str
    rate: Annotated[float, Doc("Requests per second.")]
    path: Annotated[str, Doc("Default: all of Vault.")] = ""


@spec_class
class Transit:
    """A key of a transit mount."""

    name: str
    mount: str
    type: str = "aes256-gcm96"
    auto_rotate_period: str = "720h"


@spec_class
class PkiRole:
    """A role of a PKI mount: the domains and the maximum TTL of its certificates."""

    name: str
    mount: str
    allowed_domains: tuple[str, ...]
    allow_subdomains: bool = True
    max_ttl: str = "72h"
    key_type: Literal["ec", "rsa", "ed25519"] = "ec"
    key_bits: int = 256
    settings: Annotated[Mapping[str, Any], Doc("Further fields of Vault's API. Only for an existing Vault.")] = field(
        default_factory=dict, metadata={OMIT_EMPTY: True}
    )


@spec_class
class Network:
    """The peers in the network policies: AWS interface endpoints, DNS, the Datadog Agent and the agent injector."""

    kms_cidrs: Annotated[tuple[str, ...], Doc("The networks of the VPC endpoint for KMS.")]
    s3_cidrs: Annotated[tuple[str, ...], Doc("The networks of the VPC endpoint for S3.")]
    dns_namespace: str = "kube-system"
    dns_labels: Annotated[Mapping[str, str], Doc("Default: those of CoreDNS.")] = field(
        default_factory=lambda: {"k8s-app": "kube-dns"}
    )
    pod_identity: Annotated[str, Doc("The address of the EKS Pod Identity Agent.")] = "169.254.170.23/32"
    injector: Annotated[bool, Doc("Whether to allow the traffic of HashiCorp's agent injector.")] = True
    datadog_namespace: str = "datadog"
    datadog_labels: Annotated[Mapping[str, str], Doc("Default: those of the Datadog Agent.")] = field(
        default_factory=lambda: {"agent.datadoghq.com/component": "agent"}
    )


@spec_class
class Alerts:
    """The recipients (Datadog handles) and the thresholds of the monitors."""

    page: Annotated[tuple[str, ...], Doc("The Datadog handles for urgent alerts.")] = ("@pagerduty-vault",)
    ticket: Annotated[tuple[str, ...], Doc("The Datadog handles for other alerts.")] = ("@slack-vault",)
    runbooks: Annotated[str, Doc("The URL where you publish docs/runbooks/vault.")] = "https://runbooks.example/vault"
    denied_in_5m: Annotated[int, Doc("The threshold for denied requests in five minutes.")] = 100
    leases: Annotated[int, Doc("The threshold for the number of leases.")] = 100_000
    leases_in_4h: Annotated[int, Doc("The threshold for the growth of leases in four hours.")] = 20_000
    tokens_in_4h: Annotated[int, Doc("The threshold for the growth of tokens in four hours.")] = 20_000
    commit_ms: Annotated[int, Doc("The threshold for the time of a Raft commit.")] = 500
    audit_used_percent: Annotated[int, Doc("The threshold for the audit volume.")] = 70
    latency_ms: Annotated[int, Doc("The limit of the latency SLO.")] = 500


@spec_class
class Existing:
    """Marks a Vault that Sightline did not deploy, for which nothing is derived."""

    kept: Annotated[
        Mapping[str, str], Doc("By API path: the fingerprint of an object that the spec cannot describe.")
    ] = field(default_factory=dict)
    unread: Annotated[tuple[str, ...], Doc("The API paths that the import could not read.")] = ()

    def protects(self, path: str) -> bool:
        """Return whether `apply` must leave the object at an API path alone."""
        return path in self.kept or any(f"{path}/".startswith(f"{unread}/") for unread in self.unread)


@spec_class
class VaultClusterSpec:
    """The spec of a cluster. Its telemetry, monitors and SLOs have the tags `env`, `service` (the name) and `team`."""

    name: Annotated[str, Doc("Names the Kubernetes objects, and is the Datadog tag `service`.")]
    region: str
    zones: Annotated[tuple[str, ...], Doc("At least three availability zones.")]
    software: Software
    helper: Annotated[Helper, Doc("The image of the sidecars and jobs, in the version of your `sightline`.")]
    storage: Storage
    seal: Seal
    certificates: Certificates
    network: Network
    clusters: Annotated[tuple[Cluster, ...], Doc("The Kubernetes clusters whose pods log in.")]
    audit: Annotated[tuple[AuditDevice, ...], Doc("At least two audit devices.")]
    snapshots: Snapshots
    operators: Annotated[tuple[Operator, ...], Doc("The people who each get a recovery key.")]
    namespace: str = "vault"
    env: Annotated[str, Doc("The Datadog tag `env`.")] = "prod"
    team: Annotated[str, Doc("The Datadog tag `team`.")] = "platform"
    nodes: Annotated[int, Doc("The number of servers: 3, 5 or 7.")] = 5
    recovery_threshold: Annotated[int, Doc("How many recovery keys are needed to generate a root token.")] = 2
    ui: bool = False
    administrators: Annotated[
        Administrators | None, Doc("Kubernetes groups and users. Without them, each change needs a root token.")
    ] = None
    unauthenticated_generate_root: Annotated[
        bool,
        Doc(
            "From Vault 2.0 and OpenBao 2.5.3, generating a root token also needs an administrator's token, unless "
            "this is true or there are no `administrators`."
        ),
    ] = False
    load_balancer: LoadBalancer | None = None
    resources: Annotated[Resources, Doc("For each server.")] = field(default_factory=Resources)
    autopilot: Autopilot = field(default_factory=Autopilot)
    alerts: Alerts = field(default_factory=Alerts)
    clients: Annotated[tuple[Client, ...], Doc("The pods of Vault's own cluster that may connect to it.")] = ()
    policies: Annotated[tuple[Policy, ...], Doc("A policy `default` replaces all of Vault's own rules in it.")] = ()
    mounts: tuple[Mount, ...] = ()
    roles: tuple[Role, ...] = ()
    quotas: tuple[Quota, ...] = ()
    transit: tuple[Transit, ...] = ()
    pki_roles: tuple[PkiRole, ...] = ()
    existing: Annotated[Existing | None, Doc("Marks a Vault that Sightline did not deploy.")] = field(
        default=None, metadata={OMIT_EMPTY: True}
    )
    audit_bucket: Annotated[BucketName | None, Doc("Gets a copy of the audit log, with hashes for hidden names.")] = (
        field(default=None, metadata={OMIT_EMPTY: True})
    )
    proxy_protocol: Annotated[
        Literal["accept", "send"] | None,
        Doc("Passes on the clients' addresses. A running cluster needs `accept` and a rollout before `send`."),
    ] = field(default=None, metadata={OMIT_EMPTY: True})

    @property
    def local(self) -> Cluster:
        """The Kubernetes cluster that Vault runs on."""
        return next(cluster for cluster in self.clusters if cluster.local)
