"""Finds what the steps would change in a cluster, and whose objects those are. Nothing here writes."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, NamedTuple

import yaml

from sightline_core.errors import SightlineError
from sightline_core.plan.changes import Action, Change, Plan
from sightline_core.plan.diff import ABSENT, HIDDEN, Differ, FieldChange
from sightline_eks.bootstrap.kubectl import LAST_APPLIED, OWN_MANAGER, Cluster, build_apply
from sightline_eks.bootstrap.preconditions import MARK
from sightline_eks.model.component import Json
from sightline_eks.model.reader import CA

if TYPE_CHECKING:
    from sightline_eks.bootstrap.steps import Inputs, Step

LABELS = {Action.CREATE: "to create", Action.UPDATE: "to update", Action.KEEP: "unchanged"}
_CONTENTS = "pods,deployments,statefulsets,daemonsets,replicasets,jobs,cronjobs,persistentvolumeclaims,secrets"


class Reference(NamedTuple):
    """Names an object. `resource` is `KIND.GROUP`, as kubectl takes it."""

    resource: str
    namespace: str
    name: str


@dataclass(frozen=True, slots=True)
class ObjectChange(Change):
    """The change of an object. A `foreign` one must be adopted; `client_side` ones are from a plain `kubectl apply`."""

    context: str
    reference: Reference
    foreign: bool = False
    client_side: bool = False

    @property
    def label(self) -> str:
        """The name with the cluster, as the bootstrap of a spoke also writes to the hub."""
        return f"{self.context}: {self.name}"


def preview(steps: Plan[Step], inputs: Inputs) -> Plan[ObjectChange]:
    """Return the change of each object that the steps write.

    Raises:
        SightlineError: kubectl failed.
    """
    changes: list[ObjectChange] = []
    installer = replace(inputs.installer, cluster=_DryRun(inputs.cluster.context, inputs.owns_argocd, changes))
    hub = inputs.hub
    if hub and hub.cluster:
        hub = replace(hub, cluster=_DryRun(hub.cluster.context, changes=changes))
    for step in steps.changes:
        if step.key != CA:  # It writes a local file.
            step.perform(replace(inputs, installer=installer, hub=hub))
    return Plan(tuple(changes))


@dataclass(frozen=True, slots=True)
class _DryRun(Cluster):
    """A cluster that is only read: `apply` collects what it would change."""

    owns_argocd: bool = True
    changes: list[ObjectChange] = field(default_factory=list)

    def apply(self, text: str, manager: str, *options: str) -> list[str]:
        wanted = dict(_split_documents(text))
        custom = {reference.resource for reference in wanted if _is_custom(reference.resource)}
        if custom:
            kinds = '--output=jsonpath={range .items[*]}{.spec.names.kind}.{.spec.group}{" "}{end}'
            custom -= set(self.run("get", "customresourcedefinitions", kinds).split())
        served = {reference: document for reference, document in wanted.items() if reference.resource not in custom}
        before = self._request(served, "get", "--filename=-", "--ignore-not-found", "--show-managed-fields", *options)
        existing, failure = {reference: wanted[reference] for reference in before}, ""
        try:
            after = self._request(existing, *build_apply(manager), "--dry-run=server", *options)
        except SightlineError as error:
            # A webhook that is down must not prevent the installation that repairs it.
            after, failure = {}, error.why or error.message
        for reference in wanted:
            self.changes.append(self._compare(reference, before.get(reference), after.get(reference), failure))
        return []

    def _request(self, documents: dict[Reference, str], *arguments: str) -> dict[Reference, Json]:
        """Return the objects with which kubectl answers, by the references of their documents."""
        text = self.run(*arguments, "--output=json", stdin="\n---\n".join(documents.values())) if documents else ""
        answer = json.loads(text) if text.strip() else {"items": []}
        items = {_refer_to(item): item for item in answer.get("items", [answer])}
        # Charts leave the namespace out, or set it on objects that have none.
        return {
            reference: item
            for reference in documents
            for (resource, namespace, name), item in items.items()
            if (resource, name) == (reference.resource, reference.name)
            and (namespace == reference.namespace or not (namespace and reference.namespace))
        }

    def _compare(self, reference: Reference, before: Json | None, after: Json | None, failure: str) -> ObjectChange:
        reference = _refer_to(before) if before else reference
        kind, key = reference.resource.partition(".")[0], f"{reference.namespace}/{reference.name}".lstrip("/")
        if before is None:
            return ObjectChange(Action.CREATE, kind, key, self.context, reference)
        unknown = FieldChange("all fields", ABSENT, ABSENT, f"not compared, as the dry run failed: {failure}")
        fields = list(_diff(before, after)) if after else [unknown]
        if client_side := LAST_APPLIED in before["metadata"].get("annotations", {}):
            fields.append(FieldChange(f"metadata.annotations.{LAST_APPLIED}", HIDDEN, ABSENT))
        owner = self._describe_other_owner(before)
        action = Action.UPDATE if fields or owner else Action.KEEP
        return ObjectChange(
            action, kind, key, self.context, reference, bool(owner), client_side, fields=tuple(fields), reason=owner
        )

    def _describe_other_owner(self, manifest: Json) -> str:
        """Return why an object is somebody else's; empty if it is Sightline's, or a namespace that nobody uses."""
        metadata = manifest["metadata"]
        managers = sorted({entry.get("manager", "") for entry in metadata.get("managedFields", [])})
        # An object that was applied with nothing but its name has no manager.
        by_argocd = not managers or any(manager.startswith("argocd-") for manager in managers)
        if OWN_MANAGER in managers or (by_argocd and self.owns_argocd) or MARK.items() <= metadata.items():
            return ""
        if manifest["kind"] != "Namespace":
            return f"written by {', '.join(managers) or 'another program'}"
        contents = self.run("get", _CONTENTS, f"--namespace={metadata['name']}", "--output=name").split()
        return f"in use by {min(contents)}" if contents else ""


def _split_documents(text: str) -> Iterator[tuple[Reference, str]]:
    for document in re.split(r"^---(?=\s)", text, flags=re.MULTILINE):
        if manifest := yaml.load(document, yaml.CBaseLoader):  # noqa: S506 - it builds only strings, lists and mappings
            yield _refer_to(manifest), document


def _refer_to(manifest: Json) -> Reference:
    group, metadata = manifest["apiVersion"].rpartition("/")[0], manifest.get("metadata", {})
    return Reference(f"{manifest['kind']}.{group}".rstrip("."), metadata.get("namespace", ""), metadata.get("name", ""))


def _is_custom(resource: str) -> bool:
    return resource.count(".") > 1 and not resource.endswith(".k8s.io")


def _diff(before: Json, after: Json) -> Iterator[FieldChange]:
    old, new = _list_parts(before), _list_parts(after)
    for path in sorted({*old, *new}):
        for change in Differ().diff(old.get(path, ABSENT), new.get(path, ABSENT), path):
            if before["kind"] == "Secret" and path == "data":
                values = (ABSENT if value is ABSENT else HIDDEN for value in (change.before, change.after))
                yield FieldChange(change.path, next(values), next(values))
            else:
                yield change


def _list_parts(manifest: Json) -> Json:
    """Return the parts of an object that an apply can change, by path."""
    parts: Json = {"data": {}} | {key: value for key, value in manifest.items() if key not in {"metadata", "status"}}
    for key, empty in (("labels", {}), ("annotations", {}), ("finalizers", ABSENT)):
        parts[f"metadata.{key}"] = manifest["metadata"].get(key, empty)
    return parts
