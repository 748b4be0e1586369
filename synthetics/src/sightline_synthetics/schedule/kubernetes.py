"""The Kubernetes objects of a runner, and the files that go into its ConfigMap."""

import base64
import hashlib
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.files import read_bytes
from sightline_kube.builders import (
    CONTAINER_SECURITY,
    HOSTNAME,
    ZONE,
    build_object,
    build_pod_security,
    build_spread_constraint,
)
from sightline_kube.network_policies import build_network_policy, build_ports
from sightline_synthetics.journey_files import is_source, list_files
from sightline_synthetics.settings import DATABASE_VARIABLE

PORT = 4290
USER = 10_001
GRACE_S = 30
_KEY = re.compile(r"[A-Za-z0-9_.-]{1,253}")

MAX_CONFIG_MAP_BYTES = 1024 * 1024
"""Kubernetes' limit for the data of a ConfigMap."""
_PRIVATE_KEY = re.compile(rb"-----BEGIN [A-Z0-9 ]{0,20}PRIVATE KEY-----")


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
    name, namespace, labels = deployment.name, deployment.namespace, deployment.labels
    port = {"name": "http", "port": PORT, "targetPort": "http"}
    objects = [
        build_object("v1", "ConfigMap", name, namespace, labels, **_render_files(deployment.files)),
        build_object("v1", "Service", name, namespace, labels, spec={"selector": labels, "ports": [port]}),
        # No Deployment: the spool must outlast its pod.
        build_object("apps/v1", "StatefulSet", name, namespace, labels, spec=_render_set(deployment)),
        _render_policy(name, namespace, labels),
    ]
    if deployment.replicas > 1:
        budget = {"maxUnavailable": 1, "selector": {"matchLabels": labels}}
        objects.append(build_object("policy/v1", "PodDisruptionBudget", name, namespace, labels, spec=budget))
    return objects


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
        # Persistent, or each start would open the files of logins to the group.
        "securityContext": build_pod_security(USER, fs_group=USER, persistent=True),
        "containers": [_render_container(deployment)],
        "volumes": [
            {"name": "journeys", "projected": {"sources": sources}},
            {"name": "tmp", "emptyDir": {"sizeLimit": "2Gi"}},
        ],
    }
    if deployment.replicas > 1:
        pod["topologySpreadConstraints"] = [build_spread_constraint(key, deployment.labels) for key in (ZONE, HOSTNAME)]
    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": deployment.storage}}}
    return {
        "serviceName": deployment.name,
        "replicas": deployment.replicas,
        "podManagementPolicy": "Parallel",
        "selector": {"matchLabels": deployment.labels},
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
        "securityContext": CONTAINER_SECURITY,
        "volumeMounts": [
            {"name": "journeys", "mountPath": "/journeys", "readOnly": True},
            {"name": "state", "mountPath": "/state"},
            {"name": "tmp", "mountPath": scratch},
        ],
    }


def _render_policy(name: str, namespace: str, labels: Mapping[str, str]) -> dict[str, Any]:
    """Let pods send beats, and let the browser reach everything but the cloud's metadata service."""
    pods: dict[str, Any] = {"namespaceSelector": {}}
    networks = {"0.0.0.0/0": "169.254.169.254/32", "::/0": "fd00:ec2::254/128"}
    ingress = [{"from": [pods], "ports": build_ports(PORT)}]
    egress = [{"to": [pods, *({"ipBlock": {"cidr": cidr, "except": [but]}} for cidr, but in networks.items())]}]
    return build_network_policy(name, namespace, labels, ingress=ingress, egress=egress, labels=labels)


def _escape(text: str) -> str:
    """Return a text in which Kubernetes does not expand `$(NAME)`."""
    return text.replace("$", "$$")


@dataclass(frozen=True, slots=True)
class Bundle:
    """The contents by relative path; the paths of other files, and of those with private keys, which are left out."""

    files: Mapping[str, bytes]
    others: Sequence[str] = ()
    private: Sequence[str] = ()


def read_bundle(directory: Path, include: Sequence[str] = ()) -> Bundle:
    """Return the code, YAML and certificates of a directory, and the files that match a pattern of `include`.

    Raises:
        SightlineError: a file cannot be read, or they are too large together.
    """
    files: dict[str, bytes] = {}
    others, private, size = [], [], 0
    for file in list_files(directory):
        path = file.relative_to(directory).as_posix()
        wanted = is_source(file) or file.suffix in {".pem", ".crt"} or any(fnmatchcase(path, one) for one in include)
        if not file.is_file() or not wanted:
            others.append(path)
            continue
        try:
            content = read_bytes(file)
        except OSError as error:
            raise SightlineError("cannot read a file", where=str(file), why=error.strerror or "") from None
        if _PRIVATE_KEY.search(content):
            private.append(path)
            continue
        files[path] = content
        size += len(content)
        if size > MAX_CONFIG_MAP_BYTES:
            why = f"with {path}, the files have more than 1 MiB"
            fix = "split the directory, or put large files into an image of your own"
            raise SightlineError("too large for a ConfigMap", where=str(directory), why=why, help=fix)
    return Bundle(files, others, private)
