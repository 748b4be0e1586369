"""The AWS Load Balancer Controller, which makes ALBs of Ingresses and NLBs of Services.

The stack owns the rules of the nodes' security group. The controller tries to change them for each load balancer whose
group it creates itself, and its role denies that. So an Ingress or a Service names a group of the stack in the
annotation `security-groups`.

https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/deploy/security_groups/

The role may change the load balancers and security groups that have the cluster's tag.
https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/deploy/installation/#configure-iam
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.components import _addon
from sightline_eks.components._addon import allow, allow_in_region, list_arns
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Flow, Json, Namespace, PodRole, Release, Webhook
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_kube.builders import STANDALONE_CONTAINER_SECURITY

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, ImageRef

NAME = "aws-load-balancer-controller"
PODS = _addon.select_pods(NAME)
WEBHOOK_PORT = 9443
_KINDS = (
    _addon.CRD,
    _addon.CLUSTER_ROLE,
    _addon.CLUSTER_ROLE_BINDING,
    _addon.MUTATING_WEBHOOK,
    _addon.VALIDATING_WEBHOOK,
    "elbv2.k8s.aws/IngressClassParams",
    "networking.k8s.io/IngressClass",
)

_ELB = "elasticloadbalancing"
_REQUEST_TAG, _RESOURCE_TAG = "aws:RequestTag/elbv2.k8s.aws/cluster", "aws:ResourceTag/elbv2.k8s.aws/cluster"
_READ_EC2 = """
    DescribeAccountAttributes DescribeAddresses DescribeAvailabilityZones DescribeInstances DescribeInternetGateways
    DescribeNetworkInterfaces DescribeRouteTables DescribeSecurityGroups DescribeSubnets DescribeTags
    DescribeVpcPeeringConnections DescribeVpcs
"""
_READ_ELB = """
    DescribeCapacityReservation DescribeListenerAttributes DescribeListenerCertificates DescribeListeners
    DescribeLoadBalancerAttributes DescribeLoadBalancers DescribeRules DescribeSSLPolicies DescribeTags
    DescribeTargetGroupAttributes DescribeTargetGroups DescribeTargetHealth DescribeTrustStores
"""
_CHANGE = """
    CreateListener DeleteLoadBalancer DeleteTargetGroup DeregisterTargets ModifyCapacityReservation
    ModifyLoadBalancerAttributes ModifyTargetGroup ModifyTargetGroupAttributes RegisterTargets SetIpAddressType
    SetSecurityGroups SetSubnets
"""
_CHANGE_LISTENERS = """
    AddListenerCertificates AddTags CreateRule DeleteListener DeleteRule ModifyListener ModifyListenerAttributes
    ModifyRule RemoveListenerCertificates RemoveTags SetRulePriorities
