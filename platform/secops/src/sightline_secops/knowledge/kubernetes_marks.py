"""The marks of Kubernetes audit events. Those about an object need the audit level `Request` or above."""

import posixpath
from collections.abc import Callable, Iterator, Mapping
from typing import Any
from urllib.parse import parse_qs

from sightline_core.typed_values import pick, pick_text
from sightline_secops.knowledge.typed_values import as_list, as_number, as_texts, find, find_texts, is_on

_WORKLOADS = (
    "pods",
    "deployments",
    "daemonsets",
    "statefulsets",
    "replicasets",
    "replicationcontrollers",
    "jobs",
    "cronjobs",
)
_CHANGES = {"create", "update", "patch"}
_SETTINGS = {"configmaps", "daemonsets", "deployments"}
_OWN_USERS = ("system:node:", "system:kube-", "system:apiserver", "system:serviceaccount:kube-system:", "eks:")
_CAPABILITIES = {"ALL", "SYS_ADMIN", "SYS_MODULE", "SYS_PTRACE", "SYS_RAWIO", "DAC_READ_SEARCH"}
_SENSITIVE_TREES = (
    "/etc/kubernetes",
    "/etc/cron.d",
    "/var/lib/kubelet/pki",
    "/var/lib/etcd",
    "/root",
    "/home",
    "/proc",
)
_SENSITIVE_PATHS = {
    *("/", "/etc", "/etc/shadow", "/dev", "/sys", "/boot", "/usr", "/bin", "/var", "/var/lib", "/var/run", "/run"),
    *("/var/lib/kubelet", "/var/lib/kubelet/pods", "/run/containerd", "/var/run/containerd", "/run/crio"),
}
_RUNTIME_SOCKETS = ("/docker.sock", "/containerd.sock", "/crio.sock", "/dockershim.sock", "/cri-dockerd.sock")
_EVERYBODY = {"system:anonymous", "system:unauthenticated", "system:authenticated", "system:serviceaccounts"}
_MONTH_S = 32 * 86400
_FIRST_ERROR = 400
_MAX_OPERATIONS = 200


def find_marks(_action: str, record: dict[str, Any]) -> list[str]:
    """Return the marks of an event, possibly with repeats."""
    marks = ["impersonation"] if "impersonatedUser" in record and pick(record, "impersonatedUser", "username") else []
    verb, target = record.get("verb"), record.get("objectRef")
    if not isinstance(target, dict) or not isinstance(resource := target.get("resource"), str):
        return marks
    verb = verb if isinstance(verb, str) else ""
    if resource and pick(record, "user", "username") == "system:anonymous" and _is_unexpectedly_allowed(record):
        marks.append("anonymous")
    if resource == "secrets" and verb in {"list", "watch"} and not target.get("namespace") and not target.get("name"):
        marks.append("all-secrets")
    if resource == "pods" and target.get("namespace") == "kube-system" and _starts_or_enters(record):
        marks.append("system-namespace")
    if resource in _SETTINGS and verb in _CHANGES and target.get("namespace") == "kube-system" and not _is_own(record):
        marks.append("system-settings")
    if resource.endswith("rolebindings") and _is_dry_run(record):
        return marks
    body = record.get("requestObject")
    if body and verb in _CHANGES and (rule := _RULES.get(resource)) and target.get("subresource") != "status":
        marks.extend(rule(_read_body(body)))
        if rule is _mark_binding and _binds_caller(record, _read_body(body)):
            marks.append("own-permissions")
    if resource == "clusterrolebindings" and verb in _CHANGES and _changes_administrators(record, _read_body(body)):
        marks.append("cluster-admin")
    return marks


def _is_dry_run(record: dict[str, Any]) -> bool:
    """GitOps tools compare each object in this way every few minutes. It grants nothing."""
    return "All" in parse_qs(pick_text(record, "requestURI").partition("?")[2]).get("dryRun", ())


def _is_unexpectedly_allowed(record: dict[str, Any]) -> bool:
    # kubeadm publishes the config map cluster-info in kube-public.
    code = as_number(pick(record, "responseStatus", "code"))
    return code is not None and code < _FIRST_ERROR and pick(record, "objectRef", "namespace") != "kube-public"


def _starts_or_enters(record: dict[str, Any]) -> bool:
    part = pick_text(record, "objectRef", "subresource")
    if part:
        return part in {"exec", "attach", "ephemeralcontainers"}
    return record.get("verb") == "create" and not _is_own(record)


def _is_own(record: dict[str, Any]) -> bool:
    return pick_text(record, "user", "username").startswith(_OWN_USERS)


