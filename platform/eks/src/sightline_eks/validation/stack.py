"""Finds what AWS would refuse in the stack of a spec, without starting the CDK."""

import re
from collections import Counter
from collections.abc import Iterator

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.rules import rule
from sightline_core.suggestions import suggestion
from sightline_core.yaml_document import Path
from sightline_eks.component_registry import components_of
from sightline_eks.infrastructure.instance_types import find_ami_type, find_architecture, find_obstacle
from sightline_eks.infrastructure.names import format_arn, name_resource
from sightline_eks.infrastructure.needs import list_endpoints
from sightline_eks.infrastructure.ports import list_rules
from sightline_eks.infrastructure.regions import ODD_ZONES, WITHOUT_BUDGETS, read_instance_offerings
from sightline_eks.model.fleet import Environment, Fleet
from sightline_eks.model.remote_hosts import find_host, is_in_zone
from sightline_eks.model.spec import NodeGroup
from sightline_eks.model.subnets import RESERVED_ADDRESSES
from sightline_eks.model.validation import Problem, apply_rules
from sightline_eks.model.versions import MAX_SKEW
from sightline_eks.validation import name_collisions

# Limits of AWS
_MAX_TYPES = 20  # instance types of a node group
_MAX_DISK_GIB = 65536
_MAX_RECIPIENTS = 10  # of a budget's alert
_MAX_RULES = 60  # of a security group in each direction, by default


def validate(fleet: Fleet) -> Iterator[Diagnostic]:
    """Yield the findings of all environments."""
    for env in fleet.environments:
        yield from apply_rules((check_node_groups, check_needs, check_stack, check_offers), env.document, env)


@rule(
    "EKS040",
    "node group that cannot start",
    "An instance type is unknown or too old, the types of a group need different images, or the group's version does "
    "not fit the cluster's. EKS would only say so after the cluster was created.",
    fix="Follow the help of the finding. For a type that is newer than cfn-lint's list, update cfn-lint.",
)
def check_node_groups(env: Environment) -> Iterator[Problem]:
    """Report instance types, volumes and versions."""
    cluster = env.spec.cluster.version
    for index, group in enumerate(env.spec.node_groups):
        at = ("node_groups", index)
        yield from _check_types(group, (*at, "instance_types"))
        if group.disk_gib > _MAX_DISK_GIB:
            yield (*at, "disk_gib"), "the volume is too large", f"use up to {_MAX_DISK_GIB} GiB"
        if group.version and not 0 <= _find_minor(cluster) - _find_minor(group.version) <= MAX_SKEW:
            fix = f"use {cluster}, or one of the {MAX_SKEW} versions before it"
            yield (*at, "version"), f"nodes of {group.version} cannot join a cluster of {cluster}", fix


@rule(
    "EKS041",
    "AWS resources that cannot be created",
    "A key, bucket, role or service account of `addons.needs` belongs to another component, or AWS would refuse its "
    "name, its description or the region of its replicas.",
    fix="Change the file that the finding points to. The names of buckets must differ in all environments.",
)
def check_needs(env: Environment) -> Iterator[Problem]:
    """Report the needs of the components and of the spec."""
    return iter(list(name_collisions.check_needs(env)) or _check_namespaces(env))


def _check_namespaces(env: Environment) -> Iterator[Problem]:
    known = {"kube-system", *(part.namespace.name for part in components_of(env) if part.namespace)}
    for index, needs in enumerate(env.needs):
        for name in sorted({role.namespace for role in needs.roles} - known):
            fix = suggestion(name, sorted(known), "add it to `applications`")
            yield (
                ("addons", "needs", index),
                f"a role of `{needs.component}` is for the unknown namespace `{name}`",
                fix,
            )


@rule(
    "EKS042",
    "stack that cannot work",
    "The region or its zones do not exist, the private zone hides names that the cluster needs, no role of the account "
    "may manage the keys, or the stack exceeds a limit of AWS.",
    fix="Follow the help of the finding.",
)
def check_stack(env: Environment) -> Iterator[Problem]:
    """Report the region, the DNS zones, the keys' administrators, the endpoints and the budget."""
    spec = env.spec
    yield from _check_region(env)
    yield from _check_domains(env)
    if not any(arn.startswith(format_arn(env, "iam", "role/")) for arn in spec.access.key_administrators):
        fix = "add the role that deploys the stack: KMS refuses a policy that locks it out"
        yield ("access", "key_administrators"), f"no administrator is in the account {spec.account}", fix
    services, room = list_endpoints(env), env.addresses.endpoints[0].num_addresses - RESERVED_ADDRESSES
    room -= len({route.transit_gateway for route in spec.network.routes})
    if services and len(services) > room:
        yield ("network", "endpoints"), f"{len(services)} endpoints, but room for {room}", "use a larger network"
    if len(set(map(name_resource, services))) < len(services):
        yield ("network", "endpoints"), "two services differ only in . and -", "remove the misspelt one"
    if len(set(spec.budget.notify)) > _MAX_RECIPIENTS:
        yield ("budget", "notify"), f"a budget has at most {_MAX_RECIPIENTS} recipients", "use a mailing list"
    if any("{" in address for address in spec.budget.notify):
        yield ("budget", "notify"), "an address has a `{`", "write a plain email address"


