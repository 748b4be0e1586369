"""The component `argocd-notifications`: the hub's controller that reports the syncs of all clusters.

The hub has the status of every Application, so no spoke needs a key. It is not the controller of Argo CD's chart, which
may read all Secrets of the cluster: this one reaches the internet.
"""

import json
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.components.argocd import sync_reports
from sightline_eks.components.argocd.common import READ, USER, bind_role, build_rule, select
from sightline_eks.components.datadog.pods import AGENTS
from sightline_eks.model.argocd import NAMESPACE, NOTIFICATIONS, build_object
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Flow, Json, Namespace
from sightline_eks.model.external_hub import OWNERS_FOLDER
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_kube import builders

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

PATCH = f"{OWNERS_FOLDER}/argocd/notifications.patch"
_PODS = select(NOTIFICATIONS)
_METRICS_PORT = 9001


def build_notifications(env: Environment) -> Iterator[Component]:
    """Yield the controller for the hub, or the settings for the owner of an Argo CD elsewhere."""
    if env.fleet.external:
        yield Component(NOTIFICATIONS, files={PATCH: sync_reports.format_patch(env.fleet)})
    if not env.spec.is_hub:
        return
    settings = sync_reports.build_settings(env.fleet) | {"subscriptions": sync_reports.format_subscription(env.fleet)}
    account = builders.build_service_account(NOTIFICATIONS, NAMESPACE, _PODS.labels)
    yield Component(
        NOTIFICATIONS,
        Namespace(NAMESPACE),
        manifests={
            "controller.yaml": (account, *_build_role(), _build_deployment(env)),
            "settings.yaml": (build_object("v1", "ConfigMap", NOTIFICATIONS, data=settings),),
        },
        images=(env.fleet.image("argocd"),),
        flows=(
            _addon.reach_api_server(env, _PODS, "the status of the Applications"),
            Flow(_PODS, Peers(env).internet, (HTTPS,), "Datadog's API"),
            Flow(AGENTS, _PODS, (_METRICS_PORT,), f"the check argocd of {NOTIFICATIONS}"),
        ),
    )


def _build_role() -> Iterator[Json]:
    rules = [
        # It notes what it has reported in an annotation.
        build_rule("argoproj.io", "applications", (*READ, "patch")),
        build_rule("argoproj.io", "appprojects", READ),
        build_rule("", "configmaps secrets", READ) | {"resourceNames": [NOTIFICATIONS]},
    ]
    return bind_role(NOTIFICATIONS, NAMESPACE, "Role", rules)


def _build_deployment(env: Environment) -> Json:
    options = {
        "config-map-name": NOTIFICATIONS,
        "secret-name": NOTIFICATIONS,
        "metrics-port": _METRICS_PORT,
        # At `info`, it logs each Application every minute.
        "loglevel": "warn",
    }
    is_listening = {"tcpSocket": {"port": _METRICS_PORT}}
    container = {
        "name": NOTIFICATIONS,
        "image": str(env.fleet.image("argocd")),
        "args": ["/usr/local/bin/argocd-notifications", *(f"--{name}={value}" for name, value in options.items())],
        "ports": [{"name": "metrics", "containerPort": _METRICS_PORT}],
        "readinessProbe": is_listening,
        "livenessProbe": is_listening | {"initialDelaySeconds": 30},
        "resources": _addon.reserve(cpu="10m", memory="64Mi", memory_limit="256Mi"),
        "securityContext": builders.CONTAINER_SECURITY,
    }
    pod = {
        "serviceAccountName": NOTIFICATIONS,
        "automountServiceAccountToken": True,
        "enableServiceLinks": False,
        **ON_SYSTEM_NODES,
        "securityContext": builders.build_pod_security(USER),
        "containers": [container],
    }
    instance = {
        "notifications_controller_endpoint": f"http://%%host%%:{_METRICS_PORT}/metrics",
        "tags": [f"kube_cluster_name:{env.name}"],
    }
    annotations = {f"ad.datadoghq.com/{NOTIFICATIONS}.checks": json.dumps({"argocd": {"instances": [instance]}})}
    spec = {
        "replicas": 1,
        # Two would report each sync twice.
        "strategy": {"type": "Recreate"},
        "selector": {"matchLabels": dict(_PODS.labels)},
        "template": {"metadata": {"labels": dict(_PODS.labels), "annotations": annotations}, "spec": pod},
    }
    return build_object("apps/v1", "Deployment", NOTIFICATIONS, dict(_PODS.labels), spec=spec)
