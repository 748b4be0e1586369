"""Runs the project's other checkers: `sightline kube check`, `sightline kube flows` and `sightline vault lint`."""

import datetime as dt
import json
from collections.abc import Iterable, Iterator
from dataclasses import replace

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.lookup_indexes import group_by
from sightline_eks.checks.codes import STALE, report
from sightline_eks.checks.readers.environment_json import name_object
from sightline_eks.checks.readers.files import find_start
from sightline_eks.checks.readers.rendered_env import FLOWS, Rendered
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model.secret_injection import VAULT
from sightline_eks.render.digests import normalise_newlines
from sightline_kube import podsecurity
from sightline_kube.checker import check_bundle
from sightline_kube.flows.checker import prove_bundle
from sightline_kube.manifests import Bundle, Manifest
from sightline_kube.podsecurity.control_model import Profile
from sightline_vault.lint import lint
from sightline_vault.model import read_spec
from sightline_vault.render.output_files import read_chart
from sightline_vault.render.values import values as build_values

_UNPINNED = "KUBE010"
"""EKS210 and EKS211 know which images could not be looked up."""
_OF_THE_FLEET = frozenset({"image", "helperImage", "networkPolicies", "loadBalancer", "specification"})
"""The values that also cover unresolved images, and clusters that are not deployed yet."""
_NO_MATCH = "KUBE015"
_ERRORS = frozenset({"KUBE011", "KUBE013", "KUBE014", "KUBE020", "KUBE023"})
"""Warnings elsewhere, but all of the platform's pods and roles meet them."""


def check_objects(env: Rendered, today: dt.date) -> Iterator[Diagnostic]:
    """Check all objects, and the pods of each namespace at its declared level; `restricted` if it has none."""
    # The pods of charts and operators are not in the files.
    hidden = {part.namespace for part in env.summary.components.values() if part.chart and not part.local}
    declared = {name for part in env.summary.components.values() for name in part.objects}
    for namespace, objects in group_by(env.bundle.manifests, lambda item: item.effective_namespace).items():
        bundle = Bundle(tuple(manifest for manifest in objects if not _is_cluster_address(manifest)))
        left_out = {_UNPINNED, _NO_MATCH} if namespace in hidden else {_UNPINNED}
        yield from _adjust(check_bundle(bundle, today, profile=Profile.PRIVILEGED), left_out)
        level = env.summary.namespaces.get(namespace, "restricted")
        # A namespace's lower level is for the pods of its charts, not for those that someone adds.
        for is_ours, some in group_by(bundle.manifests, lambda item: name_object(item) in declared).items():
            profile = Profile(level) if is_ours else Profile.RESTRICTED
            yield from (finding for _, finding in podsecurity.diagnostics(Bundle(tuple(some)), profile))


def _is_cluster_address(manifest: Manifest) -> bool:
    """Whether it is a Secret that gives Argo CD the name and the address of a cluster, and no credential."""
    return (
        manifest.kind == "Secret"
        and manifest.labels.get("argocd.argoproj.io/secret-type") == "cluster"
        and manifest.mapping("stringData").keys() == {"name", "server"}
        and not manifest.get("data")
    )


def check_flows(env: Rendered) -> Iterator[Diagnostic]:
    """Compare the network policies with `flows.yaml`, and those of Vault's chart with its `flows.json`."""
    declarations = {FLOWS: env.bundle}
    if env.expanded:
        declarations[f"{VAULT}/flows.json"] = Bundle(env.objects.get(VAULT, ()))
    for name, bundle in declarations.items():
        if (path := f"{env.files.name}/{name}") in env.files.texts:
            yield from _condense(prove_bundle(bundle, env.files.texts[path], env.files.locate(path)).findings)


def _condense(findings: Iterable[Diagnostic]) -> Iterator[Diagnostic]:
    """Yield one finding for each place: a widened rule or a missing policy allows hundreds of flows."""
    for first, *others in group_by(findings, lambda finding: (finding.code, finding.span)).values():
        yield replace(first, message=f"{first.message} (and {len(others)} more)") if others else first


def check_vault(env: Rendered, today: dt.date) -> Iterator[Diagnostic]:
    """Lint the values and the manifests of Vault's chart, which must be that of this release."""
    part, values = env.summary.components.get(VAULT), env.values.get(VAULT)
    if part is None or values is None or not part.local:
        return
    for name, text in read_chart().items():
        path = part.chart + name.removeprefix("chart")
        if normalise_newlines(env.files.texts.get(path, text)) != normalise_newlines(text):
            yield report(STALE, f"{name} is not the file of Vault's chart", find_start(env.files.locate(path)))
    file = values.span.file
    # VLT165 compares with `sightline vault render`, which knows nothing of the fleet.
    yield from _compare_with_spec(values)
    for texts in ({file: env.sources[file]}, env.expanded):
        pinned = {name: _pin(text) for name, text in texts.items()}
        yield from _adjust(lint(pinned, today).findings if texts else (), {_UNPINNED, "VLT165"})


def _pin(text: str) -> str:
    """Fill in missing digests, without which the copy of Vault's spec would not be read."""
    return text.replace("digest: ''", f"digest: sha256:{'0' * 64}")


def _compare_with_spec(values: Node) -> Iterator[Diagnostic]:
    spec, _ = read_spec(_pin(values["specification"].text), values.span.file)
    if spec is None:
        yield report(STALE, f"{values['specification']} is no valid spec", values["specification"].span)
        return
    for key, wanted in json.loads(json.dumps(build_values(spec))).items():
        if key not in _OF_THE_FLEET and values.child(key).value != wanted:
            yield report(STALE, f"{values.child(key)} is not what Vault's spec gives", values.child(key).span)


def _adjust(findings: Iterable[Diagnostic], left_out: set[str]) -> Iterator[Diagnostic]:
    for finding in findings:
        if finding.code not in left_out:
            yield replace(finding, severity=Severity.ERROR) if finding.code in _ERRORS else finding
