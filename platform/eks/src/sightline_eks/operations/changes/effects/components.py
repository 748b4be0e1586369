"""The effects of changing what Argo CD applies to a cluster."""

from collections.abc import Collection, Iterator
from typing import Any

from sightline_core.plan.changes import Action
from sightline_core.typed_values import items, mapping, pick, pick_list
from sightline_eks.operations.changes.effects import facts
from sightline_eks.operations.changes.effects.model import Effect
from sightline_eks.operations.changes.effects.vault import VAULT_VALUES, list_vault_effects
from sightline_eks.operations.changes.file_diff import compare_files
from sightline_eks.operations.changes.template_diff import ObjectChange
from sightline_eks.operations.rendered_files import Rendering, read_numbers
from sightline_eks.render.files import SUMMARY

NODES = "kubernetes/karpenter/manifests/nodes.yaml"

_POD_FIELDS = {"Deployment": "spec.template", "StatefulSet": "spec.template", "DaemonSet": "spec.template"}
_POD_FIELDS |= {"DatadogAgent": "spec"}
"""The part of each kind from which its pods are made."""


def list_component_effects(before: Rendering, after: Rendering, released: Collection[str] = ()) -> Iterator[Effect]:
    """Yield the effects of syncing a cluster from one rendering to another, apart from the `released` applications."""
    old, new = _group_files(before), _group_files(after)
    restarted, charts, updated = [], [], []
    kept = [f"the component {name}" for name in old if name not in new]
    for name, files in new.items():
        if files == old.get(name) or name in released:
            continue
        changes = compare_files(old[name], files).pending if name in old else ()
        if any(map(_restarts_pods, changes)):
            restarted.append(name)
        elif any(map(_changes_chart, changes)):
            charts.append(name)
        else:
            updated.append(name)
        kept += [change.name for change in changes if change.stateful and not change.fails]
        for change in changes:
            if change.fails:
                yield facts.SYNC_FAILS.apply(name=change.name, reason=change.reason)
            elif change.kind == "Ingress" and any("kubernetes.io/scheme" in field.path for field in change.fields):
                yield facts.BALANCER_REPLACED.apply(name=change.name)
    for fact, names in (
        (facts.OBJECT_KEPT, kept),
        (facts.PODS_RESTARTED, restarted),
        (facts.CHART_CHANGED, charts),
        (facts.FILES_UPDATED, updated),
    ):
        if names:
            yield fact.apply(names=", ".join(names))
    yield from _check_webhooks(before, after)
    yield from _check_karpenter(before, after)
    yield from _check_database(before, after)
    yield from list_vault_effects(before, after)


def _group_files(rendering: Rendering) -> dict[str, dict[str, str]]:
    """Return the files of each component, with those of its base."""
    groups: dict[str, dict[str, str]] = {}
    for path, text in rendering.files.items():
        if path.startswith(f"{rendering.name}/kubernetes/"):
            groups.setdefault(path.split("/")[2], {})[path] = text
    for path, text in rendering.files.items():
        if path.startswith("bases/") and path.split("/")[1] in groups:
            groups[path.split("/")[1]][path] = text
    return groups


def _restarts_pods(change: ObjectChange) -> bool:
    part = "images" if change.key.endswith("/kustomization.yaml") else _POD_FIELDS.get(change.kind)
    if part is None:
        return False
    return change.action is Action.DELETE or any(field.path.startswith(part) for field in change.fields)


def _changes_chart(change: ObjectChange) -> bool:
    if change.key.endswith("/application.json"):
        return any(field.path.endswith(("targetRevision", "chart", "path")) for field in change.fields)
    # Vault's chart is ours, so `list_vault_effects` can tell what its values do.
    return change.key.endswith("/values.yaml") and not change.key.endswith(VAULT_VALUES)


def _check_webhooks(before: Rendering, after: Rendering) -> Iterator[Effect]:
    old, new = (
        {str(pick(webhook, "port")) for webhook in pick_list(side.read_json(SUMMARY), "webhooks")}
        for side in (before, after)
    )
    if new - old:
        yield facts.WEBHOOK_ADDED.apply(ports=", ".join(sorted(new - old)))


def _check_karpenter(before: Rendering, after: Rendering) -> Iterator[Effect]:
    """Karpenter matches a node against the subnets and the requirements. Any other change makes it drift."""
    for kind, path in (("EC2NodeClass", ("spec",)), ("NodePool", ("spec", "template", "spec"))):
        old, new = (mapping(pick(side.read_document(NODES, kind), *path)) for side in (before, after))
        for name in sorted({*old, *new}) if old and new else ():
            if name in {"requirements", "subnetSelectorTerms"}:
                if not _list_choices(old.get(name)) <= _list_choices(new.get(name)):
                    yield facts.KARPENTER_NARROWED.apply(cause=f"the {name} of its {kind}")
            elif old.get(name) != new.get(name):
                yield facts.KARPENTER_REPLACES.apply(cause=f"the {name} of its {kind}")


def _list_choices(terms: Any) -> set[str]:
    return {
        f"{pick(term, 'key')} {pick(term, 'operator')} {value}"
        for term in items(terms)
        for value in pick_list(term, "values") or [term]
    }


def _check_database(before: Rendering, after: Rendering) -> Iterator[Effect]:
    majors = []
    for side in (before, after):
        images = pick_list(side.read_document("kubernetes/shop/manifests/kustomization.yaml"), "images")
        tags = [pick(image, "newTag") for image in images if pick(image, "name") == "postgres"]
        majors += [major for tag in tags for major in read_numbers(tag)[:1]]
    if len(set(majors)) > 1:
        yield facts.DATABASE_UPGRADED.apply(old=majors[0], new=majors[-1])
