"""All checks of an account."""

from collections.abc import Callable, Iterable, Iterator
from functools import partial

from sightline_eks.model.spec import list_connection_owners
from sightline_eks.operations.live_checks import Check, Report, passed, run_checks, unknown
from sightline_eks.operations.preflight import audit_logs, offerings, quotas, resources, routes, security_groups, vpc
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.readiness.model import Reason

RUNBOOK = "docs/runbooks/eks/preflight-failed.md"
_LIMITS = "the right to deploy, service control policies, other quotas, and routes and firewalls beyond the VPC"


def check_account(account: Account) -> Report:
    """Return the report of an account."""
    identity = Check("identity", f"the credentials of account {account.env.spec.account}", resources.check_identity)
    return Report(run_checks(account, identity, _list_checks(account)), RUNBOOK, _LIMITS)


def _list_checks(account: Account) -> Iterator[Check[Account]]:
    spec = account.env.spec
    yield Check("roles", "the roles of `access`", resources.check_roles)
    if spec.access.permissions_boundary:
        yield Check("roles", "the permissions boundary, but not what it allows", resources.check_boundary)
    yield Check("stack", "the state of the stack", resources.check_stack)
    yield Check("stack", "the names of its new resources", resources.check_names)
    yield from quotas.list_checks(account.env)
    yield Check("zones", ", ".join(spec.zones), offerings.check_zones)
    yield Check("zones", "the instance types in each zone", offerings.check_instance_types)
    yield Check("add-ons", f"their versions for Kubernetes {spec.cluster.version}", offerings.check_addon_versions)
    yield Check("images", f"the nodes' AMIs for Kubernetes {spec.cluster.version}", offerings.check_amis)
    yield Check("tags", "Karpenter's tag on other resources", vpc.check_foreign_tags)
    yield from _list_network_checks(account)
    for owner in list_connection_owners(spec).values():
        for connection in owner.connections:
            if connection.security_group:
                subject = f"the security group of `{connection.name}` of {owner.name}"
                yield Check("connections", subject, partial(security_groups.check_connection, connection=connection))
    if spec.secops:
        yield Check(
            "secops", "the trail, but not access to it", partial(audit_logs.check_trail, wanted=spec.secops.trail)
        )
        yield Check("secops", "the subscriptions of the cluster's log", audit_logs.check_subscription)
    if spec.network.dns_zone_id:
        yield Check("hosts", f"the zone {spec.network.dns_zone}", resources.check_dns_zone)
    for site in (*spec.applications, spec.shop):
        if site and site.certificate and site.host:
            check = partial(resources.check_certificate, arn=site.certificate, host=site.host)
            yield Check("hosts", f"the certificate of {site.host}", check)


def _list_network_checks(account: Account) -> Iterator[Check[Account]]:
    network = account.env.spec.network
    yield _check_in_vpc("tags", "the tags of the subnets", vpc.check_tags)
    yield _check_in_vpc("vpc", "its networks and DNS attributes", vpc.check_vpc)
    yield _check_in_vpc("vpc", "its DNS servers", vpc.check_resolvers)
    yield _check_in_vpc("subnets", "their VPC, zones and networks", vpc.check_subnets)
    yield _check_in_vpc("subnets", "their network ACLs", vpc.check_acls)
    yield _check_in_vpc("addresses", "the room in each subnet", vpc.check_addresses)
    yield _check_in_vpc("routes", "the routes to the internet and to the spec's networks", routes.check_routes)
    if network.vpc_id:
        yield _check_in_vpc("connections", "the VPC's interface endpoints", security_groups.check_endpoints)
        return
    yield _check_in_vpc("routes", "the routes that the stack has created", routes.check_stack_routes)
    yield Check("routes", "the routes that the stack has yet to create", routes.check_planned_routes)
    if network.routes:
        yield Check("routes", "the transit gateways", routes.check_transit_gateways)


def _check_in_vpc(topic: str, subject: str, find_problems: Callable[[Account], Iterable[Reason]]) -> Check[Account]:
    """Return a check that waits for the stack to create the VPC, and does not pass while a subnet is missing."""

    def find_in_vpc(account: Account) -> Iterator[Reason]:
        if not account.find_vpc_id():
            yield passed("nothing to read, as the stack has yet to create the VPC")
            return
        yield from find_problems(account)
        wanted = {name for names in account.list_subnet_ids().values() for name in names}
        if topic != "vpc" and wanted - account.index_subnets().keys():
            yield unknown(f"{subject}: some subnets were not found")

    return Check(topic, subject, find_in_vpc)
