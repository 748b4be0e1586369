"""The Kubernetes objects of a runner."""

from __future__ import annotations

import base64
import hashlib
import re
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from sightline_synthetics.schedule.options import DATABASE_VARIABLE

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

PORT = 4290
USER = 10_001
GRACE_S = 30
_KEY = re.compile(r"[A-Za-z0-9_.-]{1,253}")


@dataclass(frozen=True, slots=True, kw_only=True)
class Deployment:
    """What is deployed.

    Args:
        files: the directory of the journeys, by relative path.
        arguments: of `serve`, besides those that the pod decides.
        secrets: Secrets whose keys become environment variables.
        file_secrets: Secrets whose keys become files beside the journeys.
        database_secret: a Secret with the URL of PostgreSQL as `url`; empty = SQLite.
        storage: the size of the volume for the state.
    """

    name: str
    namespace: str
    image: str
    files: Mapping[str, bytes]
    arguments: Sequence[str] = ()
    replicas: int = 1
    browsers: int = 2
    environment: Mapping[str, str] = field(default_factory=dict)
    secrets: Sequence[str] = ()
    file_secrets: Sequence[str] = ()
    database_secret: str = ""
    storage: str = "5Gi"

    @property
    def labels(self) -> dict[str, str]:
        """The labels of all objects, which also select the pods."""
        return {"app.kubernetes.io/name": "sightline-journeys", "app.kubernetes.io/instance": self.name}


def render_objects(deployment: Deployment) -> list[dict[str, Any]]:
    """Return the objects, which meet the Pod Security Standard `restricted` and hold no secret."""
    selector = {"matchLabels": deployment.labels}
    port = {"name": "http", "port": PORT, "targetPort": "http"}
    bodies: dict[tuple[str, str], dict[str, Any]] = {
        ("v1", "ConfigMap"): _render_files(deployment.files),
        ("v1", "Service"): {"spec": {"selector": deployment.labels, "ports": [port]}},
        # No Deployment: the spool must outlast its pod.
        ("apps/v1", "StatefulSet"): {"spec": _render_set(deployment)},
        ("networking.k8s.io/v1", "NetworkPolicy"): {"spec": _render_policy(selector)},
    }
    if deployment.replicas > 1:
        bodies["policy/v1", "PodDisruptionBudget"] = {"spec": {"maxUnavailable": 1, "selector": selector}}
    metadata = {"name": deployment.name, "namespace": deployment.namespace, "labels": deployment.labels}
    return [
        {"apiVersion": version, "kind": kind, "metadata": metadata, **body} for (version, kind), body in bodies.items()
    ]


def _name_key(path: str) -> str:
    return path if _KEY.fullmatch(path) else f"file-{hashlib.sha256(path.encode(errors='replace')).hexdigest()[:16]}"


def _render_files(files: Mapping[str, bytes]) -> dict[str, Any]:
    body: dict[str, dict[str, str]] = {"data": {}}
    for path, content in files.items():
        try:
            body["data"][_name_key(path)] = content.decode()
        except UnicodeDecodeError:
            body.setdefault("binaryData", {})[_name_key(path)] = base64.b64encode(content).decode()
    return body


