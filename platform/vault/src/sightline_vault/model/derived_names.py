"""Names, addresses, ports and selectors that are derived from the spec.

The chart, the certificates, the network policies and the monitors all use these, so they always match.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_aws.names import bucket_key

if TYPE_CHECKING:
    from sightline_vault.model.cluster import VaultClusterSpec

API_PORT = 8200
CLUSTER_PORT = 8201
STATSD_PORT = 8125
"""The DogStatsD port of the Datadog Agent (UDP)."""
INJECTOR_PORT = 8080
DNS_PORT = 53
HTTPS_PORT = 443
IDENTITY_PORT = 80
"""The port of the EKS Pod Identity Agent."""
DOMAIN = "cluster.local"

SNAPSHOT_ROLE = "snapshot"
"""The Vault role and policy of the snapshot job."""
ADMIN_ROLE = "admin"
"""The Vault role and policy of the administrators."""

TLS_FOLDER = "/vault/tls"
DATA_FOLDER = "/vault/data"
AUDIT_PREFIX, HASH_KEY_OBJECT = "vault/", "vault-hash-key"
"""What the servers write to `audit_bucket`."""
STREAM_FOLDER = "sightline-stream/"
"""The name of a folder in S3 that `sightline secops` lists only from its last position."""
AUDIT_FOLDER = "/vault/audit"
CONFIG_FOLDER = "/vault/config"
TOKEN_FOLDER = "/var/run/secrets/vault"  # noqa: S105 - a folder, no secret
"""The folder with the service account token for Vault (`token`) in the pods of the jobs."""
PROGRAMS_FOLDER = "/sightline/bin"
"""The folder with the vault program in the drill's pod, copied from the server's image."""
SPEC_FILE = "/etc/sightline/cluster.yaml"
"""The path of the spec in the pods."""
SIGNER_FILE = "/etc/sightline/signer/key.pem"
"""The path of the private key that signs manifests and reports. The public key is beside it, with the suffix `.pub`."""
METRICS_ROLE = "metrics"
"""The role of the sidecar that sends the metrics of a server, and its policy."""
AGENT_ROLE = "datadog"
"""The role of the Datadog Agent, if its own check collects the metrics."""


@dataclass(frozen=True, slots=True)
class Naming:
    """The derived names of one cluster."""

    spec: VaultClusterSpec

    @property
    def labels(self) -> Mapping[str, str]:
        """The selector of the servers' pods."""
        return {**self.common_labels, "component": "server"}

    @property
    def snapshot_labels(self) -> Mapping[str, str]:
        """The selector of the snapshot job's pods."""
        return {**self.common_labels, "component": "snapshot"}

    @property
    def drill_labels(self) -> Mapping[str, str]:
        """The selector of the restore drill's pods."""
        return {**self.common_labels, "component": "drill"}

    @property
    def probe_labels(self) -> Mapping[str, str]:
        """The selector of the KMS probe's pods."""
        return {**self.common_labels, "component": "kms-probe"}

    @property
    def injector_labels(self) -> Mapping[str, str]:
        """The selector of the agent injector's pods, as vault-helm and openbao-helm label them in any release."""
        return {"app.kubernetes.io/name": f"{self.spec.software.product}-agent-injector", "component": "webhook"}

    @property
    def common_labels(self) -> Mapping[str, str]:
        """The labels of all objects of the cluster."""
        return {"app.kubernetes.io/name": "vault", "app.kubernetes.io/instance": self.spec.name}

    @property
    def injector(self) -> str:
        """The name of the agent injector's objects."""
        return f"{self.spec.name}-injector"

    @property
    def service_account(self) -> str:
        """The service account of the servers."""
        return self.spec.name

    @property
    def snapshot_account(self) -> str:
        """The service account of the snapshot job."""
        return f"{self.spec.name}-snapshot"

    @property
    def drill_account(self) -> str:
        """The service account of the restore drill."""
        return f"{self.spec.name}-drill"

    @property
    def probe_account(self) -> str:
        """The service account of the KMS probe."""
        return f"{self.spec.name}-kms-probe"

    @property
    def admin_account(self) -> str:
        """The service account whose tokens the administrators log in with. No pod has it."""
        return f"{self.spec.name}-admin"

    @property
    def reviewer_account(self) -> str:
        """The service account in each other cluster with which Vault reviews its tokens."""
        return f"{self.spec.name}-reviewer"

    @property
    def kms_check(self) -> str:
        """The suspended CronJob that checks the seal's key once."""
        return f"{self.spec.name}-kms-check"

    @property
    def toolbox(self) -> str:
        """The suspended CronJob for commands that need the snapshot job's access."""
        return f"{self.spec.name}-toolbox"

    @property
    def external(self) -> str:
        """The Service of the load balancer."""
        return f"{self.spec.name}-external"

    @property
    def internal(self) -> str:
        """The headless Service for the DNS names of the servers, which also has servers that are not ready."""
        return f"{self.spec.name}-internal"

    @property
    def active(self) -> str:
        """The Service for the leader."""
        return f"{self.spec.name}-active"

    @property
    def active_label(self) -> str:
        """The label that a server sets on its own pod: `true` for the leader."""
        return f"{self.spec.software.product}-active"

    @property
    def server_files(self) -> str:
        """The ConfigMap with the configuration of the servers, one file for each pod."""
        return f"{self.spec.name}-servers"

    @property
    def model_file(self) -> str:
        """The ConfigMap with the spec, for sidecars and jobs."""
        return f"{self.spec.name}-model"

    @property
    def signer_secret(self) -> str:
        """The Secret with the key pair that signs manifests and drill reports: `key.pem` and `key.pem.pub`."""
        return f"{self.spec.name}-signer"

    @property
    def certificate(self) -> str:
        """The name of the Certificate and of its Secret."""
        return f"{self.spec.name}-tls"

    def pod(self, ordinal: int) -> str:
        """Return the name of a server's pod, which is also its Raft node ID."""
        return f"{self.spec.name}-{ordinal}"

    @property
    def pods(self) -> tuple[str, ...]:
        """The names of all servers' pods."""
        return tuple(self.pod(ordinal) for ordinal in range(self.spec.nodes))

    def server_name(self, ordinal: int) -> str:
        """Return the DNS name of a server, which is in its certificate."""
        return f"{self.pod(ordinal)}.{self.internal}.{self.spec.namespace}.svc"

    def api(self, ordinal: int) -> str:
        """Return the API address of a server."""
        return f"https://{self.server_name(ordinal)}:{API_PORT}"

    @property
    def apis(self) -> tuple[str, ...]:
        """The API addresses of all servers."""
        return tuple(self.api(ordinal) for ordinal in range(self.spec.nodes))

    def cluster(self, ordinal: int) -> str:
        """Return the cluster address of a server, for other servers."""
        return f"https://{self.server_name(ordinal)}:{CLUSTER_PORT}"

    @property
    def address(self) -> str:
        """The API address for clients in the same Kubernetes cluster."""
        return f"https://{self.spec.name}.{self.spec.namespace}.svc:{API_PORT}"

    @property
    def dns_names(self) -> tuple[str, ...]:
        """The names in the certificate: those of the pods, the Services and the spec, and `localhost`."""
        space = self.spec.namespace
        services = [f"{name}.{space}.svc" for name in (self.spec.name, self.active, self.internal)]
        pods = [self.server_name(ordinal) for ordinal in range(self.spec.nodes)]
        further = (*(self.spec.load_balancer.names if self.spec.load_balancer else ()), *self.spec.certificates.names)
        names = (*services, *(f"{service}.{DOMAIN}" for service in services), *pods, "localhost", *further)
        return tuple(dict.fromkeys(names))

    @property
    def max_unavailable(self) -> int:
        """The number of servers that may be down without a loss of the quorum."""
        return (self.spec.nodes - 1) // 2

    def auth_path(self, cluster: str) -> str:
        """Return the path of the auth method for a Kubernetes cluster."""
        declared = (entry.auth_mount for entry in self.spec.clusters if entry.name == cluster)
        return next(declared, f"kubernetes/{cluster}")

    @property
    def seal_key(self) -> str:
        """The alias of the seal's KMS key."""
        return f"alias/{self.spec.seal.key}"

    @property
    def store_key(self) -> str:
        """The name of the KMS key that encrypts the snapshots in S3. It is not the seal's key."""
        return bucket_key(self.spec.snapshots.bucket)

    @property
    def tags(self) -> tuple[str, ...]:
        """The tags of all metrics, logs, monitors and SLOs of the cluster."""
        return (f"env:{self.spec.env}", f"service:{self.spec.name}", f"team:{self.spec.team}")

    @property
    def statsd(self) -> str:
        """The DogStatsD address (`HOST:PORT`) for the jobs and sidecars."""
        return f"datadog-agent.{self.spec.network.datadog_namespace}.svc:{STATSD_PORT}"

    @property
    def agent_scrapes(self) -> bool:
        """Whether the Datadog Agent's own check collects the metrics, instead of the sidecar `metrics`."""
        return any((role.name.lower(), role.cluster) == (AGENT_ROLE, self.spec.local.name) for role in self.spec.roles)

    def runbook(self, name: str) -> str:
        """Return the URL of a runbook."""
        return f"{self.spec.alerts.runbooks.rstrip('/')}/{name}.md"
