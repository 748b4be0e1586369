"""The objects of a service in the Kustomize base."""

from sightline_eks.components.datadog.sockets import SOCKET_MOUNT, SOCKET_VARIABLES, SOCKET_VOLUME
from sightline_eks.components.shop import shared
from sightline_eks.components.shop.credentials import list_files
from sightline_eks.components.shop.topology import ENTRANCE, NAMESPACE, STORE_PORTS, Service, find_port, select_pods
from sightline_eks.model.component import Json
from sightline_eks.model.secret_injection import SECRETS_FOLDER
from sightline_kube.builders import CONTAINER_SECURITY, HOSTNAME, ZONE, build_spread_constraint

DEREGISTRATION_S = 15
"""How long the load balancer waits for the requests of a pod that is removed."""
_USER = 10001  # of services/Dockerfile
_PROPAGATION_S = 5
_SHUTDOWN_S = 20  # gunicorn waits 5 s for requests; then threads end, and the telemetry is sent


def build_objects(service: Service) -> tuple[Json, ...]:
    """Return the account, Service, Deployment and disruption budget of a service."""
    name = service.name
    spec = {"selector": shared.build_selector(name), "maxUnavailable": 1, "unhealthyPodEvictionPolicy": "AlwaysAllow"}
    budget = shared.build_object("policy/v1", "PodDisruptionBudget", name, spec)
    return shared.build_service_account(name), shared.build_service(name, "http"), _build_deployment(service), budget


def _build_deployment(service: Service) -> Json:
    name = service.name
    # gunicorn stops listening at SIGTERM, so the signal has to wait until nobody sends new requests.
    drain_s = _PROPAGATION_S + (DEREGISTRATION_S if service == ENTRANCE else 0)
    pod = {
        "terminationGracePeriodSeconds": drain_s + _SHUTDOWN_S,
        # A preference: Karpenter starts nodes to meet it, and pods still move when a zone is lost.
        "topologySpreadConstraints": [
            build_spread_constraint(key, select_pods(name).labels) | {"matchLabelKeys": ["pod-template-hash"]}
            for key in (ZONE, HOSTNAME)
        ],
        "containers": [_build_container(service) | {"lifecycle": {"preStop": {"sleep": {"seconds": drain_s}}}}],
        "volumes": [{"name": "tmp", "emptyDir": {"sizeLimit": "64Mi"}}, SOCKET_VOLUME],
    }
    spec = {
        "replicas": 2,
        "revisionHistoryLimit": 3,
        "selector": shared.build_selector(name),
        "strategy": {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}},
        "template": shared.build_pod_template(name, _USER, pod),
    }
    # No sync wave after the stores: they wait for secrets that a person writes, and Argo CD never retries a sync
    # that timed out. A service ends if its database is not there, and is started again.
    return shared.build_object("apps/v1", "Deployment", name, spec)


def _build_container(service: Service) -> Json:
    alive, ready = ({"httpGet": {"path": path, "port": "http"}} for path in ("/healthz", "/readyz"))
    return {
        "name": service.name,
        "image": f"sightline-{service.name}",
        "ports": [{"name": "http", "containerPort": service.port}],
        "env": _list_variables(service),
        **shared.build_probes(alive=alive, ready=ready),
        "resources": shared.build_resources("100m", "256Mi"),
        "securityContext": CONTAINER_SECURITY,
        "volumeMounts": [{"name": "tmp", "mountPath": "/tmp"}, SOCKET_MOUNT],  # noqa: S108 - the pod's own volume
    }


def _list_variables(service: Service) -> list[Json]:
    peers = (name for name in service.calls if name not in STORE_PORTS)
    values = {
        "SIGHTLINE_HOST": "0.0.0.0",
        "SIGHTLINE_PORT": str(service.port),
        "SIGHTLINE_DATA": "/tmp",  # noqa: S108 - the pod's own volume
        **{f"SIGHTLINE_{name.upper()}_URL": f"http://{name}:{find_port(name)}" for name in peers},
        **{
            f"SIGHTLINE_{file.upper().replace('-', '_')}_FILE": f"{SECRETS_FOLDER}/{file}"
            for file in list_files(service.name)
        },
        "SIGHTLINE_TELEMETRY": "ddtrace",
        # For the mode `otel`: an Agent that restarts has no totals to subtract from.
        "OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE": "delta",
        "SIGHTLINE_KPI_HOST": NAMESPACE,
        **SOCKET_VARIABLES,
    }
    labels = {f"DD_{tag.upper()}": f"tags.datadoghq.com/{tag}" for tag in ("env", "service", "version")}
    return [
        *({"name": name, "value": value} for name, value in values.items()),
        *(
            {"name": name, "valueFrom": {"fieldRef": {"fieldPath": f"metadata.labels['{label}']"}}}
            for name, label in labels.items()
        ),
    ]
