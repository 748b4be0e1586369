"""What a team already has in a cluster, and all objects of a cluster for a comparison."""

import json

VALUE = "value-of-the-team"
IN_THE_WAY = {
    "Namespace argocd",
    "Namespace default",
    "Namespace shop",
    "ResourceQuota shop/platform",
    "Secret argocd/argocd-redis",
    "Secret argocd/argocd-redis-tls",
    "Service argocd/argocd-redis",
}
_BY_THE_SERVER = {"Event", "Lease", "IPAddress", "ComponentStatus", "APIService"}


def fill(cluster):
    """Create objects with Sightline's names and with others, by kubectl, by Helm and by another Argo CD."""

    def add(kind, path, manager="", **fields):
        namespace, _, name = path.rpartition("/")
        metadata = {"name": name, "namespace": namespace, "labels": {"team": "billing"}, "annotations": {"a": "b"}}
        options = ["--server-side", f"--field-manager={manager}"] if manager else []
        body = {"apiVersion": "v1", "kind": kind, "metadata": metadata, **fields}
        cluster.run("apply", "--filename=-", "--validate=false", *options, stdin=json.dumps(body))

    for name in ("argocd", "billing", "default", "shop", "velero"):
        add("Namespace", name)
    add("ServiceAccount", "default/default")
    add("Pod", "default/invoices", spec={"containers": [{"name": "main", "image": "none"}]})
    for path in ("argocd/argocd-redis", "argocd/theirs", "billing/repository", "shop/database"):
        add("Secret", path, stringData={"theirs": VALUE})
    pair = {"tls.crt": VALUE, "tls.key": VALUE}
    add("Secret", "argocd/argocd-redis-tls", "helm", type="kubernetes.io/tls", stringData=pair)
    add("Service", "argocd/argocd-redis", "helm", spec={"selector": {"app": "theirs"}, "ports": [{"port": 6379}]})
    add("ResourceQuota", "shop/platform", "argocd-controller", spec={"hard": {"pods": "999"}})


def read_objects(server):
    """Return the objects of all kinds by `KIND NAMESPACE/NAME`, without what the server and cert-manager write."""
    groups = [
        f"/apis/{group['preferredVersion']['groupVersion']}" for group in server.ask("GET", "/apis").json["groups"]
    ]
    objects = {}
    for group in ("/api/v1", *groups):
        for resource in server.ask("GET", group).json["resources"]:
            if "list" in resource["verbs"] and resource["kind"] not in _BY_THE_SERVER:
                for item in server.ask("GET", f"{group}/{resource['name']}").json["items"]:
                    metadata = item["metadata"]
                    path = f"{metadata.get('namespace', '')}/{metadata['name']}".lstrip("/")
                    kept = {key: metadata.get(key, {}) for key in ("uid", "labels", "annotations", "finalizers")}
                    objects[f"{resource['kind']} {path}"] = item | {"metadata": kept, "status": None}
    for name, item in list(objects.items()):
        if name.startswith("Certificate "):
            objects.pop(f"Secret {name.split()[1].partition('/')[0]}/{item['spec']['secretName']}", None)
    return objects


def list_changed_fields(before, after, path=""):
    if isinstance(before, dict) and isinstance(after, dict):
        for key in {*before, *after}:
            yield from list_changed_fields(before.get(key), after.get(key), f"{path}.{key}".lstrip("."))
    elif isinstance(before, list) and isinstance(after, list) and len(before) == len(after):
        for index, pair in enumerate(zip(before, after, strict=True)):
            yield from list_changed_fields(*pair, f"{path}[{index}]")
    elif before != after:
        yield path
