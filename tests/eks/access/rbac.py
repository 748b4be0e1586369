"""RBAC objects in few words."""

RBAC = "rbac.authorization.k8s.io"


def rule(verbs, resources, group="", **fields):
    return {"apiGroups": [group], "resources": resources.split(), "verbs": verbs.split(), **fields}


def make_role(name, *rules, namespace="", **metadata):
    return _describe("Role", name, namespace, metadata) | {"rules": list(rules)}


def bind(role, subject, namespace="", kind="ClusterRole"):
    """Bind a role to a group, to `user NAME`, or to the service account `NAMESPACE/NAME`."""
    if "/" in subject:
        who = dict(zip(("namespace", "name"), subject.split("/"), strict=True), kind="ServiceAccount")
    else:
        who = {"apiGroup": RBAC, "kind": "User" if " " in subject else "Group", "name": subject.split()[-1]}
    reference = {"apiGroup": RBAC, "kind": kind, "name": role}
    return _describe("RoleBinding", f"added-{role}", namespace, {}) | {"roleRef": reference, "subjects": [who]}


def give(subject, *rules, namespace="", name="added"):
    """Return a role and its binding."""
    kind = "Role" if namespace else "ClusterRole"
    return [make_role(name, *rules, namespace=namespace), bind(name, subject, namespace, kind)]


def _describe(kind, name, namespace, metadata):
    metadata = {"name": name, **metadata} | ({"namespace": namespace} if namespace else {})
    return {"apiVersion": f"{RBAC}/v1", "kind": kind if namespace else f"Cluster{kind}", "metadata": metadata}
