"""The AWS Load Balancer Controller, which makes ALBs of Ingresses and NLBs of Services.

The stack owns the rules of the nodes' security group. The controller tries to change them for each load balancer whose
group it creates itself, and its role denies that. So an Ingress or a Service names a group of the stack in the
annotation `security-groups`.

https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/deploy/security_groups/
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.components.load_balancer_controller.permissions import list_statements
from sightline_eks.model import fixed_settings
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Flow, Namespace, PodRole, Release, Webhook
from sightline_eks.model.peers import HTTPS, Peers
from sightline_kube.builders import STANDALONE_CONTAINER_SECURITY

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment, ImageRef

NAME = "aws-load-balancer-controller"
PODS = _addon.select_pods(NAME)
WEBHOOK_PORT = 9443
_KINDS = (
    _addon.CRD,
    _addon.CLUSTER_ROLE,
    _addon.CLUSTER_ROLE_BINDING,
    "admissionregistration.k8s.io/MutatingWebhookConfiguration",
    "admissionregistration.k8s.io/ValidatingWebhookConfiguration",
    "elbv2.k8s.aws/IngressClassParams",
    "networking.k8s.io/IngressClass",
)


def build(env: Environment) -> Iterator[Component]:
    """Yield the controller with its IngressClass."""
    image, peers = env.fleet.image(NAME), Peers(env)
    yield Component(
        NAME,
        Namespace(NAME),
        Release(NAME, _build_values(env, image)),
        images=(image,),
        flows=(
            _addon.reach_api_server(env, PODS, "The controller watches Ingresses, Services and their endpoints."),
            Flow(PODS, peers.endpoints, (HTTPS,), "The controller finds subnets and security groups in EC2."),
            Flow(PODS, peers.internet, (HTTPS,), "The controller calls Elastic Load Balancing and ACM."),
        ),
        webhooks=(Webhook(NAME, PODS, WEBHOOK_PORT),),
        pod_roles=(PodRole(NAME, NAME, NAME, tuple(list_statements(env))),),
        kinds=_KINDS,
    )


def _build_values(env: Environment, image: ImageRef) -> Json:
    return {
        "image": {"repository": image.repository, "tag": image.pinned_tag},
        "replicaCount": 2,
        "podDisruptionBudget": {"maxUnavailable": 1},
        **ON_SYSTEM_NODES,
        "topologySpreadConstraints": _addon.spread(PODS),
        "resources": _addon.reserve(cpu="50m", memory="128Mi", memory_limit="512Mi"),
        "securityContext": STANDALONE_CONTAINER_SECURITY,
        "serviceAccount": {"name": NAME},
        "clusterName": env.name,
        "region": env.spec.region,
        "vpcTags": {"Name": env.prefix},
        "defaultTags": {"env": env.name, "team": env.fleet.shared.team},
        "defaultTargetType": "ip",
        "defaultLoadBalancerScheme": "internal",
        "defaultSSLPolicy": "ELBSecurityPolicy-TLS13-1-2-2021-06",
        "ingressClass": fixed_settings.INGRESS_CLASS,
        "ingressClassConfig": {"default": True},
        # With these annotations, an Ingress could add its rules to the load balancer of another namespace.
        "disableIngressClassAnnotation": True,
        "disableIngressGroupNameAnnotation": True,
        "enableBackendSecurityGroup": False,
        # So the controller leaves alone a web ACL or a protection that was attached in AWS.
        "enableShield": False,
        "enableWaf": False,
        "enableWafv2": False,
        "controllerConfig": {"featureGates": {"ALBGatewayAPI": False, "NLBGatewayAPI": False}},
        "webhookBindPort": WEBHOOK_PORT,
        # The chart would generate another certificate at each render.
        "enableCertManager": True,
        # While the controller is down, it would refuse every new Service. Services set `loadBalancerClass` instead.
        "enableServiceMutatorWebhook": False,
    }
