"""The servers of an instance: their names, ports and charts, and what their pods have in common.

A generation is a whole set of keys, servers and logs. Keys are rotated by running the next one beside it, because a log
cannot change its key. The charts are those of https://github.com/sigstore/helm-charts at commit 196f21263ea3.
"""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_kube.builders import HOSTNAME, build_pod_security

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Instance

Json = dict[str, Any]

USER = 65533
STORAGE = "/storage"
# Persistent, or each backup would change the owner of each file of a log.
POD_SECURITY = build_pod_security(USER, fs_group=USER, persistent=True)
NAME_LABEL = "app.kubernetes.io/name"


@dataclass(frozen=True, slots=True)
class Server:
    """One kind of server; `port` is that of its pods. `chart` and `version` are empty if it has its own manifests."""

    kind: str
    port: int
    chart: str = ""
    version: str = ""

    @property
    def labels(self) -> dict[str, str]:
        """The labels of its pods in all generations."""
        return {NAME_LABEL: self.chart or self.kind}

    def name(self, generation: int) -> str:
        """Return the name of its Helm release, Deployment, Service, service account and volume."""
        return f"{self.kind}-{generation}"

    def select(self, generation: int) -> dict[str, str]:
        """Return the labels of its pods in one generation."""
        return self.labels | {"app.kubernetes.io/instance": self.name(generation)}

    def host(self, instance: Instance, generation: int) -> str:
        """Return its host name, which for a log is also the origin of its checkpoints."""
        return f"{self.name(generation)}.{f'{instance.namespace}.svc' if self == CTLOG else instance.domain}"

    def key(self, generation: int) -> str:
        """Return the name of its key: an alias in KMS, or for a log a Secret."""
        return f"sigstore-{self.name(generation)}"


FULCIO = Server("fulcio", 5555, "fulcio", "2.11.0")
TSA = Server("tsa", 5555, "tsa", "2.1.1")
REKOR = Server("rekor", 3000, "rekor-tiles", "1.2.1")
CTLOG = Server("ctlog", 6962)
AUTHORITIES = (FULCIO, TSA)
"""Their keys are in KMS."""
LOGS = (REKOR, CTLOG)
"""They write to a volume, and in that form take their keys only from files."""
PUBLISHED = (FULCIO, TSA, REKOR)
"""Signers call them."""
BACKUP, RESTORE = "log-backup", "log-restore"
"""The service accounts and labels of the jobs."""


def request_resources(memory: str) -> Json:
    """Return the resources of a container."""
    return {"requests": {"cpu": "100m", "memory": memory}, "limits": {"memory": memory}}


def join_node(log: Server, generation: int) -> Json:
    """Return an affinity to the node of a log, the only one that can mount its volume."""
    term = {"labelSelector": {"matchLabels": log.select(generation)}, "topologyKey": HOSTNAME}
    return {"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
