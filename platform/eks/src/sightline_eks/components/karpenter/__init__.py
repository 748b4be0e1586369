"""Karpenter, which starts the nodes of applications.

https://karpenter.sh/docs/reference/settings/
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.components.karpenter.nodes import build_node_class, build_node_pool
from sightline_eks.components.karpenter.permissions import list_statements
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Flow, Namespace, PodRole, Release
from sightline_eks.model.peers import HTTPS, Peers

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment, ImageRef

NAME = "karpenter"
PODS = _addon.select_pods(NAME)


def build(env: Environment) -> Iterator[Component]:
    """Yield the controller with its node pool."""
    image, peers = env.fleet.image(NAME), Peers(env)
    yield Component(
        NAME,
        Namespace(NAME),
        Release(NAME, _build_values(env, image)),
        manifests={
            "nodes.yaml": (build_node_class(env), build_node_pool(env)),
            "flow-schema.yaml": (_build_flow_schema(),),
        },
        images=(image,),
        flows=(
            _addon.reach_api_server(env, PODS, "Karpenter watches pods and manages nodes."),
            Flow(PODS, peers.endpoints, (HTTPS,), "Karpenter starts instances, and reads the AMI's ID from SSM."),
            Flow(PODS, peers.internet, (HTTPS,), "Karpenter calls EKS, IAM, SQS, ARC and the price list."),
        ),
        pod_roles=(PodRole(NAME, NAME, NAME, tuple(list_statements(env))),),
        kinds=(_addon.CRD, _addon.CLUSTER_ROLE, _addon.CLUSTER_ROLE_BINDING),
    )


def _build_values(env: Environment, image: ImageRef) -> Json:
    return {
        "replicas": 2,
        **ON_SYSTEM_NODES,
        # The chart requires two zones, and would not replace a replica while one is lost.
        "topologySpreadConstraints": _addon.spread(PODS),
        "serviceAccount": {"name": NAME},
        "controller": {
            # An empty digest replaces the chart's own, which belongs to another tag after an update.
            "image": {"repository": image.repository, "tag": image.tag, "digest": image.digest},
            "env": [{"name": "AWS_REGION", "value": env.spec.region}],
            "resources": _addon.reserve(cpu="200m", memory="512Mi", memory_limit="1Gi"),
        },
        "settings": {
            "clusterName": env.name,
            "eksControlPlane": True,
            "interruptionQueue": env.interruption_queue,
            # Otherwise it would start nodes in a zone that traffic was shifted away from.
            "enableZonalShift": True,
        },
    }


def _build_flow_schema() -> Json:
    """Keep the leader's lease when the API server is overloaded. Kubernetes only does that for `kube-system`."""
    leases = {
        "apiGroups": ["coordination.k8s.io"],
        "resources": ["leases"],
        "namespaces": [NAME],
        "verbs": ["get", "create", "update"],
    }
    account = {"kind": "ServiceAccount", "serviceAccount": {"namespace": NAME, "name": NAME}}
    return {
        "apiVersion": "flowcontrol.apiserver.k8s.io/v1",
        "kind": "FlowSchema",
        "metadata": {"name": "karpenter-leader-election"},
        "spec": {
            "priorityLevelConfiguration": {"name": "leader-election"},
            "matchingPrecedence": 200,
            "distinguisherMethod": {"type": "ByUser"},
            "rules": [{"subjects": [account], "resourceRules": [leases]}],
        },
    }
