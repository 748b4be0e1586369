"""The values of Argo CD's chart."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.components.argocd.objects import READ, REDIS_PORT, build_rule
from sightline_eks.model.argocd import REDIS, REDIS_PROXY, REDIS_TLS
from sightline_eks.model.component import ON_SYSTEM_NODES

if TYPE_CHECKING:
    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment

SHOWN = (
    build_rule("", "configmaps events persistentvolumeclaims pods pods/log serviceaccounts services", READ),
    build_rule("apps", "daemonsets deployments replicasets statefulsets", READ),
    build_rule("autoscaling", "horizontalpodautoscalers", READ),
    build_rule("batch", "cronjobs jobs", READ),
    build_rule("networking.k8s.io", "ingresses networkpolicies", READ),
    build_rule("policy", "poddisruptionbudgets", READ),
)
"""The live objects that the web interface may show. It can change none, and reads no Secret."""


def build_values(env: Environment) -> Json:
    """Return the values for the hub or for a spoke."""
    image, hub = env.fleet.image("argocd"), env.spec.is_hub
    return {
        "global": {
            "domain": "localhost:8080",
            "image": {"repository": image.repository, "tag": image.pinned_tag},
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
        "controller": _connect_redis() | _size("250m", "768Mi", "2Gi"),
        "repoServer": {
            **_connect_redis(),
            **_size("50m", "192Mi", "1Gi"),
            "replicas": 2,
            "pdb": {"enabled": True, "maxUnavailable": 1},
            # It runs Helm and Kustomize on users' files, and needs no token.
            "automountServiceAccountToken": False,
        },
        # The chart cannot leave these two out.
        "server": {
            **_connect_redis(f"--redis={REDIS_PROXY}:{REDIS_PORT}"),
            **_size("50m", "128Mi", "512Mi"),
            "replicas": int(hub),
            "clusterRoleRules": {"enabled": True, "rules": list(SHOWN) if hub else []},
        },
        "applicationSet": {"replicas": int(hub), **_size("50m", "128Mi", "512Mi")},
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


def _size(cpu: str, memory: str, limit: str) -> Json:
    return {"resources": {"requests": {"cpu": cpu, "memory": memory}, "limits": {"memory": limit}}}
