"""The control plane, and who may call it."""

from typing import TYPE_CHECKING

from aws_cdk import aws_eks_v2 as eks

from sightline_aws import iam
from sightline_aws.names import identifier
from sightline_eks.access.entries import POLICY_ARN, list_entries
from sightline_eks.infrastructure.names import CLUSTER, format_arn
from sightline_eks.infrastructure.stack.base import Stack, as_arguments, name_role, wait_for
from sightline_eks.infrastructure.stack.keys import add_log_group, add_secrets_key
from sightline_eks.model import fixed_settings

if TYPE_CHECKING:
    from aws_cdk.aws_kms import CfnKey

    from sightline_eks.infrastructure.stack.network import Network


def add_cluster(stack: Stack, network: Network, group: str, logs_key: CfnKey) -> eks.CfnCluster:
    """Add the cluster, without any add-on, and its outputs."""
    env, kind = stack.source, eks.CfnCluster
    description = f"The control plane of {env.name}"
    policies = fixed_settings.MANAGED_POLICIES["eks.amazonaws.com"]
    role = stack.add_role(name_role("cluster"), description, iam.trust_service("eks"), managed=policies)
    key = kind.ProviderProperty(key_arn=add_secrets_key(stack, role.attr_arn).attr_arn)
    logs = [kind.LoggingTypeConfigProperty(type=name) for name in fixed_settings.CLUSTER_LOGS]
    cluster = kind(
        stack,
        CLUSTER,
        name=env.name,
        version=env.spec.cluster.version,
        role_arn=role.attr_arn,
        resources_vpc_config=kind.ResourcesVpcConfigProperty(
            subnet_ids=network.subnets["control_plane"],
            security_group_ids=[group],
            **as_arguments(fixed_settings.CLUSTER_ENDPOINT),
        ),
        kubernetes_network_config=kind.KubernetesNetworkConfigProperty(
            ip_family="ipv4", service_ipv4_cidr=str(env.spec.network.service_cidr)
        ),
        access_config=kind.AccessConfigProperty(**as_arguments(fixed_settings.CLUSTER_ACCESS)),
        bootstrap_self_managed_addons=False,
        encryption_config=[kind.EncryptionConfigProperty(provider=key, resources=["secrets"])],
        logging=kind.LoggingProperty(cluster_logging=kind.ClusterLoggingProperty(enabled_types=logs)),
        deletion_protection=True,
        upgrade_policy=kind.UpgradePolicyProperty(support_type=fixed_settings.SUPPORT_TYPE),
        zonal_shift_config=kind.ZonalShiftConfigProperty(enabled=True),
    )
    # Otherwise EKS creates the group, without a key and a retention.
    path = f"/aws/eks/{env.name}/cluster"
    wait_for(cluster, [add_log_group(stack, "ClusterLogGroup", path, env.spec.cluster.log_days, logs_key)])
    stack.add_output("ClusterEndpoint", cluster.attr_endpoint, "The private endpoint of the API server")
    stack.add_output("OidcIssuer", cluster.attr_open_id_connect_issuer_url, "The issuer of service accounts' tokens")
    stack.add_output("CertificateAuthorityData", cluster.attr_certificate_authority_data, "The cluster's CA in base64")
    return cluster


def add_access_entries(stack: Stack, cluster: eks.CfnCluster) -> None:
    """Add an entry for each IAM role of the grants."""
    kind = eks.CfnAccessEntry
    everywhere = kind.AccessScopeProperty(type="cluster")
    for entry in list_entries(stack.source):
        policies = [
            kind.AccessPolicyProperty(policy_arn=POLICY_ARN + p, access_scope=everywhere) for p in entry.policies
        ]
        kind(
            stack,
            identifier(entry.principal.removeprefix(format_arn(stack.source, "iam", "role/"))) + "AccessEntry",
            cluster_name=cluster.ref,
            principal_arn=entry.principal,
            type="STANDARD",
            kubernetes_groups=list(entry.groups) or None,
            access_policies=policies or None,
        )
