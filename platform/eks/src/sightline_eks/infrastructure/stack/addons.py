"""The EKS add-ons: what a cluster needs before Argo CD can run, and those of the spec; and the roles of own add-ons."""

import json

from aws_cdk import CfnResource
from aws_cdk import aws_eks_v2 as eks

from sightline_aws import iam
from sightline_eks.infrastructure.names import CNI_PODS, EBS_PODS, list_tags, name_resource
from sightline_eks.infrastructure.needs import describe_host, name_account
from sightline_eks.infrastructure.role_limits import list_denials
from sightline_eks.infrastructure.stack.base import Stack, name_role, wait_for
from sightline_eks.model import fixed_settings
from sightline_eks.model.addon_spec import AddonRole
from sightline_eks.model.component import ON_SYSTEM_NODES, Json, PodRole
from sightline_eks.model.spec import EnvironmentSpec
from sightline_kube.builders import ZONE, build_spread_constraint

_SPREAD = build_spread_constraint(ZONE, {"k8s-app": "kube-dns"})
_DNS = {"replicaCount": 3, "topologySpreadConstraints": [_SPREAD], **ON_SYSTEM_NODES}


def add_node_addons(stack: Stack, cluster: eks.CfnCluster) -> list[eks.CfnAddon]:
    """Add the DaemonSets that a node needs to become ready. They use the host's network and tolerate all taints."""
    proxy = _add_addon(stack, cluster, "kube-proxy")
    agent = _add_addon(stack, cluster, "eks-pod-identity-agent")
    cni = _add_addon(stack, cluster, "vpc-cni", _configure_cni(stack.source.spec))
    _give_role(stack, cni, CNI_PODS)
    wait_for(cni, [agent])
    return [proxy, agent, cni]


def _configure_cni(spec: EnvironmentSpec) -> Json:
    network = spec.network
    if network.prefix_delegation:
        variables = {"ENABLE_PREFIX_DELEGATION": "true", "WARM_PREFIX_TARGET": "1"}
    else:
        # By default, a node holds all addresses of a spare interface.
        variables = {"ENABLE_PREFIX_DELEGATION": "false", "WARM_IP_TARGET": "2"}
    if network.vpc_id:
        # Otherwise pods also get addresses in subnets that were tagged `kubernetes.io/role/cni` for another cluster.
        variables["ENABLE_SUBNET_DISCOVERY"] = "false"
    if spec.tags:
        # https://github.com/aws/amazon-vpc-cni-k8s#additional_eni_tags-v160
        variables["ADDITIONAL_ENI_TAGS"] = json.dumps(dict(spec.tags), sort_keys=True)
    # In the standard mode, because kube-system has no policies: the strict one would cut CoreDNS off.
    return {"enableNetworkPolicy": "true", "env": variables}


def add_cluster_addons(stack: Stack, cluster: eks.CfnCluster, *, after: CfnResource) -> None:
    """Add CoreDNS and the EBS CSI driver, whose Deployments run on the system nodes, then what the spec declares."""
    dns = _add_addon(stack, cluster, "coredns", _DNS)
    wait_for(dns, [after])
    controller = {**ON_SYSTEM_NODES, "extraVolumeTags": list_tags(stack.source)}
    volumes = _add_addon(stack, cluster, "aws-ebs-csi-driver", {"controller": controller})
    _give_role(stack, volumes, EBS_PODS)
    # Its controller is only healthy when it resolves the name of EC2.
    wait_for(volumes, [dns])
    for declared in stack.source.spec.addons.eks:
        addon = _add_addon(stack, cluster, declared.name, dict(declared.configuration))
        wait_for(addon, [dns])
        addon.pod_identity_associations = [
            eks.CfnAddon.PodIdentityAssociationProperty(
                role_arn=_add_declared_role(stack, declared.home, role), service_account=role.service_account
            )
            for role in declared.roles
        ] or None
    for own in stack.source.spec.addons.own:
        for role in own.roles:
            eks.CfnPodIdentityAssociation(
                stack,
                name_resource("addon", own.home, role.service_account, "association"),
                cluster_name=cluster.ref,
                namespace=own.home,
                service_account=role.service_account,
                role_arn=_add_declared_role(stack, own.home, role),
            )


def _add_declared_role(stack: Stack, namespace: str, declared: AddonRole) -> str:
    """Add the role of an add-on's service account, and return its ARN."""
    pods = PodRole(
        name_resource("addon", namespace, declared.service_account, "role"), namespace, declared.service_account
    )
    trust = iam.trust_policy(pods, stack.source.spec.account, describe_host(stack.source).cluster_arn)
    role = stack.add_role(pods.name, f"Pods of {name_account(pods)}", trust)
    role.managed_policy_arns = sorted(set(declared.policies))
    return role.attr_arn


def _add_addon(stack: Stack, cluster: eks.CfnCluster, name: str, values: Json | None = None) -> eks.CfnAddon:
    env = stack.source
    # JSON's escapes keep the CDK and CloudFormation from replacing `${Token[…]}` and `{{resolve:…}}` in users' text.
    text = json.dumps(values, sort_keys=True, default=str).replace("Token[", r"Token\u005b").replace("{{", r"{\u007b")
    return eks.CfnAddon(
        stack,
        name_resource(name, "addon"),
        cluster_name=cluster.ref,
        addon_name=name,
        addon_version=env.spec.addons.list_eks_versions(env.fleet.versions)[name].get(env.spec.cluster.version),
        configuration_values=text if values else None,
        resolve_conflicts="OVERWRITE",
    )


def _give_role(stack: Stack, addon: eks.CfnAddon, pods: PodRole) -> None:
    trust = iam.trust_policy(pods, stack.source.spec.account, describe_host(stack.source).cluster_arn)
    policies = fixed_settings.MANAGED_POLICIES[name_account(pods)]
    description, denials = f"Pods of {name_account(pods)}", list_denials(stack.source, pods)
    role = stack.add_role(name_role(pods.name), description, trust, managed=policies, statements=denials)
    addon.pod_identity_associations = [
        eks.CfnAddon.PodIdentityAssociationProperty(role_arn=role.attr_arn, service_account=pods.service_account)
    ]
