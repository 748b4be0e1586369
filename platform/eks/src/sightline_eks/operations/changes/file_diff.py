"""Compares rendered files by resource and Kubernetes object.

A comparison of two environments leaves out what must differ: their names, accounts, regions and networks.
"""

import difflib
import json
import posixpath
import re
from collections.abc import Iterator, Mapping
from dataclasses import fields, replace
from pathlib import Path
from typing import Any

from sightline_core.diagnostics import has_errors
from sightline_core.files import YAML_AND_JSON
from sightline_core.plan.changes import Action, Plan
from sightline_core.plan.diff import ABSENT, FieldChange
from sightline_core.typed_values import dig, mapping
from sightline_core.yaml_document import load_all
from sightline_eks.infrastructure.names import name_resource
from sightline_eks.model.argocd import RECREATED
from sightline_eks.model.component import Json
from sightline_eks.model.fleet import Environment
from sightline_eks.operations.changes.template_diff import ObjectChange, compare_templates, diff_fields
from sightline_eks.operations.rendered_files import parse_json
from sightline_eks.render.digests import strip_digests
from sightline_eks.render.files import SUMMARY

_IMMUTABLE = {
    "Deployment": ("spec.selector",),
    "DaemonSet": ("spec.selector",),
    "StatefulSet": ("spec.selector", "spec.serviceName", "spec.volumeClaimTemplates", "spec.podManagementPolicy"),
    "Job": ("spec.selector", "spec.template"),
    "Service": ("spec.clusterIP", "spec.loadBalancerClass"),
    "PersistentVolumeClaim": ("spec.storageClassName", "spec.accessModes"),
    "RoleBinding": ("roleRef",),
    "ClusterRoleBinding": ("roleRef",),
    "StorageClass": ("provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"),
    "PriorityClass": ("value", "preemptionPolicy"),
    "IngressClass": ("spec.controller",),
}
"""The fields that the API server refuses to change. Its schemas do not mark them."""
_STATEFUL = {"Namespace", "PersistentVolumeClaim", "PersistentVolume", "CustomResourceDefinition"}

Item = tuple[str, str]
"""The kind and the key of an object, or `file` and its path."""

_OF_THE_FLEET = {"accounts", "regions", "networks"}
"""The fields of the summary that list all environments."""


def compare_files(before: Mapping[str, str], after: Mapping[str, str], folder: Path = Path()) -> Plan[ObjectChange]:
    """Return the changes from some files to others, which are given by their path below `folder`.

    Raises:
        SightlineError: A template is not JSON.
    """
    before, after = _drop_digests(before), _drop_digests(after)
    changed = sorted(path for path in {*before, *after} if before.get(path) != after.get(path))
    templates = [path for path in changed if _is_template(path)]
    changes: list[ObjectChange] = []
    for path in templates:
        old, new = (parse_template(files.get(path, "{}"), folder / path) for files in (before, after))
        # The stacks of replicas can have the same logical IDs as the main one.
        stack = "" if path.endswith("aws/template.json") else f" in {path}"
        changes += [replace(change, key=change.key + stack) for change in compare_templates(old, new)]
    old_items, new_items = (
        dict(item for path in changed if path in files and path not in templates for item in _split(path, files[path]))
        for files in (before, after)
    )
    changes += [_compare(item, old_items.get(item), new_items.get(item)) for item in new_items | old_items]
    return Plan(tuple(changes))


def _drop_digests(files: Mapping[str, str]) -> dict[str, str]:
    """Return the files without the digests in summaries, which would repeat each change."""
    return {path: strip_digests(text) if path.partition("/")[2] == SUMMARY else text for path, text in files.items()}


def _is_template(path: str) -> bool:
    return path.partition("/")[2].startswith("aws/") and path.endswith(".json")


def parse_template(text: str, file: Path) -> Json:
    """Return a template without the resources that a change by hand has made unreadable."""
    template = parse_json(text, file)
    resources = {
        name: resource | {"Properties": mapping(resource.get("Properties"))}
        for name, resource in mapping(template.get("Resources")).items()
        if isinstance(dig(resource, ("Type",)), str)
    }
    return template | {"Resources": resources}


def _split(path: str, text: str) -> Iterator[tuple[Item, Any]]:
    """Yield the objects of a file. Of other files, yield the one document, or the text."""
    structured = path.endswith(tuple(YAML_AND_JSON)) and "/templates/" not in path
    documents, findings = load_all(text, path) if structured else ([], [])
    values = [] if has_errors(findings) else [document.value for document in documents]
    if values and all(dig(value, ("kind",)) and dig(value, ("metadata", "name")) for value in values):
        place = posixpath.dirname(path).removesuffix("/manifests").rpartition("kubernetes/")[2]
        for value in values:
            name = "/".join(str(part) for key in ("namespace", "name") if (part := value["metadata"].get(key)))
            yield (str(value["kind"]), f"{name} in {place}"), value
    else:
        yield ("file", path), values[0] if len(values) == 1 and isinstance(values[0], dict) else text


