"""What the objects of the shop's services and stores have in common."""

from sightline_eks.components.shop.topology import NAMESPACE, find_port, select_pods
from sightline_eks.model.component import Json
from sightline_eks.model.secret_injection import build_token_volume
from sightline_kube import builders


def build_object(api_version: str, kind: str, name: str, spec: Json) -> Json:
    """Return an object that belongs to a service or a store."""
    return builders.build_object(api_version, kind, name, NAMESPACE, _list_labels(name), spec=spec)


def build_selector(name: str) -> Json:
    """Return the selector of a service's or a store's pods."""
    return {"matchLabels": dict(select_pods(name).labels)}


def build_service_account(name: str) -> Json:
    """Return an account without a token for the API server."""
    return builders.build_service_account(name, NAMESPACE, _list_labels(name))


def build_service(name: str, port_name: str) -> Json:
    """Return the Service in front of the pods."""
    port = {"name": port_name, "port": find_port(name), "targetPort": port_name}
    return build_object("v1", "Service", name, {"selector": dict(select_pods(name).labels), "ports": [port]})


def build_pod_template(name: str, user: int, spec: Json) -> Json:
    """Return a template for the restricted profile and for the injector, with the further fields of `spec`."""
    # The sockets and tags are in the manifests: Datadog's webhook is skipped whenever it is down.
    labels = _list_labels(name) | {"tags.datadoghq.com/service": name, "admission.datadoghq.com/enabled": "false"}
    common = {
        "serviceAccountName": name,
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "securityContext": builders.build_pod_security(user, fs_group=user, persistent=True),
    }
    return {
        "metadata": {"labels": labels},
        "spec": common | spec | {"volumes": [*spec.get("volumes", ()), build_token_volume()]},
    }


def build_resources(cpu: str, memory: str) -> Json:
    """Return requests and limits. Memory is not overcommitted; the limit of the CPU leaves room for a quick start."""
    return {"requests": {"cpu": cpu, "memory": memory}, "limits": {"cpu": "1", "memory": memory}}


def build_probes(*, alive: Json, ready: Json) -> Json:
    """Return the three probes. A container has five minutes to start, and is restarted after a minute of silence."""
    return {
        "startupProbe": {**alive, "periodSeconds": 2, "timeoutSeconds": 2, "failureThreshold": 150},
        "readinessProbe": {**ready, "periodSeconds": 5, "timeoutSeconds": 3, "failureThreshold": 3},
        "livenessProbe": {**alive, "periodSeconds": 10, "timeoutSeconds": 5, "failureThreshold": 6},
    }


def _list_labels(name: str) -> dict[str, str]:
    return {**select_pods(name).labels, "app.kubernetes.io/part-of": NAMESPACE}