@rule(
    "EKS043",
    "beyond what the region offers",
    "The region lacks an instance type or budgets in CloudFormation, or a security group exceeds the default quota.",
    fix="Follow the help of the finding before you deploy.",
    severity=Severity.WARNING,
)
def check_offers(env: Environment) -> Iterator[Problem]:
    """Report what depends on quotas, or on lists that AWS keeps extending."""
    region, offers = env.spec.region, read_instance_offerings()
    for index, group in enumerate(env.spec.node_groups):
        for number, name in enumerate(group.instance_types):
            if region in offers and name not in offers[region] and any(name in offer for offer in offers.values()):
                fix = "choose another type, or confirm it: aws ec2 describe-instance-type-offerings"
                yield ("node_groups", index, "instance_types", number), f"{region} does not offer {name}", fix
    if region in WITHOUT_BUDGETS:
        fix = "the stack has none: create it with `aws budgets create-budget`"
        yield ("budget", "monthly_usd"), f"CloudFormation cannot create a budget in {region}", fix
    for (name, direction), count in Counter((entry.group, entry.direction) for entry in list_rules(env)).items():
        if count > _MAX_RULES:
            fix = f"raise the quota of rules per security group, which is {_MAX_RULES} by default"
            yield ("name",), f"the security group `{name}` has {count} {direction} rules", fix


def _check_types(group: NodeGroup, at: Path) -> Iterator[Problem]:
    types, known = group.instance_types, frozenset[str]().union(*read_instance_offerings().values())
    if len(types) > _MAX_TYPES:
        yield at, f"a group has at most {_MAX_TYPES} instance types", "remove some"
    first = types[0]
    for index, name in enumerate(types):
        # First, because cfn-lint drops old types from its list.
        if obstacle := find_obstacle(name):
            yield (*at, index), f"{name} {obstacle}", "use a newer type, such as m7i.large"
        elif (known and name not in known) or not re.fullmatch(r"[a-z0-9-]+\.[a-z0-9-]+", name):
            yield (*at, index), f"unknown instance type `{name}`", suggestion(name, sorted(known), "write m7i.large")
        elif name in types[:index]:
            yield (*at, index), f"duplicate instance type {name}", "remove one"
        elif find_architecture(name) != find_architecture(first):
            message = f"{name} is {find_architecture(name)}, but {first} is {find_architecture(first)}"
            yield (*at, index), message, "use one group for each architecture"
        elif find_ami_type(name) != find_ami_type(first):
            yield (*at, index), f"{name} needs other drivers than {first}", "use one group for each kind of accelerator"


def _check_region(env: Environment) -> Iterator[Problem]:
    region, known = env.spec.region, read_instance_offerings()
    usual = [region + letter for letter in ODD_ZONES.get(region, "abc")]
    if known and region not in known:
        yield ("region",), f"unknown region `{region}`", suggestion(region, known, "if it is new, update cfn-lint")
    elif len(usual) < len(env.spec.zones):
        yield ("region",), f"an account has only {len(usual)} zones in {region}", "use a region with three"
    elif region in ODD_ZONES and not (env.spec.network.zones or env.spec.network.vpc_id):
        yield ("region",), f"{region} lacks one of the zones a, b and c", f"set `network.zones` to [{', '.join(usual)}]"


def _check_domains(env: Environment) -> Iterator[Problem]:
    shared, zone = env.fleet.shared, env.spec.network.dns_zone
    needed = [zone] if zone else []
    if env.spec.is_hub:
        needed += [find_host(shared.repository), find_host(shared.registry), f"api.{shared.datadog_site}"]
    for name in needed:
        if is_in_zone(name, env.fleet.internal_domain):
            at = ("network", "dns_zone") if name == zone else ("hub", "internal_domain")
            fix = "set `hub.internal_domain` to a domain that nothing else uses"
            yield at, f"the private zone {env.fleet.internal_domain} hides {name}", fix
    for other in name_collisions.list_earlier(env):
        exists = env.spec.network.dns_zone_id or other.spec.network.dns_zone_id
        if zone and zone == other.spec.network.dns_zone and not (exists and env.spec.account == other.spec.account):
            fix = "a zone is delegated to one account: use a subdomain for each"
            yield ("network", "dns_zone"), f"`{other.name}` has the zone {zone}, too", fix


def _find_minor(version: str) -> int:
    """Return 36 for 1.36. The versions are those of the table, whose keys a user can choose."""
    return int("0" + "".join(filter(str.isdecimal, version.partition(".")[2])))
