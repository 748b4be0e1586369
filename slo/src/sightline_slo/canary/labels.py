"""What the labels of a series in Prometheus say: its version, route, status, instance and environment."""

import re
from collections.abc import Iterable, Mapping, Sequence

from sightline_core.grpc_statuses import find_grpc_code
from sightline_core.lookup_indexes import group_by
from sightline_core.quantities import join_names
from sightline_slo.canary.environments import names_other_stage

type Labels = Mapping[str, str]

VERSION_LABELS = ("service_version", "service.version", "version", "app_kubernetes_io_version")
POD_LABELS = ("pod", "pod_name", "kubernetes_pod_name", "k8s_pod_name", "k8s.pod.name", "dst_pod")
INSTANCE_LABELS = (*POD_LABELS, "exported_instance", "service_instance_id", "service.instance.id", "instance")
_GRPC_STATUS_LABELS = (
    "grpc_response_status", "grpc_code", "grpc_status", "grpc_status_code", "rpc_grpc_status_code",
    "rpc.grpc.status_code",
)  # fmt: skip
STATUS_LABELS = (
    "http_response_status_code", "http.response.status_code", "http_status_code", "http.status_code", "status_class",
    "response_code", "status_code", "statusCode", "status", "code", "rpc_response_status_code",
    "rpc.response.status_code", *_GRPC_STATUS_LABELS,
)  # fmt: skip
ENV_LABELS = (
    "deployment_environment_name", "deployment.environment.name", "deployment_environment", "deployment.environment",
    "exported_env", "exported_environment", "env", "environment", "Env", "Environment", "ENV", "ENVIRONMENT",
    "sightline_env", "tags_datadoghq_com_env",
)  # fmt: skip
PLACE_LABELS = (
    "namespace", "k8s_namespace_name", "k8s.namespace.name", "kubernetes_namespace", "service_namespace",
    "service.namespace", "stage",
)  # fmt: skip
"""These stand for the environment if a series has none, but may have any other name, such as that of a team."""
DESTINATION_LABELS = (
    "destination_workload_namespace", "destination_service_namespace", "dst_namespace", "exported_namespace",
)  # fmt: skip
"""The namespace of the service in the metrics of Istio, Linkerd and ingress-nginx. `namespace` is that of the proxy."""
_UNKNOWN = "unknown"
"""What Istio writes for a label whose value it does not know."""
_PATH_LABELS = (
    "http_route", "http.route", "span_name", "span.name", "http_target", "route", "uri", "handler", "path", "url_rule",
    "exported_endpoint",
)  # fmt: skip
_AMBIGUOUS_LABELS = ("endpoint", "url")
"""These count only with a path as their value: a ServiceMonitor puts the name of the port into `endpoint`."""
_METHOD_LABELS = ("http_request_method", "http.request.method", "http_method", "method")
_RPC_SERVICE_LABELS = ("grpc_service", "rpc_service", "rpc.service")
_RPC_METHOD_LABELS = ("grpc_method", "rpc_method", "rpc.method")
ROUTE_LABELS = (*_PATH_LABELS, *_AMBIGUOUS_LABELS, *_METHOD_LABELS, *_RPC_SERVICE_LABELS, *_RPC_METHOD_LABELS)
_HASH_LABELS = ("rollouts_pod_template_hash", "pod_template_hash", *POD_LABELS)
_HASH = "[bcdfghjklmnpqrstvwxz2456789]{5,10}"
"""The alphabet is that of `SafeEncodeString` in k8s.io/apimachinery."""
_POD_NAME = re.compile(rf".+-({_HASH})-[a-z0-9]{{1,5}}")
_STATUS = re.compile(r"[1-5](\d\d|xx|XX)")
_NOT_MODIFIED = "304"
_GRPC_OK = "0"
_GRPC_FAILURES = {"2", "4", "13", "14", "15"}
"""Unknown, DeadlineExceeded, Internal, Unavailable and DataLoss are like 5xx, and the other errors like 4xx."""
NGINX_LABELS = ("canary",)
"""Only the canary's requests have it. The other labels of ingress-nginx describe its controller."""
_NGINX = "nginx_ingress_controller_"
_ISTIO = "istio_"
_OF_OTHER_PROCESSES = ("response_total", "response_latency_ms", "envoy_", "traefik_", "traces_", "traces.", "calls")
_MAX_VALUES = 3
_MAX_CANDIDATES = 10


def pick_label(labels: Labels, names: Iterable[str]) -> str:
    """Return the value of the first of some labels that a series has; empty if it has none."""
    return next((labels[name] for name in names if labels.get(name)), "")


def read_version(labels: Labels, names: Iterable[str]) -> str:
    """Return the version in the first of some labels. That of a pod's name is the hash of its template."""
    name = next((name for name in names if labels.get(name)), "")
    return read_hash(labels[name]) if name in POD_LABELS else labels.get(name, "")


def read_hash(pod: str) -> str:
    """Return the hash in the name of a ReplicaSet's pod; empty for another name."""
    match = _POD_NAME.fullmatch(pod)
    return match[1] if match else ""


def read_route(labels: Labels) -> str:
    """Return the route, with its method if that has a label of its own."""
    with_path = [name for name in _AMBIGUOUS_LABELS if labels.get(name, "").startswith("/")]
    path = pick_label(labels, (*_PATH_LABELS, *with_path))
    if not path and (call := pick_label(labels, _RPC_METHOD_LABELS)):
        return "/".join(filter(None, (pick_label(labels, _RPC_SERVICE_LABELS), call)))
    method = pick_label(labels, _METHOD_LABELS)
    return f"{method} {path}" if method and path.startswith("/") else path