def _compare(item: Item, old: Any, new: Any) -> ObjectChange:
    kind, key = item
    if old is None:
        return ObjectChange(Action.CREATE, kind, key)
    if new is None:
        reason = "STATEFUL: its data is lost when it is pruned" if kind in _STATEFUL else ""
        return ObjectChange(Action.DELETE, kind, key, reason=reason, stateful=bool(reason))
    if old == new:
        return ObjectChange(Action.KEEP, kind, key)
    if isinstance(old, str) or isinstance(new, str):
        return ObjectChange(Action.UPDATE, kind, key, fields=_diff_lines(old, new))
    return _compare_objects(kind, key, old, new)


def _compare_objects(kind: str, key: str, old: Json, new: Json) -> ObjectChange:
    fields = diff_fields(old, new)
    paths = {name: tuple(name.split(".")) for name in _IMMUTABLE.get(kind, ())}
    if causes := [name for name, path in paths.items() if dig(old, path) != dig(new, path)]:
        reason = f"{', '.join(causes)} cannot be changed: the sync fails until the object is deleted"
        if RECREATED.items() <= mapping(dig(new, ("metadata", "annotations"))).items():
            return ObjectChange(Action.REPLACE, kind, key, fields=fields, reason="Argo CD creates it again")
        stateful = kind in _STATEFUL
        return ObjectChange(Action.REPLACE, kind, key, fields=fields, reason=reason, stateful=stateful, fails=True)
    return ObjectChange(Action.UPDATE, kind, key, fields=fields)


def _diff_lines(old: Any, new: Any) -> tuple[FieldChange, ...]:
    if not isinstance(old, str) or not isinstance(new, str):
        return (FieldChange("content", ABSENT, ABSENT, "written anew"),)
    before, after = old.splitlines(), new.splitlines()
    fields = []
    for tag, start, end, new_start, new_end in difflib.SequenceMatcher(None, before, after).get_opcodes():
        if tag != "equal":
            removed, added = "\n".join(before[start:end]), "\n".join(after[new_start:new_end])
            fields.append(FieldChange(f"line {new_start + 1}", removed or ABSENT, added or ABSENT))
    return tuple(fields)


def compare_environments(
    first: Environment, second: Environment, files: Mapping[str, Mapping[str, str]]
) -> Plan[ObjectChange]:
    """Return what the second environment has, lacks or has otherwise; `files` are the rendered ones by environment."""
    plan = compare_files(_normalise(first, second, files[first.name]), _normalise(second, first, files[second.name]))
    # Nothing is deployed here, so nothing is replaced or lost.
    return Plan(
        tuple(
            replace(change, action=Action.UPDATE if change.fields else change.action, reason="", stateful=False)
            for change in plan.changes
        )
    )


def _normalise(env: Environment, other: Environment, files: Mapping[str, str]) -> dict[str, str]:
    words = {env.spec.account: "ACCOUNT", str(env.spec.network.cidr): "VPC"}
    for purpose in fields(env.addresses):
        for index, subnet in enumerate(getattr(env.addresses, purpose.name), 1):
            words[str(subnet)] = f"SUBNET_{purpose.name.upper()}_{index}"
    if env.spec.network.vpc_id:
        words[env.spec.network.vpc_id] = "VPC_ID"
    for name, subnets in env.spec.network.subnets.by_purpose.items():
        for index, existing in enumerate(subnets, 1):
            words.setdefault(existing.id, f"SUBNET_ID_{name.upper()}_{index}")
    words |= {zone: f"ZONE_{index}" for index, zone in enumerate(env.spec.zones, 1)}
    # Both names are replaced on both sides, because a name can also be an ordinary word, as in `sightline.dev`.
    for side in (env, other):
        words |= {side.name: "ENV", side.spec.region: "REGION"}
    choices = "|".join(map(re.escape, sorted(words, key=len, reverse=True)))
    pattern = re.compile(f"(?<![A-Za-z0-9])({choices})(?![A-Za-z0-9])")

    # Logical IDs have names in camel case, and those of buckets the start of the account with a hash.
    camel = "|".join(name_resource(side.name) for side in sorted((env, other), key=lambda side: -len(side.name)))
    in_ids = re.compile(f"({camel})(?=[A-Z])")
    hashes = re.compile("[0-9]*[0-9a-f]{8}(?=Bucket|Key|Alias)")

    def replace_words(text: str) -> str:
        return hashes.sub("", in_ids.sub("Env", pattern.sub(lambda match: words[match[0]], text)))

    summary = json.loads(strip_digests(files[f"{env.name}/{SUMMARY}"]))
    own = {f"{env.name}/{SUMMARY}": json.dumps({key: summary[key] for key in summary if key not in _OF_THE_FLEET})}
    return {replace_words(path): replace_words(text) for path, text in {**files, **own}.items()}