"""


def build(env: Environment) -> Iterator[Component]:
    """Yield the controller with its IngressClass."""
    image, peers = env.fleet.image(NAME), Peers(env)
    yield Component(
        NAME,
        Namespace(NAME),
        Release(NAME, _build_values(env, image)),
        manifests={"public-class.yaml": _build_public_class(env)} if env.spec.network.subnets.public else {},
        images=(image,),
        flows=(
            _addon.reach_api_server(env, PODS, "The controller watches Ingresses, Services and their endpoints."),
            Flow(PODS, peers.endpoints, (HTTPS,), "The controller finds subnets and security groups in EC2."),
            Flow(PODS, peers.internet, (HTTPS,), "The controller calls Elastic Load Balancing and ACM."),
        ),
        webhooks=(Webhook(NAME, PODS, WEBHOOK_PORT),),
        pod_roles=(PodRole(NAME, NAME, NAME, tuple(_list_statements(env))),),
        kinds=_KINDS,
    )


def _build_values(env: Environment, image: ImageRef) -> Json:
    return {
        "image": image.helm_values,
        "replicaCount": 2,
        "podDisruptionBudget": {"maxUnavailable": 1},
        **ON_SYSTEM_NODES,
        "topologySpreadConstraints": _addon.spread(PODS),
        "resources": _addon.reserve(cpu="50m", memory="128Mi", memory_limit="512Mi"),
        "securityContext": STANDALONE_CONTAINER_SECURITY,
        "serviceAccount": {"name": NAME},
        "clusterName": env.name,
        "region": env.spec.region,
        **_select_network(env),
        "defaultTags": env.tags,
        "defaultTargetType": "ip",
        "defaultLoadBalancerScheme": "internal",
        "defaultSSLPolicy": "ELBSecurityPolicy-TLS13-1-2-2021-06",
        "ingressClass": env.spec.network.ingress_class(public=False),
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


def _select_network(env: Environment) -> Json:
    """Return the values by which the controller finds the VPC: tags in a new one, IDs in an existing one."""
    network = env.spec.network
    if not network.vpc_id:
        return {"vpcTags": {"Name": env.prefix}}
    internal = {"scheme": "internal", "subnets": {"ids": network.subnets.list_ids("load_balancers")}}
    return {"vpcId": network.vpc_id, "ingressClassParams": {"spec": internal}}


def _build_public_class(env: Environment) -> tuple[Json, ...]:
    """Return the class for the public subnets of an existing VPC. Its Ingresses still have to ask for the scheme."""
    network = env.spec.network
    name = network.ingress_class(public=True)
    parameters = {
        "apiVersion": "elbv2.k8s.aws/v1beta1",
        "kind": "IngressClassParams",
        "metadata": {"name": name},
        "spec": {"subnets": {"ids": network.subnets.list_ids("public")}},
    }
    reference = {"apiGroup": "elbv2.k8s.aws", "kind": "IngressClassParams", "name": name}
    ingress_class = {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "IngressClass",
        "metadata": {"name": name},
        "spec": {"controller": "ingress.k8s.aws/alb", "parameters": reference},
    }
    return parameters, ingress_class


def _list_statements(env: Environment) -> Iterator[Json]:
    """Yield the statements."""
    service = f"{_ELB}.amazonaws.com"
    role = f"arn:aws:iam::{env.spec.account}:role/aws-service-role/{service}/AWSServiceRoleForElasticLoadBalancing"
    yield allow("CreateElbRole", "iam", "CreateServiceLinkedRole", role, StringEquals={"iam:AWSServiceName": service})
    yield allow_in_region(env, "ReadEc2", "ec2", _READ_EC2)
    yield allow_in_region(env, "ReadLoadBalancers", _ELB, _READ_ELB)
    yield allow_in_region(env, "ListCertificates", "acm", "ListCertificates")
    yield allow("ReadCertificates", "acm", "DescribeCertificate", list_arns(env, "acm", "certificate/*"))
    yield from _allow_load_balancers(env)
    yield from _allow_security_groups(env)


def _allow_load_balancers(env: Environment) -> Iterator[Json]:
    as_own, own = {_REQUEST_TAG: env.name}, {_RESOURCE_TAG: env.name}
    tagged = list_arns(env, _ELB, "loadbalancer/app/*/*", "loadbalancer/net/*/*", "targetgroup/*/*")
    creating = as_own | {f"{_ELB}:CreateAction": ["CreateLoadBalancer", "CreateTargetGroup"]}
    yield allow("CreateWithTag", _ELB, "CreateLoadBalancer CreateTargetGroup", tagged, StringEquals=as_own)
    yield allow("TagAtCreation", _ELB, "AddTags", tagged, StringEquals=creating)
    yield allow("TagOwn", _ELB, "AddTags RemoveTags", tagged, StringEquals=own, Null={_REQUEST_TAG: "true"})
    yield allow("ChangeOwn", _ELB, _CHANGE, tagged, StringEquals=own)
    # As in the makers' policy, these have no condition: tags on listeners and rules depend on a feature gate.
    listeners = list_arns(env, _ELB, "listener/*", "listener-rule/*")
    yield allow("ChangeListeners", _ELB, _CHANGE_LISTENERS, listeners)


def _allow_security_groups(env: Environment) -> Iterator[Json]:
    as_own, own = {_REQUEST_TAG: env.name}, {_RESOURCE_TAG: env.name}
    groups, use_vpc = list_arns(env, "ec2", "security-group/*"), "CreateSecurityGroup GetSecurityGroupsForVpc"
    if vpc_id := env.spec.network.vpc_id:
        yield allow("UseVpc", "ec2", use_vpc, list_arns(env, "ec2", f"vpc/{vpc_id}"))
    else:
        in_vpc = {"aws:ResourceTag/Name": env.prefix}
        yield allow("UseVpc", "ec2", use_vpc, list_arns(env, "ec2", "vpc/*"), StringEquals=in_vpc)
    yield allow("CreateGroupWithTag", "ec2", "CreateSecurityGroup", groups, StringEquals=as_own)
    creating = as_own | {"ec2:CreateAction": "CreateSecurityGroup"}
    yield allow("TagGroupAtCreation", "ec2", "CreateTags", groups, StringEquals=creating)
    yield allow("TagOwnGroups", "ec2", "CreateTags DeleteTags", groups, StringEquals=own, Null={_REQUEST_TAG: "true"})
    change = "AuthorizeSecurityGroupIngress DeleteSecurityGroup RevokeSecurityGroupIngress"
    yield allow("ChangeOwnGroups", "ec2", change, groups, StringEquals=own)
