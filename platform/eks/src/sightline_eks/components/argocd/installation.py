"""The component `argocd`: the chart and its values, Redis with TLS, and the limits of what Argo CD may do."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.components.argocd.common import (
    READ,
    REDIS_PORT,
    Workload,
    build_rule,
    build_server_certificate,
    build_service,
    build_workload,
    select,
)
from sightline_eks.model.argocd import ARGOCD, NAMESPACE, REDIS, REDIS_PROXY, REDIS_TLS, build_object
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Flow, Json, Namespace, Release
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_eks.model.own_sources import list_repositories
from sightline_eks.model.remote_hosts import list_ports

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

SERVER = select("argocd-server")
_CONTROLLER, _REPOSITORIES = select("argocd-application-controller"), select("argocd-repo-server")
_SETS = select("argocd-applicationset-controller")
_REPOSITORY_PORT = 8081

SHOWN = (
    build_rule("", "configmaps events persistentvolumeclaims pods pods/log serviceaccounts services", READ),
    build_rule("apps", "daemonsets deployments replicasets statefulsets", READ),
    build_rule("autoscaling", "horizontalpodautoscalers", READ),
    build_rule("batch", "cronjobs jobs", READ),
    build_rule("networking.k8s.io", "ingresses networkpolicies", READ),
    build_rule("policy", "poddisruptionbudgets", READ),
)
"""The live objects that the web interface may show. It can change none, and reads no Secret."""


def build_argocd(env: Environment) -> Component:
    """Return Argo CD for the hub or for a spoke."""
    return Component(
        ARGOCD,
        Namespace(NAMESPACE),
        Release("argo-cd", _build_values(env)),
        manifests={
            "default-project.yaml": (_build_default_project(),),
            "protection.yaml": tuple(_build_protection()),
            "redis.yaml": tuple(_build_redis(env)),
        },
        images=(env.fleet.image("argocd"), env.fleet.image("argocd-redis")),
        flows=tuple(_list_flows(env)),
        kinds=(_addon.CRD, _addon.CLUSTER_ROLE, _addon.CLUSTER_ROLE_BINDING),
    )


def _list_flows(env: Environment) -> Iterator[Flow]:
    peers = Peers(env)
    for pods in (_CONTROLLER, *((SERVER, _SETS) if env.spec.is_hub else ())):
        yield Flow(pods, peers.api_server, (HTTPS,), "Kubernetes API")
        yield Flow(pods, _REPOSITORIES, (_REPOSITORY_PORT,), "manifests")
    for pods in (_CONTROLLER, _REPOSITORIES):
        yield Flow(pods, select(REDIS), (REDIS_PORT,), "cache")
    charts = [chart.repository for chart in env.spec.addons.list_charts(env.fleet.versions).values()]
    ports = list_ports([*list_repositories(env), *charts])
    yield Flow(_REPOSITORIES, peers.internet, ports, "the Git repository and Helm charts")


def _build_redis(env: Environment) -> Iterator[Json]:
    options = {
        "port": "0",
        "tls-port": str(REDIS_PORT),
        "tls-cert-file": "/tls/redis/tls.crt",
        "tls-key-file": "/tls/redis/tls.key",
        "tls-auth-clients": "no",
        "requirepass": "$(REDIS_PASSWORD)",
        # It is a cache, which Argo CD fills again.
        "save": "",
        "appendonly": "no",
        "maxmemory": "256mb",
        "maxmemory-policy": "allkeys-lru",
    }
    command = ["redis-server", *(word for name, value in options.items() for word in (f"--{name}", value))]
    ping = 'REDISCLI_AUTH="$REDIS_PASSWORD" redis-cli --tls --cacert /tls/redis/ca.crt ping | grep -qx PONG'
    yield from build_workload(
        Workload(
            REDIS,
            env.fleet.image("argocd-redis"),
            command,
            ports={"redis": REDIS_PORT},
            ready={"exec": {"command": ["sh", "-c", ping]}},
            certificates={"redis": REDIS_TLS},
            memory="384Mi",
            uses_api=False,
        )
    )
    yield build_service(REDIS, REDIS, "redis", REDIS_PORT)
    if env.spec.is_hub:
        yield build_server_certificate(REDIS_TLS, REDIS)


def _build_default_project() -> Json:
    """Empty the project that Argo CD would create with all permissions."""
    lists = ("sourceRepos", "sourceNamespaces", "destinations", "clusterResourceWhitelist")
    spec = {"description": "Permits nothing.", **{name: [] for name in lists}}
    return build_object("argoproj.io/v1alpha1", "AppProject", "default", spec=spec)


def _build_protection() -> Iterator[Json]:
    """Forbid Argo CD to delete data. An annotation would not reach the objects of charts and of users' folders."""
    version, metadata = "admissionregistration.k8s.io/v1", {"name": "argocd-keeps-data"}
    kept = {
        "": ["namespaces", "persistentvolumeclaims", "persistentvolumes"],
        "apiextensions.k8s.io": ["customresourcedefinitions"],
    }
    rules = [
        {"apiGroups": [group], "apiVersions": ["v1"], "operations": ["DELETE"], "resources": resources}
        for group, resources in kept.items()
    ]
    validation = {
        "expression": f"!request.userInfo.username.startsWith('system:serviceaccount:{NAMESPACE}:')",
        "message": "Argo CD deletes no namespace, volume or CRD. Restore it in Git, or delete it as break-glass.",
    }
    policy = {"failurePolicy": "Fail", "matchConstraints": {"resourceRules": rules}, "validations": [validation]}
    binding = {"policyName": metadata["name"], "validationActions": ["Deny"]}
    yield {"apiVersion": version, "kind": "ValidatingAdmissionPolicy", "metadata": metadata, "spec": policy}
    yield {"apiVersion": version, "kind": "ValidatingAdmissionPolicyBinding", "metadata": metadata, "spec": binding}


