"""The values of the upstream charts. `install.sh` adds the certificates, which are not rendered."""

from typing import TYPE_CHECKING

from sightline_kube.builders import CONTAINER_SECURITY
from sightline_signing.instance.servers import (
    CTLOG,
    FULCIO,
    POD_SECURITY,
    REKOR,
    STORAGE,
    TSA,
    Json,
    Server,
    join_node,
    request_resources,
)

if TYPE_CHECKING:
    from sightline_signing.instance.issuers import Issuers
    from sightline_signing.policy.spec import Instance


def make_values(instance: Instance, generation: int, issuers: Issuers) -> dict[Server, Json]:
    """Return the values of each chart."""
    return {
        FULCIO: _configure_fulcio(instance, generation, issuers),
        TSA: _configure_tsa(instance, generation),
        REKOR: _configure_rekor(instance, generation),
    }


def _configure_fulcio(instance: Instance, generation: int, issuers: Issuers) -> Json:
    arguments = {
        "port": FULCIO.port,
        "certificateAuthority": "kmsca",
        "kms_resource": f"awskms:///alias/{FULCIO.key(generation)}",
        "ct_log_url": f"http://{CTLOG.host(instance, generation)}",
    }
    return {
        "forceNamespace": instance.namespace,
        "config": {"format": "yaml", "contents": {"oidc-issuers": issuers}},
        # `kmsType: aws` would ask for an access key. Without it, the server uses Pod Identity.
        "server": _configure_authority(FULCIO, generation) | {"args": arguments},
        "createcerts": {"enabled": False},
        "ctlog": {"enabled": False},
    }


def _configure_tsa(instance: Instance, generation: int) -> Json:
    return {
        "forceNamespace": instance.namespace,
        "server": _configure_authority(TSA, generation)
        | {
            "args": {"port": TSA.port, "signer": "kms", "kms_key_resource": f"awskms:///alias/{TSA.key(generation)}"},
            # The monitor asks public time servers, and only logs. The chart has no value for this flag.
            "env": {"AWS_REGION": instance.region, "DISABLE-NTP-MONITORING": "true"},
            "service": {"annotations": {"alb.ingress.kubernetes.io/healthcheck-path": "/ping"}},
        },
    }


def _configure_authority(server: Server, generation: int) -> Json:
    term = {"labelSelector": {"matchLabels": server.select(generation)}, "topologyKey": "topology.kubernetes.io/zone"}
    apart = [{"weight": 100, "podAffinityTerm": term}]
    return {
        "fullnameOverride": server.name(generation),
        "replicaCount": 2,
        "logging": {"production": True},
        "serviceAccount": {"name": server.name(generation), "mountToken": False},
        "ingress": {"http": {"enabled": False}},
        "resources": request_resources("256Mi"),
        "securityContext": POD_SECURITY,
        "containerSecurityContext": CONTAINER_SECURITY,
        "affinity": {"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": apart}},
    }


def _configure_rekor(instance: Instance, generation: int) -> Json:
    name = REKOR.name(generation)
    secret = {"name": REKOR.key(generation), "key": "key.pem", "mountPath": "/etc/rekor", "mountSubPath": "key.pem"}
    volume = {"persistentVolumeClaim": {"claimName": name}}
    return {
        "namespace": {"name": instance.namespace},
        "fullnameOverride": name,
        # Rekor's variant for AWS is not used, because it would need a MySQL database.
        "image": {"flavor": "posix"},
        "serviceAccount": {"automount": False},
        "resources": request_resources("512Mi"),
        "podSecurityContext": POD_SECURITY,
        # The default selects nodes of GKE. Helm removes it if it is null, and with --skip-schema-validation.
        "nodeSelector": {"iam.gke.io/gke-metadata-server-enabled": None},
        # The chart only has rolling updates, so a new pod must share the volume. Writers take turns by a file lock.
        "affinity": join_node(REKOR, generation),
        "server": {
            "hostname": REKOR.host(instance, generation),
            "posix": {"storageDir": {"name": "log", "path": STORAGE, "volume": volume}},
            "signer": {"file": {"path": "/etc/rekor/key.pem", "secret": secret}},
            # A signer waits for the next checkpoint. The chart passes a password also for a key without one.
            "extraArgs": ["--checkpoint-interval=1s", "--signer-password="],
        },
    }
