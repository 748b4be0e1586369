"""cert-manager, and in the hub the CA of Vault and of Argo CD's principal and agents.

The CA is not in Vault, because Vault needs a certificate to start, and Argo CD needs one to install Vault.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components._addon import (
    CLUSTER_ROLE,
    CLUSTER_ROLE_BINDING,
    CRD,
    MUTATING_WEBHOOK,
    VALIDATING_WEBHOOK,
)
from sightline_eks.model.argocd import CERT_MANAGER
from sightline_eks.model.component import (
    CA_ISSUER,
    ON_SYSTEM_NODES,
    Component,
    Flow,
    Json,
    Namespace,
    Pods,
    Release,
    Webhook,
)
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_kube.builders import HOSTNAME, build_spread_constraint

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, ImageRef

_WEBHOOK_PORT = 10260
"""The chart's default is the kubelet's port, which is open to more than the control plane."""
_CONTROLLER, _WEBHOOK, _INJECTOR = (
    Pods(f"{CERT_MANAGER}{suffix}", CERT_MANAGER, {"app.kubernetes.io/name": name})
    for suffix, name in (("", "cert-manager"), ("-webhook", "webhook"), ("-cainjector", "cainjector"))
)
_KINDS = (MUTATING_WEBHOOK, VALIDATING_WEBHOOK, CRD, CLUSTER_ROLE, CLUSTER_ROLE_BINDING)


def build(env: Environment) -> Iterator[Component]:
    """Yield cert-manager. A spoke has it for the certificates of webhooks."""
    images = tuple(env.fleet.image(f"cert-manager-{part}") for part in ("controller", "webhook", "cainjector"))
    api_server = Peers(env).api_server
    yield Component(
        CERT_MANAGER,
        Namespace(CERT_MANAGER),
        Release("cert-manager", _build_values(*images)),
        manifests={"ca.yaml": tuple(_build_authority(env))} if env.spec.is_hub else {},
        images=images,
        flows=tuple(Flow(pods, api_server, (HTTPS,), "Kubernetes API") for pods in (_CONTROLLER, _WEBHOOK, _INJECTOR)),
        webhooks=(Webhook("cert-manager-webhook", _WEBHOOK, _WEBHOOK_PORT),),
        kinds=_KINDS,
    )


def _build_values(controller: ImageRef, webhook: ImageRef, injector: ImageRef) -> Json:
    return {
        "global": {
            "leaderElection": {"namespace": CERT_MANAGER},
            "priorityClassName": "system-cluster-critical",
            # Whoever may write a Certificate gets any name signed, so the roles `edit` and `admin` must not.
            "rbac": {"aggregateClusterRoles": False},
        },
        "crds": {"enabled": True, "keep": True},
        **_build_pod(controller, "256Mi"),
        "webhook": {
            **_build_pod(webhook, "128Mi"),
            "replicaCount": 2,
            "securePort": _WEBHOOK_PORT,
            "timeoutSeconds": 5,
            "podDisruptionBudget": {"enabled": True, "maxUnavailable": 1},
            "topologySpreadConstraints": [build_spread_constraint(HOSTNAME, _WEBHOOK.labels)],
        },
        "cainjector": _build_pod(injector, "256Mi"),
        "startupapicheck": {"enabled": False},
    }


def _build_pod(image: ImageRef, memory: str) -> Json:
    return {
        "image": {"repository": image.repository, "tag": image.tag}
        | ({"digest": image.digest} if image.digest else {}),
        **ON_SYSTEM_NODES,
        "resources": {"requests": {"cpu": "10m", "memory": "64Mi"}, "limits": {"memory": memory}},
    }


def _build_authority(env: Environment) -> Iterator[Json]:
    # The webhook must run before it can admit these.
    later = {"argocd.argoproj.io/sync-wave": "1"}
    local = {"namespace": CERT_MANAGER, "annotations": later}
    authority = {
        "isCA": True,
        "commonName": f"{env.fleet.shared.company} platform CA",
        "secretName": CA_ISSUER,
        "duration": "87600h",
        "renewBefore": "8760h",
        # With a new key, the copies of the CA's certificate would not verify what is issued after a renewal.
        "privateKey": {"algorithm": "RSA", "size": 4096, "rotationPolicy": "Never"},
        "issuerRef": {"kind": "Issuer", "name": "self-signed"},
    }
    for kind, metadata, spec in (
        ("Issuer", {"name": "self-signed", **local}, {"selfSigned": {}}),
        ("Certificate", {"name": CA_ISSUER, **local}, authority),
        ("ClusterIssuer", {"name": CA_ISSUER, "annotations": later}, {"ca": {"secretName": CA_ISSUER}}),
    ):
        yield {"apiVersion": "cert-manager.io/v1", "kind": kind, "metadata": metadata, "spec": spec}