def _build_values(env: Environment) -> Json:
    """Return the values for the hub or for a spoke."""
    image, hub = env.fleet.image("argocd"), env.spec.is_hub
    return {
        "global": {
            "domain": "localhost:8080",
            "image": image.helm_values,
            "logging": {"format": "json"},
            "networkPolicy": {"create": False},
            "priorityClassName": "system-cluster-critical",
            **ON_SYSTEM_NODES,
        },
        "crds": {"install": True, "keep": True},
        "configs": {
            "cm": {
                "admin.enabled": hub,
                "exec.enabled": False,
                "resource.compareoptions": "ignoreAggregatedRoles: true",
            },
            "params": {
                # The API server knows the defaults and the fields of its version, which Argo CD may not.
                "controller.diff.server.side": True,
                # A sync that waits forever would keep the next revision out.
                "controller.sync.timeout.seconds": 1800,
            },
            # Only the server fills this Secret, so `sightline eks bootstrap` writes it for a spoke.
            "secret": {"createSecret": hub},
        },
        "controller": _connect_redis() | _build_resources("250m", "768Mi", "2Gi"),
        "repoServer": {
            **_connect_redis(),
            **_build_resources("50m", "192Mi", "1Gi"),
            "replicas": 2,
            "pdb": {"enabled": True, "maxUnavailable": 1},
            # It runs Helm and Kustomize on users' files, and needs no token.
            "automountServiceAccountToken": False,
        },
        # The chart cannot leave these two out.
        "server": {
            **_connect_redis(f"--redis={REDIS_PROXY}:{REDIS_PORT}"),
            **_build_resources("50m", "128Mi", "512Mi"),
            "replicas": int(hub),
            "clusterRoleRules": {"enabled": True, "rules": list(SHOWN) if hub else []},
        },
        "applicationSet": {"replicas": int(hub), **_build_resources("50m", "128Mi", "512Mi")},
        "redis": {"enabled": False},
        "redisSecretInit": {"enabled": False},
        "externalRedis": {"host": REDIS, "port": REDIS_PORT, "existingSecret": REDIS},
        "dex": {"enabled": False},
        "notifications": {"enabled": False},
    }


def _connect_redis(*arguments: str) -> Json:
    authority = {"secretName": REDIS_TLS, "items": [{"key": "ca.crt", "path": "ca.crt"}]}
    return {
        "extraArgs": [*arguments, "--redis-use-tls", "--redis-ca-certificate=/tls/redis/ca.crt"],
        "volumes": [{"name": "redis-ca", "secret": authority}],
        "volumeMounts": [{"name": "redis-ca", "mountPath": "/tls/redis", "readOnly": True}],
    }


def _build_resources(cpu: str, memory: str, limit: str) -> Json:
    return {"resources": {"requests": {"cpu": cpu, "memory": memory}, "limits": {"memory": limit}}}
