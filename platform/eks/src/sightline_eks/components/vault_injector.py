"""The Vault Agent Injector, which adds an agent of the central Vault to the pods that ask for one."""

import base64
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.model import fixed_settings
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Flow, Json, Namespace, Pods, Release, Webhook
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_eks.model.secret_injection import auth_path, vault_address
from sightline_kube.builders import CONTAINER_SECURITY, ZONE, build_object, build_pod_security, build_spread_constraint

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

NAME = "vault-injector"
PORT = 8080
_OBJECTS = "vault-agent-injector"
"""The chart's name for the Deployment, and the prefix of its other names."""
_PODS = Pods(NAME, NAME, {"app.kubernetes.io/name": _OBJECTS})
_CERTIFICATE = f"{NAME}-tls"


def build(env: Environment) -> Iterator[Component]:
    """Yield the injector, except in the hub, which runs no applications."""
    if env.spec.is_hub:
        return
    yield Component(
        NAME,
        Namespace(NAME),
        Release(NAME, _build_values(env)),
        manifests={"certificates.yaml": _build_certificates()},
        images=(env.fleet.image("vault-k8s"), env.fleet.image("vault")),
        flows=(Flow(_PODS, Peers(env).api_server, (HTTPS,), "its Kubernetes client"),),
        webhooks=(Webhook("vault.hashicorp.com", _PODS, PORT),),
        kinds=(_addon.MUTATING_WEBHOOK, _addon.CLUSTER_ROLE, _addon.CLUSTER_ROLE_BINDING),
    )


def _build_values(env: Environment) -> Json:
    return {
        "fullnameOverride": "vault",
        "global": {"enabled": False, "tlsDisable": False, "externalVaultAddr": vault_address(env)},
        "server": {"enabled": False},
        "csi": {"enabled": False},
        "injector": {"enabled": True, **_configure_pods(env), **_configure_webhook(), **_configure_agents(env)},
    }


def _configure_pods(env: Environment) -> Json:
    image = env.fleet.image("vault-k8s")
    return {
        "image": image.helm_values,
        "replicas": 2,
        "podDisruptionBudget": {"maxUnavailable": 1, "unhealthyPodEvictionPolicy": "AlwaysAllow"},
        # The chart puts each pod on a node of its own, and two system nodes have none for a third.
        "strategy": {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}},
        "topologySpreadConstraints": [build_spread_constraint(ZONE, _PODS.labels)],
        **ON_SYSTEM_NODES,
        "priorityClassName": "system-cluster-critical",
        "resources": {"requests": {"cpu": "25m", "memory": "64Mi"}, "limits": {"memory": "128Mi"}},
        "securityContext": {"pod": build_pod_security(100, fs_group=1000), "container": CONTAINER_SECURITY},
    }


def _configure_webhook() -> Json:
    return {
        "port": PORT,
        # With a certificate of cert-manager the pods need no leader, and so no access to Secrets.
        "certs": {"secretName": _CERTIFICATE},
        "leaderElector": {"enabled": False},
        "webhook": {
            **fixed_settings.INJECTOR_WEBHOOK,
            "timeoutSeconds": 5,
            "annotations": {"cert-manager.io/inject-ca-from": f"{NAME}/{_CERTIFICATE}"},
        },
    }


def _configure_agents(env: Environment) -> Json:
    image, ca = env.fleet.image("vault"), env.fleet.ca
    # Without the CA, agents refuse Vault's certificate.
    trust = {"AGENT_INJECT_VAULT_CACERT_BYTES": base64.b64encode(ca.encode()).decode()} if ca else {}
    return {
        "agentImage": image.helm_values,
        "authPath": auth_path(env),
        "revokeOnShutdown": True,
        "extraEnvironmentVars": trust,
        "agentDefaults": {
            "cpuRequest": "25m",
            "cpuLimit": "250m",
            "memRequest": "64Mi",
            "memLimit": "128Mi",
            # An agent that exits makes its pod unready: an outage of Vault would become one of all applications.
            "templateConfig": {"exitOnRetryFailure": False, "staticSecretRenderInterval": "1m"},
        },
    }


def _build_certificates() -> tuple[Json, ...]:
    """Return a CA and the webhook's certificate. With a self-signed one, each renewal would interrupt the webhook."""

    def build_resource(kind: str, name: str, spec: Json) -> Json:
        return build_object("cert-manager.io/v1", kind, name, NAME, spec=spec)

    def build_certificate(name: str, issuer: str, rotation: str, spec: Json) -> Json:
        key = {"algorithm": "ECDSA", "size": 256, "rotationPolicy": rotation}
        reference = {"group": "cert-manager.io", "kind": "Issuer", "name": issuer}
        return build_resource(
            "Certificate", name, {"secretName": name, "privateKey": key, "issuerRef": reference} | spec
        )

    root, ca = f"{NAME}-self-signed", f"{NAME}-ca"
    leaf = {"dnsNames": [f"{_OBJECTS}-svc.{NAME}.svc"], "usages": ["digital signature", "server auth"]}
    return (
        build_resource("Issuer", root, {"selfSigned": {}}),
        # The CA keeps its key, so that certificates stay valid when it is renewed.
        build_certificate(ca, root, "Never", {"isCA": True, "commonName": ca, "duration": "43800h"}),
        build_resource("Issuer", ca, {"ca": {"secretName": ca}}),
        build_certificate(_CERTIFICATE, ca, "Always", {**leaf, "duration": "2160h"}),
    )
