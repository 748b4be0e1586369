"""The effects of updating a stack."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from sightline_core.plan.changes import Action
from sightline_core.quantities import count_of
from sightline_core.typed_values import mapping, pick, pick_list, pick_text
from sightline_eks.infrastructure.names import CLUSTER
from sightline_eks.model.component import SYSTEM_NODES, Json
from sightline_eks.model.fleet import Environment
from sightline_eks.operations.changes.effects import facts
from sightline_eks.operations.changes.effects.model import Effect, Fact, Impact
from sightline_eks.operations.changes.template_diff import ObjectChange, compare_templates
from sightline_eks.operations.changes.version_steps import check_version_steps
from sightline_eks.operations.rendered_files import read_numbers, walk

_PERMANENT = {"AWS::EC2::VPC", "AWS::EKS::Cluster"}
_NODE_PROPERTIES = {"LaunchTemplate", "Version", "ReleaseVersion"}
"""The properties of a node group that EKS changes by replacing its nodes."""
_IDENTITY = "AWS::EKS::PodIdentityAssociation"
_ACCESS = {_IDENTITY, "AWS::EC2::SecurityGroupIngress", "AWS::EC2::SecurityGroupEgress"}
(_GROUP_LABEL,) = SYSTEM_NODES


def list_stack_effects(env: Environment, before: Json, after: Json, zones: Mapping[str, str]) -> list[Effect]:
    """Return the effects of going from one template to that of an environment.

    Args:
        env: the environment.
        before: the old template; empty for a new stack.
        after: the new template.
        zones: the zones of existing subnets by ID, as far as they are known.
    """
    changes = [change for change in compare_templates(before, after) if change.action.modifies]
    if fixed := [change.key for change in changes if change.action is Action.REPLACE and change.kind in _PERMANENT]:
        field = ("network", "service_cidr" if fixed == [CLUSTER] else "cidr")
        return [facts.CLUSTER_REPLACED.apply(field, names=" and ".join(fixed))]
    effects = []
    for finding in check_version_steps(env, before, after):
        impact = Impact.REFUSED if finding.is_error else Impact.NEEDS_ORDER
        effects.append(Effect(impact, finding.message, (finding.help,), facts.UPGRADED.source, finding=finding))
    if not before or not changes:
        return effects
    if refusals := list(_check_placement(before, after, zones)):
        effects += refusals
        # What else would change follows from the refused move.
        if refusals[0].impact is Impact.REFUSED:
            return effects
    for change in changes:
        effects += _check_resource(change, read_properties(before, change.key), read_properties(after, change.key))
    effects += _summarise(env, changes, before, after)
    return [*effects, facts.STACK_UPDATED.apply(count=count_of(len(changes), "resource"))]


def read_properties(template: Json, name: str) -> Mapping[str, Any]:
    """Return the properties of a resource; empty if the template lacks it."""
    return mapping(pick(template, "Resources", name, "Properties"))


def _check_placement(before: Json, after: Json, zones: Mapping[str, str]) -> Iterator[Effect]:
    """Compare the VPC and the zones of the control plane, unless its creation has failed."""
    if not read_properties(before, CLUSTER):
        return
    old_vpc, new_vpc = (read_properties(side, "ControlPlaneSecurityGroup").get("VpcId") for side in (before, after))
    if old_vpc != new_vpc:
        yield facts.CLUSTER_REPLACED.apply(("network", "vpc_id"), names="the cluster's VPC")
        return
    old, new = (_locate_control_plane(side, zones) for side in (before, after))
    if old == new:
        return
    old_zones, new_zones = set(old.values()), set(new.values())
    old_text, new_text = (", ".join(sorted(zone or name for name, zone in side.items())) for side in (old, new))
    if isinstance(new_vpc, dict):
        way = "Undo the change, or add a new environment."
        yield facts.ZONES_CHANGED.apply(("network", "zones"), old=old_text, new=new_text, way=way)
    elif "" in old_zones and old_zones - {""} <= new_zones and len(new_zones) <= len(old):
        yield facts.ZONES_UNKNOWN.apply(old=", ".join(old), new=new_text)
    elif old_zones != new_zones:
        way = f"Set `network.subnets.control_plane` to the old subnets, {', '.join(old)}. Nodes can use other zones."
        yield facts.ZONES_CHANGED.apply(("network", "subnets"), old=old_text, new=new_text, way=way)


def _locate_control_plane(template: Json, zones: Mapping[str, str]) -> dict[str, str]:
    """Return the zone of each subnet of the control plane; empty if it is unknown."""
    located = {}
    for subnet in pick_list(read_properties(template, CLUSTER), "ResourcesVpcConfig", "SubnetIds"):
        name = pick_text(subnet, "Ref") or str(subnet)
        located[name] = zones.get(name) or pick_text(read_properties(template, name), "AvailabilityZone")
    return located


def _check_resource(change: ObjectChange, old: Mapping[str, Any], new: Mapping[str, Any]) -> Iterator[Effect]:
    if change.fails:
        yield facts.UPDATE_FAILS.apply(name=change.name, reason=change.reason)
    elif change.kind == "AWS::EKS::Nodegroup" and old:
        yield from _check_group(change, old, new)
    elif change.action is Action.UPDATE:
        yield from _check_retention(change.key, old, new)
        old_roles, new_roles = _list_administrators(old), _list_administrators(new)
        if old_roles and new_roles and old_roles.isdisjoint(new_roles):
            yield facts.ADMINISTRATORS_REPLACED.apply(("access", "key_administrators"))
        if change.key == CLUSTER and read_numbers(new.get("Version")) > read_numbers(old.get("Version")):
            yield facts.UPGRADED.apply(minor=new["Version"])
            yield facts.KARPENTER_REPLACES.apply(cause="the new version")


def _check_group(change: ObjectChange, old: Mapping[str, Any], new: Mapping[str, Any]) -> Iterator[Effect]:
    group, field = pick_text(old, "Labels", _GROUP_LABEL) or change.key, ("node_groups",)
    changed = {entry.path.partition(".")[0].partition("[")[0] for entry in change.fields}
    # The names in brackets are CloudFormation's attributes, of which EKS learns nothing.
    others = sorted(name for name in changed - _NODE_PROPERTIES if not name.startswith("("))
    old_release, new_release = (pick_text(side, "ReleaseVersion") for side in (old, new))
    old_size, new_size = (read_numbers(pick(side, "ScalingConfig", "DesiredSize")) for side in (old, new))
    if change.action is Action.DELETE:
        yield facts.GROUP_DELETED.apply(group=group)
    elif change.action is Action.REPLACE:
        yield facts.GROUP_REPLACED.apply(group=group)
    elif changed.isdisjoint(_NODE_PROPERTIES):
        if new_size < old_size:
            yield facts.GROUP_SHRUNK.apply(group=group)
    elif others:
        yield facts.GROUP_UPDATES_COMBINED.apply(field, group=group, others=" and ".join(others))
    elif "Version" not in changed and new_release and read_numbers(new_release) < read_numbers(old_release):
        yield facts.RELEASE_LOWERED.apply(field, group=group, old=old_release, new=new_release)
    else:
        yield facts.GROUP_REPLACED.apply(group=group)


def _check_retention(name: str, old: Mapping[str, Any], new: Mapping[str, Any]) -> Iterator[Effect]:
    kept = _read_retention(old)
    for rule, days in _read_retention(new).items():
        if rule not in kept or days < kept[rule]:
            yield facts.RETENTION_LOWERED.apply(name=name, days=days)
    lock = ("ObjectLockConfiguration", "Rule", "DefaultRetention", "Days")
    if read_numbers(pick(new, *lock)) > read_numbers(pick(old, *lock)):
        yield facts.LOCK_RAISED.apply(name=name, days=pick(new, *lock))


def _read_retention(properties: Mapping[str, Any]) -> dict[str, int]:
    """Return the days after which a log group, or each rule of a bucket, deletes."""
    return {
        pick_text(part, "Id"): days
        for _, part in walk(properties)
        if isinstance(days := part.get("RetentionInDays") or part.get("ExpirationInDays"), int)
    }


def _list_administrators(key: Mapping[str, Any]) -> set[str]:
    statements = pick_list(key, "KeyPolicy", "Statement")
    administration = next((entry for entry in statements if pick(entry, "Sid") == "Administration"), None)
    roles = pick(administration, "Principal", "AWS") or []
    return set(map(str, roles if isinstance(roles, list) else [roles]))


def _summarise(env: Environment, changes: Sequence[ObjectChange], before: Json, after: Json) -> Iterator[Effect]:
    """Yield the effects that name several resources at once."""
    named: dict[Fact, list[str]] = defaultdict(list)
    taken = {_name_pods(read_properties(before, change.key)) for change in changes if change.kind == _IDENTITY}
    for change in changes:
        old, new = read_properties(before, change.key), read_properties(after, change.key)
        if change.stateful:
            named[facts.DATA_REMOVED].append(change.key)
        elif change.kind == "AWS::EC2::EIP" and change.action in {Action.DELETE, Action.REPLACE}:
            named[facts.ADDRESSES_RELEASED].append(change.key)
        elif change.kind == "AWS::EKS::Addon" and old and {**old, "Tags": None} != {**new, "Tags": None}:
            named[facts.ADDON_CHANGED if change.action is Action.UPDATE else facts.ADDON_REMOVED].append(
                pick_text(old, "AddonName")
            )
        elif change.kind == _IDENTITY and change.action in {Action.CREATE, Action.REPLACE}:
            named[facts.IDENTITY_TAKEN if _name_pods(new) in taken else facts.IDENTITY_ADDED].append(_name_pods(new))
        elif change.kind in _ACCESS and change.action is Action.DELETE and env.spec.is_pinned:
            named[facts.ACCESS_REMOVED].append(change.key)
    for fact, names in named.items():
        yield fact.apply(names=", ".join(names))


def _name_pods(association: Mapping[str, Any]) -> str:
    return f"{association.get('Namespace')}/{association.get('ServiceAccount')}"