def _read_body(body: object) -> object:
    """Return a request's object. A JSON patch becomes a list of objects, each with one value at its path."""
    if not isinstance(body, list):
        return body
    objects = []
    for operation in body[:_MAX_OPERATIONS]:
        value = pick(operation, "value") if pick(operation, "op") != "test" else None
        for key in reversed(pick_text(operation, "path").split("/", 20)[1:]):
            value = [value] if key == "-" or key.isdigit() else {key.replace("~1", "/"): value}
        objects.append(value)
    return objects


def _mark_workload(body: object) -> Iterator[str]:
    specs = list(find(body, "spec"))
    added = {name.upper().removeprefix("CAP_") for name in find_texts(list(find(specs, "capabilities")), "add")}
    if is_on(specs, "privileged", "hostprocess") or added & _CAPABILITIES:
        yield "privileged-pod"
    if is_on(specs, "hostpid", "hostipc", "hostnetwork"):
        yield "host-namespace"
    if any(_is_sensitive(pick_text(volume, "path")) for volume in find(specs, "hostpath")):
        yield "host-path"


def _is_sensitive(path: str) -> bool:
    clean = posixpath.normpath("/" + path[:4096].lstrip("/"))
    inside = any(f"{clean}/".startswith(f"{tree}/") for tree in _SENSITIVE_TREES)
    return bool(path) and (inside or clean in _SENSITIVE_PATHS or clean.endswith(_RUNTIME_SOCKETS))


def _mark_binding(body: object) -> Iterator[str]:
    # These names are Kubernetes' own.
    if any(pick(role, "name") == "cluster-admin" for role in find(body, "roleref")):
        yield "cluster-admin"
    if not _EVERYBODY.isdisjoint(find_texts(list(find(body, "subjects")), "name")):
        yield "public-role"


def _changes_administrators(record: dict[str, Any], body: object) -> bool:
    """A patch has no role. The response has it, and so has the name of the built-in binding at any audit level."""
    role = pick(record, "responseObject", "roleRef", "name") or pick(record, "objectRef", "name")
    return role == "cluster-admin" and (not body or any(find(body, "subjects")))


def _binds_caller(record: dict[str, Any], body: object) -> bool:
    subjects = [subject for subjects in find(body, "subjects") for subject in as_list(subjects)]
    users = {pick_text(subject, "name") for subject in subjects if pick(subject, "kind") == "User"}
    return pick_text(record, "user", "username") in users - {""}


def _mark_role(body: object) -> Iterator[str]:
    for rule in (rule for rules in find(body, "rules") for rule in as_list(rules)):
        verbs, resources = set(as_texts(pick(rule, "verbs"))), as_texts(pick(rule, "resources"))
        built_in = {"*", "", "rbac.authorization.k8s.io"}.intersection(as_texts(pick(rule, "apiGroups")) or [""])
        if verbs & {"escalate", "bind", "impersonate"} or ("*" in verbs and "*" in resources and built_in):
            yield "wildcard-role"


def _mark_token(body: object) -> Iterator[str]:
    # A kubelet asks for an hour, and the API server may extend that by itself.
    lifetime = as_number(pick(body, "spec", "expirationSeconds")) or 0
    if lifetime > _MONTH_S or pick(body, "type") == "kubernetes.io/service-account-token":
        yield "long-lived-token"


def _mark_service(body: object) -> Iterator[str]:
    if any(pick(spec, "type") == "NodePort" for spec in find(body, "spec")):
        yield "node-port"
    if any(pick(spec, "externalIPs") for spec in find(body, "spec")):
        yield "external-ip"


def _mark_webhooks(body: object) -> Iterator[str]:
    # Policy engines match `*`, so only a rule that names secrets is marked.
    if "secrets" in find_texts(list(find(body, "rules")), "resources"):
        yield "sees-secrets"


def _mark_certificate_request(body: object) -> Iterator[str]:
    if pick(body, "spec", "signerName") == "kubernetes.io/kube-apiserver-client":
        yield "client-certificate"


def _mark_namespace(body: object) -> Iterator[str]:
    if any(level in (None, "privileged") for level in find(body, "pod-security.kubernetes.io/enforce")):
        yield "protection-off"


_RULES: Mapping[str, Callable[[object], Iterator[str]]] = {
    **dict.fromkeys((*_WORKLOADS, "persistentvolumes"), _mark_workload),
    **dict.fromkeys(("clusterrolebindings", "rolebindings"), _mark_binding),
    **dict.fromkeys(("clusterroles", "roles"), _mark_role),
    **dict.fromkeys(("serviceaccounts", "secrets"), _mark_token),
    **dict.fromkeys(("mutatingwebhookconfigurations", "validatingwebhookconfigurations"), _mark_webhooks),
    "services": _mark_service,
    "certificatesigningrequests": _mark_certificate_request,
    "namespaces": _mark_namespace,
}
