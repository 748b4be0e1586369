"""The RBAC objects of the granted personas."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_eks.access.api_resources import VERBS, Right, split
from sightline_eks.access.entries import BREAK_GLASS, PREFIX, name_groups
from sightline_eks.access.evaluator import ADMIN_ROLE, RBAC
from sightline_eks.access.personas import collect_further_rights, collect_rights, merge_personas
from sightline_kube import suppressions
from sightline_kube.builders import build_object
from sightline_kube.reader import read_bundle
from sightline_kube.rules.access import check_wide_rights

if TYPE_CHECKING:
    from sightline_eks.access.declaration import Declaration
    from sightline_eks.model.component import Json


def build_objects(declared: Declaration) -> Iterator[Json]:
    """Yield a ClusterRole for each granted persona, a Role in each of its namespaces, and their bindings."""
    personas = merge_personas(declared.personas, signing=declared.signing, kinds=declared.kinds)
    for name in sorted({grant.persona for grant in declared.grants}):
        groups = _place_groups(declared, name)
        if name == BREAK_GLASS:
            # A second way in, should the access policy be removed.
            yield _bind(name, "", groups[""], role=ADMIN_ROLE)
            continue
        everywhere, inside = collect_rights(name, personas, "cluster"), collect_further_rights(name, personas)
        for namespace, bound in sorted(groups.items()):
            if rights := inside if namespace else everywhere:
                yield _describe("Role", name, namespace) | {"rules": _make_rules(rights)}
                yield _bind(name, namespace, bound, role=PREFIX + name)


def _place_groups(declared: Declaration, persona: str) -> dict[str, set[str]]:
    """Return the groups of a persona by the namespace in which they are bound; all are bound in the cluster, ""."""
    groups: dict[str, set[str]] = defaultdict(set)
    for grant in declared.grants:
        if grant.persona == persona:
            names = name_groups(grant)
            groups[""].update(names)
            for index, namespace in enumerate(grant.namespaces or declared.applications):
                groups[namespace].add(names[index if grant.namespaces else 0])
    return groups


def _describe(kind: str, persona: str, namespace: str) -> Json:
    return build_object(f"{RBAC}/v1", kind if namespace else f"Cluster{kind}", PREFIX + persona, namespace)


def _bind(persona: str, namespace: str, groups: Iterable[str], *, role: str) -> Json:
    return _describe("RoleBinding", persona, namespace) | {
        "roleRef": {"apiGroup": RBAC, "kind": "Role" if namespace else "ClusterRole", "name": role},
        "subjects": [{"apiGroup": RBAC, "kind": "Group", "name": group} for group in sorted(groups)],
    }


def _make_rules(rights: set[Right]) -> list[Json]:
    """Return one rule for the resources of an API group that have the same verbs."""
    rules: dict[tuple[str, tuple[str, ...]], list[str]] = defaultdict(list)
    for name in sorted({name for name, _ in rights}, key=split):
        group, resource = split(name)
        rules[group, tuple(verb for verb in VERBS if (name, verb) in rights)].append(resource)
    return [{"apiGroups": [group], "resources": names, "verbs": list(verbs)} for (group, verbs), names in rules.items()]


def note_waivers(role: Json, declared: Declaration) -> Json:
    """Return one of the objects, with a suppression if `sightline kube check` warns of a right that has a waiver."""
    waivers = [waiver for waiver in declared.waivers if PREFIX + waiver.persona == role["metadata"]["name"]]
    if not waivers or not any(check_wide_rights.check(read_bundle({"role": yaml_writer.dump(role)})[0])):
        return role
    until = max(waiver.until for waiver in waivers)
    reason = f"waived by {', '.join(waiver.name for waiver in waivers)} (until {until})"
    return role | {
        "metadata": role["metadata"] | {"annotations": {suppressions.PREFIX + check_wide_rights.code: reason}}
    }
