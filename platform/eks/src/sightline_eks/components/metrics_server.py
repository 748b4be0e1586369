"""Metrics Server, which serves the use of CPU and memory to autoscalers and `kubectl top`.

https://github.com/kubernetes-sigs/metrics-server/tree/master/charts/metrics-server
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Flow, Namespace, Release, Webhook
from sightline_eks.model.flow_peers import KUBELET, Peers

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

NAME = "metrics-server"
PODS = _addon.select_pods(NAME)
PORT = KUBELET
"""The control plane reaches this port of the nodes' security group anyway."""


def build(env: Environment) -> Iterator[Component]:
    """Yield Metrics Server."""
    image = env.fleet.image(NAME)
    values = {
        "image": image.helm_values,
        # While an aggregated API is down, no namespace can be deleted.
        "replicas": 2,
        "podDisruptionBudget": {"enabled": True, "maxUnavailable": 1},
        **ON_SYSTEM_NODES,
        "topologySpreadConstraints": _addon.spread(PODS),
        "resources": _addon.reserve(cpu="50m", memory="128Mi", memory_limit="512Mi"),
        "containerPort": PORT,
        # By default, the API server does not verify the certificate.
        "tls": {"type": "cert-manager"},
        "apiService": {"insecureSkipTLSVerify": False},
    }
    yield Component(
        NAME,
        Namespace(NAME),
        Release(NAME, values),
        images=(image,),
        flows=(
            _addon.reach_api_server(env, PODS, "Metrics Server lists nodes and pods, and authorises its callers."),
            Flow(PODS, Peers(env).nodes, (KUBELET,), "Metrics Server reads the kubelets' metrics."),
        ),
        webhooks=(Webhook(NAME, PODS, PORT),),
        kinds=(_addon.CLUSTER_ROLE, _addon.CLUSTER_ROLE_BINDING, "apiregistration.k8s.io/APIService"),
    )
