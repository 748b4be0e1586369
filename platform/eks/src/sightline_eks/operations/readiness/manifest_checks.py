"""Checks an upgrade against manifests and Helm values, including the applications around the rendered folder."""

import re
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from sightline_core.files import read_texts
from sightline_core.quantities import count_of
from sightline_core.typed_values import dig
from sightline_core.yaml_document import Located
from sightline_eks.model.component import Json
from sightline_eks.operations.readiness.model import Reason, VersionChange, number_of
from sightline_eks.operations.rendered_files import walk
from sightline_kube.manifests import Bundle
from sightline_kube.reader import read_bundle
from sightline_kube.rules.availability import check_budget_allows

if TYPE_CHECKING:
    from sightline_eks.checks.applications.reader import Contents

_KNOWN_UNTIL = 37  # the last minor version whose removals are all listed
_REMOVED = {
    16: "apps/v1beta1 apps/v1beta2",
    22: "extensions/v1beta1 networking.k8s.io/v1beta1 rbac.authorization.k8s.io/v1beta1 storage.k8s.io/v1beta1 "
    "admissionregistration.k8s.io/v1beta1 apiextensions.k8s.io/v1beta1 apiregistration.k8s.io/v1beta1 "
    "certificates.k8s.io/v1beta1 coordination.k8s.io/v1beta1 scheduling.k8s.io/v1beta1",
    25: "autoscaling/v2beta1 batch/v1beta1 discovery.k8s.io/v1beta1 events.k8s.io/v1beta1 node.k8s.io/v1beta1 "
    "policy/v1beta1",
    26: "autoscaling/v2beta2 flowcontrol.apiserver.k8s.io/v1beta1",
    27: "CSIStorageCapacity",
    29: "flowcontrol.apiserver.k8s.io/v1beta2",
    32: "flowcontrol.apiserver.k8s.io/v1beta3",
    34: "ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding",
    37: "IPAddress ServiceCIDR VolumeAttributesClass",
    38: "resource.k8s.io/v1beta1",
    39: "resource.k8s.io/v1beta2 LeaseCandidate",
    40: "MutatingAdmissionPolicy MutatingAdmissionPolicyBinding ClusterTrustBundle PodCertificateRequest",
    42: "DeviceTaintRule",
    43: "PodGroup Workload",
}
"""The minor version that removes a beta API; a kind that came to such an API later has its own.

From `APILifecycleRemoved` in k8s.io/api v0.37.1, and from Pluto's table for the groups that are not there.
"""
_REMOVED_IN = {name: minor for minor, names in _REMOVED.items() for name in names.split()}
_BUDGET = re.compile("pdb|(pod)?disruptionbudget", re.IGNORECASE)


def check_apis(step: VersionChange, bundles: Sequence[Bundle]) -> Iterator[Reason]:
    """Fail for each object of an API that the target does not serve."""
    objects = {(item.key, item.api_version, item.head): item for bundle in bundles for item in bundle.manifests}
    failed = False
    for manifest in objects.values():
        removed = manifest.api_version in _REMOVED_IN and _REMOVED_IN.get(
            manifest.kind, _REMOVED_IN[manifest.api_version]
        )
        if removed and removed <= number_of(step.target):
            failed, text = True, f"{manifest} uses {manifest.api_version}, which 1.{removed} removed"
            yield Reason("APIs", "fail", text, "use the stable version of its API", manifest.at("apiVersion"))
    if number_of(step.target) > _KNOWN_UNTIL:
        yield Reason("APIs", "unknown", f"removals after 1.{_KNOWN_UNTIL} are known only as far as they were announced")
    elif not failed:
        count = count_of(len({key for key, _, _ in objects}), "object")
        yield Reason("APIs", "ok", f"none of {count} uses an API that {step.target} has removed")


def check_drain(bundles: Sequence[Bundle], values: Sequence[tuple[str, Located]]) -> Iterator[Reason]:
    """Fail for each disruption budget that allows no eviction, in manifests and in the Helm values of components."""
    reasons = [
        Reason("drain", "fail", finding.message, finding.help, finding.span)
        for bundle in bundles
        for finding in check_budget_allows.check(bundle)
    ]
    for component, document in values:
        for place, budget in walk(document.value):
            if place and _BUDGET.fullmatch(str(place[-1])) and _blocks(budget, dig(document.value, place[:-1])):
                text = f"`{'.'.join(map(str, place))}` in the values of {component} allows no disruption"
                fix = f"allow one unavailable pod, or run more pods: `addons.values.{component}` in the spec"
                reasons.append(Reason("drain", "fail", text, fix, document.span_of(place)))
    yield from reasons or [Reason("drain", "ok", "no disruption budget in manifests or values blocks a drain")]


def _blocks(budget: Json, workload: Json) -> bool:
    least, replicas = budget.get("minAvailable"), workload.get("replicas", workload.get("replicaCount"))
    if str(budget.get("maxUnavailable")) in {"0", "0%"} or least == "100%":
        return True
    return isinstance(least, int) and isinstance(replicas, int) and least >= replicas > 0


def collect_objects(application: Contents) -> Bundle:
    """Return an application's objects. If it cannot be built, its plain files may still show a removed API.

    Raises:
        SightlineError: A file cannot be read.
    """
    folder = application.folder
    if application.omissions and folder and any(folder.rglob("*.y*ml")) and not (folder / "Chart.yaml").exists():
        return read_bundle(read_texts([str(folder)]))[0]
    return Bundle(tuple(application.objects))
