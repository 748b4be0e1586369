"""The private zone with the hub's services, and the public zone of an environment with its certificates."""

from typing import TYPE_CHECKING

import aws_cdk as cdk
from aws_cdk import aws_certificatemanager as acm
from aws_cdk import aws_route53 as route53

from sightline_eks.infrastructure.names import name_resource
from sightline_eks.infrastructure.parameters import DELEGATED, NAME_SERVERS
from sightline_eks.infrastructure.stack.base import Stack, retain
from sightline_eks.model.frontends import list_new_certificates
from sightline_eks.model.subnets import HUB_PORTS

if TYPE_CHECKING:
    from sightline_eks.infrastructure.stack.network import Network


def add_zones(stack: Stack, network: Network) -> None:
    """Add the zones. Each VPC has its own private one, because the addresses are fixed: no account shares a zone."""
    env = stack.source
    if not env.fleet.external:
        _add_internal_zone(stack, network)
    if env.spec.network.dns_zone_id:
        _add_certificates(stack, env.spec.network.dns_zone_id)
    elif env.spec.network.dns_zone:
        public = route53.CfnHostedZone(stack, "DnsZone", name=env.spec.network.dns_zone)
        # A delegation to a deleted zone lets others take the name over.
        retain(public)
        servers = cdk.Fn.join(" ", public.attr_name_servers)
        stack.add_output(NAME_SERVERS, servers, "Delegate the zone to these servers in its parent zone")
        if certificates := _add_certificates(stack, public.ref):
            _wait_for_delegation(stack, certificates)


def _add_internal_zone(stack: Stack, network: Network) -> None:
    env, fleet = stack.source, stack.source.fleet
    vpc = route53.CfnHostedZone.VPCProperty(vpc_id=network.vpc, vpc_region=env.spec.region)
    private = route53.CfnHostedZone(stack, "InternalZone", name=fleet.internal_domain, vpcs=[vpc])
    for service in HUB_PORTS:
        route53.CfnRecordSet(
            stack,
            name_resource(service, "record"),
            hosted_zone_id=private.ref,
            name=fleet.host(service),
            type="A",
            ttl="60",
            resource_records=[str(cidr.network_address) for cidr in fleet.hub.addresses.addresses_of(service)],
        )


def _add_certificates(stack: Stack, zone: str) -> list[acm.CfnCertificate]:
    """Add one certificate for each host, so that a new host replaces none that is in use."""
    return [
        acm.CfnCertificate(
            stack,
            name_resource(name, "certificate"),
            domain_name=host,
            validation_method="DNS",
            domain_validation_options=[
                acm.CfnCertificate.DomainValidationOptionProperty(domain_name=host, hosted_zone_id=zone)
            ],
        )
        for name, host in list_new_certificates(stack.source.spec).items()
    ]


def _wait_for_delegation(stack: Stack, certificates: list[acm.CfnCertificate]) -> None:
    hosts = certificates[0].domain_name if len(certificates) == 1 else "each host"
    delegated = cdk.CfnParameter(
        stack,
        DELEGATED,
        description=f"true creates the certificate of {hosts}. The deployment waits until the zone is delegated.",
        allowed_values=["true", "false", ""],
        default="",
    )
    is_delegated = cdk.Fn.condition_equals(delegated.value_as_string, "true")
    condition = cdk.CfnCondition(stack, "IsDelegated", expression=is_delegated)
    for certificate in certificates:
        certificate.cfn_options.condition = condition