def _render_set(deployment: Deployment) -> dict[str, Any]:
    selector = {"matchLabels": deployment.labels}
    files: dict[str, Any] = {"name": deployment.name}
    # Only if a path is no key: with `items`, each new file changes the pod, and restarts it.
    if any(_name_key(path) != path for path in deployment.files):
        files["items"] = [{"key": _name_key(path), "path": path} for path in deployment.files]
    sources = [{"configMap": files}, *({"secret": {"name": name}} for name in deployment.file_secrets)]
    pod: dict[str, Any] = {
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        # After the runs, the last results are sent.
        "terminationGracePeriodSeconds": 2 * GRACE_S,
        "securityContext": {
            "runAsNonRoot": True,
            "runAsUser": USER,
            "runAsGroup": USER,
            "fsGroup": USER,
            # Or each start would open the files of logins to the group.
            "fsGroupChangePolicy": "OnRootMismatch",
            "seccompProfile": {"type": "RuntimeDefault"},
        },
        "containers": [_render_container(deployment)],
        "volumes": [
            {"name": "journeys", "projected": {"sources": sources}},
            {"name": "tmp", "emptyDir": {"sizeLimit": "2Gi"}},
        ],
    }
    if deployment.replicas > 1:
        pod["topologySpreadConstraints"] = [
            {"maxSkew": 1, "topologyKey": key, "whenUnsatisfiable": "ScheduleAnyway", "labelSelector": selector}
            for key in ("topology.kubernetes.io/zone", "kubernetes.io/hostname")
        ]
    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": deployment.storage}}}
    return {
        "serviceName": deployment.name,
        "replicas": deployment.replicas,
        "podManagementPolicy": "Parallel",
        "selector": selector,
        "template": {"metadata": {"labels": deployment.labels}, "spec": pod},
        "volumeClaimTemplates": [{"metadata": {"name": "state"}, "spec": claim}],
    }


def _render_container(deployment: Deployment) -> dict[str, Any]:
    scratch = "/tmp"  # noqa: S108 - the pod's own volume
    variables = {"HOME": scratch, "SIGHTLINE_JOURNEYS_STATE": "/state", **deployment.environment}
    env: list[dict[str, Any]] = [{"name": name, "value": _escape(value)} for name, value in variables.items()]
    if deployment.database_secret:
        reference = {"secretKeyRef": {"name": deployment.database_secret, "key": "url"}}
        env.append({"name": DATABASE_VARIABLE, "valueFrom": reference})
    own = ["--dir=/journeys", f"--listen=0.0.0.0:{PORT}", f"--browsers={deployment.browsers}"]
    health = {"httpGet": {"path": "/healthz", "port": "http"}, "timeoutSeconds": 5, "periodSeconds": 10}
    memory = f"{256 + 768 * deployment.browsers}Mi"
    return {
        "name": "journeys",
        "image": deployment.image,
        "args": ["serve", *own, f"--grace-period={GRACE_S}s", *map(_escape, deployment.arguments)],
        "env": env,
        **({"envFrom": [{"secretRef": {"name": name}} for name in deployment.secrets]} if deployment.secrets else {}),
        "ports": [{"name": "http", "containerPort": PORT}],
        "startupProbe": {**health, "failureThreshold": 30},
        "readinessProbe": health,
        "livenessProbe": {**health, "failureThreshold": 6},
        # No limit of CPU: a throttled browser makes a site look slow.
        "resources": {
            "requests": {"cpu": f"{500 * deployment.browsers}m", "memory": memory},
            "limits": {"memory": memory},
        },
        "securityContext": {
            "allowPrivilegeEscalation": False,
            "readOnlyRootFilesystem": True,
            "capabilities": {"drop": ["ALL"]},
        },
        "volumeMounts": [
            {"name": "journeys", "mountPath": "/journeys", "readOnly": True},
            {"name": "state", "mountPath": "/state"},
            {"name": "tmp", "mountPath": scratch},
        ],
    }


def _render_policy(selector: dict[str, Any]) -> dict[str, Any]:
    """Let pods send beats, and let the browser reach everything but the cloud's metadata service."""
    pods: dict[str, Any] = {"namespaceSelector": {}}
    networks = {"0.0.0.0/0": "169.254.169.254/32", "::/0": "fd00:ec2::254/128"}
    return {
        "podSelector": selector,
        "policyTypes": ["Ingress", "Egress"],
        "ingress": [{"from": [pods], "ports": [{"port": PORT, "protocol": "TCP"}]}],
        "egress": [{"to": [pods, *({"ipBlock": {"cidr": cidr, "except": [but]}} for cidr, but in networks.items())]}],
    }


def _escape(text: str) -> str:
    """Return a text in which Kubernetes does not expand `$(NAME)`."""
    return text.replace("$", "$$")
