"""The objects that Redis, the principal and the agent have alike.

They are our own manifests: argocd-agent 0.9.0 has no chart of that version, and the probes of Argo CD's chart for
Redis cannot use TLS.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_eks.model.argocd import NAMESPACE, REDIS, REDIS_KEY, build_object
from sightline_eks.model.component import CA_ISSUER, ON_SYSTEM_NODES, Json, Pods
from sightline_kube import builders

if TYPE_CHECKING:
    from sightline_eks.model.fleet import ImageRef

REDIS_PORT = 6379
READ = ("get", "list", "watch")
WRITE = (*READ, "create", "update", "patch", "delete")
AGENTS_UNIT = "argocd-agent"
"""The organisational unit in the certificate of an agent. No other certificate of the CA can log in as one."""
_RBAC = "rbac.authorization.k8s.io"
USER = 999
# These programs read their certificates only at the start. So the container notes their checksums, and fails its
# liveness probe when the kubelet has mounted renewed ones.
_START = 'sha256sum /tls/*/* >/run/tls/loaded && exec "$0" "$@"'
_UNCHANGED = "sha256sum -c /run/tls/loaded"


@dataclass(frozen=True, slots=True)
class Workload:
    """A single pod with Redis's password in `REDIS_PASSWORD`.

    Args:
        name: the name of its Deployment, container and service account.
        image: an image with a shell.
        command: the program and its arguments.
        ports: its ports by name.
        ready: the handler of its readiness probe.
        certificates: Secrets by the folder below /tls in which they are mounted.
        memory: its limit.
        uses_api: whether it gets a token.
        part_of: its label `app.kubernetes.io/part-of`.
    """

    name: str
    image: ImageRef
    command: Sequence[str]
    ports: Mapping[str, int]
    ready: Json
    certificates: Mapping[str, str]
    memory: str
    uses_api: bool = True
    part_of: str = "argocd"


def select(name: str) -> Pods:
    """Return the pods of a workload in Argo CD's namespace, ours or the chart's."""
    return Pods(name, NAMESPACE, {"app.kubernetes.io/name": name})


def build_workload(workload: Workload) -> Iterator[Json]:
    """Yield the ServiceAccount and the Deployment."""
    name, selector = workload.name, dict(select(workload.name).labels)
    labels = selector | {"app.kubernetes.io/part-of": workload.part_of}
    secrets = [
        {"name": folder, "secret": {"secretName": secret, "defaultMode": 0o440}}
        for folder, secret in workload.certificates.items()
    ]
    pod = {
        "serviceAccountName": name,
        "automountServiceAccountToken": workload.uses_api,
        "enableServiceLinks": False,
        "priorityClassName": "system-cluster-critical",
        **ON_SYSTEM_NODES,
        "securityContext": builders.build_pod_security(USER, fs_group=USER),
        "containers": [_build_container(workload)],
        "volumes": [*secrets, {"name": "checksums", "emptyDir": {"sizeLimit": "1Mi"}}],
    }
    spec = {
        "replicas": 1,
        # Each has its state in memory, so two at a time would disagree.
        "strategy": {"type": "Recreate"},
        "selector": {"matchLabels": selector},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    yield builders.build_service_account(name, NAMESPACE, labels)
    yield build_object("apps/v1", "Deployment", name, labels, spec=spec)


def _build_container(workload: Workload) -> Json:
    mounts = [{"name": folder, "mountPath": f"/tls/{folder}", "readOnly": True} for folder in workload.certificates]
    return {
        "name": workload.name,
        "image": str(workload.image),
        "command": ["sh", "-c", _START],
        "args": list(workload.command),
        "env": [{"name": "REDIS_PASSWORD", "valueFrom": {"secretKeyRef": {"name": REDIS, "key": REDIS_KEY}}}],
        "ports": [{"name": name, "containerPort": port} for name, port in workload.ports.items()],
        "readinessProbe": workload.ready | {"periodSeconds": 10, "timeoutSeconds": 5},
        "livenessProbe": {"exec": {"command": _UNCHANGED.split()}, "periodSeconds": 30, "timeoutSeconds": 5},
        "resources": {"requests": {"cpu": "50m", "memory": "128Mi"}, "limits": {"memory": workload.memory}},
        "securityContext": builders.CONTAINER_SECURITY,
        "volumeMounts": [*mounts, {"name": "checksums", "mountPath": "/run/tls"}],
    }


def build_service(name: str, workload: str, port_name: str, port: int) -> Json:
    """Return a Service for one port of a workload."""
    labels = dict(select(workload).labels)
    ports = [{"name": port_name, "port": port, "targetPort": port}]
    return build_object("v1", "Service", name, labels, spec={"selector": labels, "ports": ports})


def build_rule(group: str, resources: str, verbs: Sequence[str]) -> Json:
    """Return a rule of a role; `resources` are separated by spaces."""
    return {"apiGroups": [group], "resources": resources.split(), "verbs": list(verbs)}


def build_roles(account: str, cluster_rules: Sequence[Json]) -> Iterator[Json]:
    """Yield the roles and bindings of the principal or an agent. They write only in Argo CD's namespace."""
    local = [
        build_rule("argoproj.io", "applications appprojects", WRITE),
        build_rule("", "configmaps secrets", WRITE),
        build_rule("", "events", ("create", "list")),
    ]
    # With destination-based mapping their informers watch all namespaces.
    watched = [build_rule("argoproj.io", "applications applicationsets appprojects", READ)]
    watched += [build_rule("", "namespaces", READ), *cluster_rules]
    yield from bind_roles(account, NAMESPACE, local, watched)


def bind_roles(account: str, home: str, local: Sequence[Json], everywhere: Sequence[Json]) -> Iterator[Json]:
    """Yield a Role and a ClusterRole with their bindings, for a service account of the namespace `home`."""
    yield from bind_role(account, home, "Role", local)
    yield from bind_role(account, home, "ClusterRole", everywhere)


def bind_role(account: str, home: str, kind: str, rules: Sequence[Json]) -> Iterator[Json]:
    """Yield a Role or a ClusterRole with its binding, for a service account of the namespace `home`."""
    namespace = home if kind == "Role" else ""
    subjects = [{"kind": "ServiceAccount", "name": account, "namespace": home}]
    role = {"apiGroup": _RBAC, "kind": kind, "name": account}
    yield builders.build_object(f"{_RBAC}/v1", kind, account, namespace, rules=rules)
    yield builders.build_object(f"{_RBAC}/v1", f"{kind}Binding", account, namespace, roleRef=role, subjects=subjects)


def build_server_certificate(name: str, *hosts: str) -> Json:
    """Return a Certificate that cannot identify a client."""
    return build_certificate(name, {"dnsNames": list(hosts)}, "server auth")


def build_certificate(name: str, subject: Json, *usages: str) -> Json:
    """Return a Certificate of the hub's CA, and of a Secret with the same name.

    It is renewed 120 days before its end, which leaves that long to copy it to a spoke.
    """
    spec = {
        "secretName": name,
        **subject,
        "usages": ["digital signature", *usages],
        "duration": "8760h",
        "renewBefore": "2880h",
        "privateKey": {"algorithm": "RSA", "size": 3072, "encoding": "PKCS8", "rotationPolicy": "Always"},
        "issuerRef": {"kind": "ClusterIssuer", "name": CA_ISSUER},
    }
    return build_object("cert-manager.io/v1", "Certificate", name, spec=spec)