def read_status(labels: Labels, names: Iterable[str] = STATUS_LABELS) -> str:
    """Return the class of the status, such as `4xx`, also for gRPC; empty if none is known. 304 is no redirect."""
    values = [labels[name] for name in names if labels.get(name)]
    named = [value for value in values if not value.isdecimal()]
    # The HTTP status of a call by gRPC is 200, whatever its result.
    if call := find_grpc_code(pick_label(labels, _GRPC_STATUS_LABELS)):
        return _classify_call(call)
    if code := next(filter(_STATUS.fullmatch, values), None):
        return "2xx" if code == _NOT_MODIFIED else f"{code[0]}xx"
    if labels.get("response_code") == "0":
        return "4xx"  # Istio's code for a client that has given up, for which nginx writes 499.
    if call := next(filter(None, map(find_grpc_code, named)), None):
        return _classify_call(call)
    return ""


def _classify_call(code: str) -> str:
    if code == _GRPC_OK:
        return "2xx"
    return "5xx" if code in _GRPC_FAILURES else "4xx"


def read_env(labels: Labels) -> str:
    """Return the environment of the service, or else its place; empty if neither is known."""
    stated = pick_label(labels, ENV_LABELS)
    if places := [labels[name] for name in DESTINATION_LABELS if labels.get(name)]:
        place = next((name for name in places if name != _UNKNOWN), "")
        # The stated environment may be that of a gateway, which serves several.
        return place if not stated or names_other_stage(place, stated) else stated
    # The job of OTLP metrics is `namespace/name`.
    return stated or pick_label(labels, PLACE_LABELS) or labels.get("job", "").rpartition("/")[0]


def is_of_caller(labels: Labels) -> bool:
    """Whether the proxy of a caller or a gateway has counted a series, which then has the labels of that pod."""
    return labels.get("reporter") in {"source", "waypoint"} or labels.get("direction") == "outbound"


def describes_callee(name: str) -> bool:
    """Whether a label of Istio or Linkerd is about the service that was called."""
    return name.startswith(("destination_", "dst_"))


def read_instance(labels: Labels, names: Iterable[str]) -> str:
    """Return a name that differs for each process."""
    return " ".join(dict.fromkeys(labels[name] for name in names if labels.get(name)))


def is_of_proxy(metric: str) -> bool:
    """Whether a metric is one of ingress-nginx or Istio."""
    return metric.startswith((_NGINX, _ISTIO))


def is_of_process(metric: str) -> bool:
    """Whether the service's own process may count a metric, and not a mesh, an ingress or a collector."""
    return not (is_of_proxy(metric) or metric.startswith(_OF_OTHER_PROCESSES))


def list_version_options(metric: str, version: str) -> list[tuple[str, ...]]:
    """Return the labels in which a metric may have a version, the more likely ones first."""
    if metric.startswith(_NGINX):
        return [NGINX_LABELS]
    first = ["destination_version", "destination_canonical_revision"] if metric.startswith(_ISTIO) else []
    last = _HASH_LABELS if re.fullmatch(_HASH, version) else ()
    return [*((name,) for name in first), VERSION_LABELS, *((name,) for name in (*VERSION_LABELS, *last))]


def choose_version_labels(
    series: Sequence[Labels], options: Sequence[tuple[str, ...]], version: str
) -> tuple[str, ...]:
    """Return the option that has the version, or else the first that has any; none if no series has one."""
    values = {option: {read_version(labels, option) for labels in series} - {""} for option in options}
    holding = [option for option in options if version in values[option]]
    return next(iter(holding or [option for option in options if values[option]]), ())


def find_holder(series: Sequence[Labels], version: str) -> str:
    """Return a label that tells instances apart, and has the version; empty if there is none."""
    return next((name for name, values in _find_candidates(series).items() if version in values), "")


def suggest_labels(series: Sequence[Labels], targets: Sequence[Labels]) -> str:
    """Return advice with the labels that could have the version, in a metric's series or in their `target_info`."""
    candidates = {**_find_candidates(targets), **_find_candidates(series)}
    if not candidates:
        return "no label tells old instances from new ones, so add `service_version`"
    shown = [f"{name} ({join_names(sorted(values), _MAX_VALUES)})" for name, values in candidates.items()]
    advice = f"--version-label can name one of: {join_names(shown, _MAX_CANDIDATES)}"
    if candidates.keys().isdisjoint(_HASH_LABELS):
        return advice
    return f"{advice}; for a hash, --version is enough"


def _find_candidates(series: Sequence[Labels]) -> dict[str, set[str]]:
    """Return the labels that differ between instances but not within one, with their values."""
    instances = group_by(series, lambda labels: read_instance(labels, INSTANCE_LABELS) or str(labels)).values()
    known = {*ROUTE_LABELS, *STATUS_LABELS, *INSTANCE_LABELS, "le"} - {*POD_LABELS}
    candidates = {}
    for name in sorted({name for labels in series for name in labels} - known):
        values = [{read_version(labels, [name]) for labels in own} for own in instances]
        if all(len(own) == 1 for own in values) and len(found := set().union(*values)) > 1:
            candidates[name] = found - {""}
    return candidates
