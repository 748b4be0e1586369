"""Reads clusters: plain manifests as `sightline kube` judges them, and environments as `sightline eks check` does.

The stock tools of `eks check` are not run, and Vault's chart is left to the checks of Vault.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import lru_cache
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_compliance.checking import NotConfiguredError
from sightline_compliance.collectors.operations.files import read_files
from sightline_compliance.collectors.operations.findings import require_readable
from sightline_compliance.project.model import require
from sightline_core.diagnostics import ordered
from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from collections.abc import Sequence
    from datetime import date

    from sightline_compliance.collectors.operations.files import Texts
    from sightline_compliance.project.model import Project
    from sightline_core.diagnostics import Diagnostic
    from sightline_eks.checks.readers.environment import Rendered
    from sightline_kube.manifests import Bundle


@dataclass(frozen=True, slots=True)
class JudgedCluster:
    """The objects of a cluster with their findings; `environment` is None unless `sightline eks` rendered them."""

    name: str
    bundle: Bundle
    findings: Sequence[Diagnostic]
    environment: Rendered | None = None


def list_clusters(project: Project) -> list[JudgedCluster]:
    """Return the clusters of both kinds.

    Raises:
        NotConfiguredError: The project names none.
        SightlineError: One cannot be examined completely.
    """
    operations = project.operations
    if not (operations.clusters or operations.eks):
        raise NotConfiguredError("neither `operations.clusters` nor `operations.eks` is set")
    return [*project.once(_collect_plain), *(list_eks_clusters(project) if operations.eks else ())]


def list_eks_clusters(project: Project) -> list[JudgedCluster]:
    """Return the clusters of `sightline eks`; the errors are those of `list_clusters`."""
    require(project.operations.eks, "operations.eks")
    return project.once(_collect_eks)


def list_environments(project: Project) -> list[Rendered]:
    """Return the environments of `sightline eks`; the errors are those of `list_clusters`."""
    return [each.environment for each in list_eks_clusters(project) if each.environment]


def _collect_plain(project: Project) -> list[JudgedCluster]:
    found = []
    for name, cluster in project.operations.clusters.items():
        flows = read_files(project, [cluster.flows])[0] if cluster.flows else None
        texts = tuple(file for file in read_files(project, cluster.manifests) if file != flows)
        found.append(_judge_plain(name, texts, flows, cluster.pod_security, project.now.date()))
    return found


@lru_cache(maxsize=4)
def _judge_plain(name: str, texts: Texts, flows: tuple[str, str] | None, profile: str, today: date) -> JudgedCluster:
    from sightline_kube.checker import judge
    from sightline_kube.flows.checker import prove_bundle
    from sightline_kube.pods import templates
    from sightline_kube.podsecurity.profiles import Profile

    judged = judge(dict(texts), today, profile=Profile(profile))
    require_readable(judged.findings, f"the cluster {name}")
    if not any(templates(judged.bundle)):
        raise SightlineError(f"the manifests of the cluster {name} have no workload", help="name all of its manifests")
    proved = prove_bundle(judged.bundle, flows[1], flows[0]).findings if flows else ()
    # A declaration that is not YAML has a code of another family, but concerns the flows alone.
    proved = [each if each.code.startswith("FLOW") else replace(each, code="FLOW003") for each in proved]
    return JudgedCluster(name, judged.bundle, [*judged.findings, *proved])


def _collect_eks(project: Project) -> list[JudgedCluster]:
    from sightline_eks.checks.programs import find_tool
    from sightline_eks.checks.selection import select

    folder = project.root / project.operations.eks
    chosen = select(folder, folder / "rendered", ())
    for name, text in chosen.sources.items():
        project.record(project.shorten(name), text.encode())
    of_specs = [
        replace(each, span=replace(each.span, file=project.shorten(each.span.file))) if each.span else each
        for each in chosen.findings
    ]
    require_readable(of_specs, "the specs of EKS")
    found = []
    for files in chosen.folders:
        near = replace(files, folder=Path(project.shorten(files.folder)))
        for path, text in near.texts.items():
            project.record(near.locate(path), text.encode())
        texts, unreadable = tuple(near.texts.items()), tuple(near.unreadable.items())
        found.append(_judge_eks(near.folder, near.name, (texts, unreadable), find_tool("kubectl"), project.now.date()))
    if not found:
        raise SightlineError("no environment found", where=project.operations.eks, help="run `sightline eks render`")
    return [replace(found[0], findings=[*of_specs, *found[0].findings]), *found[1:]]


@lru_cache(maxsize=8)
def _judge_eks(folder: Path, name: str, read: tuple[Texts, Texts], kubectl: str | None, today: date) -> JudgedCluster:
    from sightline_eks.checks.edits import check_edits
    from sightline_eks.checks.readers.environment import read_rendered
    from sightline_eks.checks.readers.files import Files
    from sightline_eks.checks.runner import check_by_rules
    from sightline_eks.checks.tools.sightline import check_flows, check_objects

    env, findings = read_rendered(Files(folder, name, dict(read[0]), dict(read[1])), kubectl, None)
    if env:
        findings += [*check_objects(env, today), *check_flows(env), *check_by_rules(env, today), *check_edits(env)]
    require_readable(findings, f"the environment {name}")
    if env is None or env.template is None:
        raise SightlineError(f"cannot examine the environment {name}", help="run `sightline eks check`")
    return JudgedCluster(name, env.bundle, ordered(findings), env)
