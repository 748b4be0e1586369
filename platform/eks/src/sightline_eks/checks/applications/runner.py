"""Finds the applications' folders, and applies their rules and those of `sightline kube check`."""

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, Span
from sightline_core.rules import rules_in
from sightline_eks.checks.applications.chart_positions import move_to_template
from sightline_eks.checks.applications.folder import Folder
from sightline_eks.checks.applications.reader import CUSTOM_TEMPLATES, Contents, read_application
from sightline_eks.checks.codes import report
from sightline_eks.checks.own_addons import Installation, check_addon
from sightline_eks.checks.readers.rendered_env import Rendered
from sightline_eks.model.addon_spec import EksAddon, OwnAddon
from sightline_eks.model.fleet import Environment
from sightline_eks.model.spec import list_connection_owners
from sightline_kube import podsecurity
from sightline_kube.checker import check_bundle
from sightline_kube.flows.policies import read_policy
from sightline_kube.manifests import Bundle
from sightline_kube.podsecurity.control_model import Profile

NOT_CHECKED = Code(
    "EKS250",
    "application was not checked",
    "The folder or chart of an application or own add-on, or a part of it, is missing, empty, or cannot be rendered "
    "offline. Argo CD may fail on it, too. Some notices never fail the check, even with `--strict`: that no folder is "
    "read without the specs, that an add-on's images and rights are not judged, and that an application was read at "
    "its own revision, or that Git cannot reach its repository.",
    fix="Correct `path` or the folder, and keep remote bases and subcharts in the repository.",
)
_NO_POLICY = "KUBE023"
"""The platform's policies select all pods."""
_REFUSED = frozenset({"KUBE004", "KUBE008", "KUBE016", "KUBE021"})
"""What the API server refuses. The linter's other errors are warnings here."""


@dataclass(slots=True)
class ApplicationResults:
    """The findings, the texts by file name, and whether each `ENVIRONMENT/APPLICATION` was checked completely."""

    findings: list[Diagnostic] = field(default_factory=list)
    sources: dict[str, str] = field(default_factory=dict)
    checked: dict[str, bool] = field(default_factory=dict)


def check_applications(
    specs: Sequence[Environment], environments: Sequence[Rendered], rendered: Path, today: dt.date
) -> ApplicationResults:
    """Check the applications and own add-ons of `specs`. Those of other `environments` get a notice."""
    results = ApplicationResults()
    for env in specs:
        for at, app in list_connection_owners(env.spec).items():
            if isinstance(app, EksAddon):
                continue
            contents = read_application(env, app, rendered)
            findings, bundle = list(contents.findings), Bundle(tuple(contents.objects), CUSTOM_TEMPLATES)
            span = env.document.span_of((*at, "path") if app.path else (*at, "chart", "version"))
            if isinstance(app, OwnAddon):
                findings += _check_addon(Installation(env, app, at, bundle), contents, span)
            elif contents.objects:
                findings += _check_folder(Folder(env, app, bundle), today)
            results.findings += (move_to_template(finding, contents) for finding in findings)
            results.sources |= contents.texts
            results.checked[f"{env.name}/{app.name}"] = not contents.omissions
            for reason in contents.omissions:
                message = f"not checked in `{app.name}`: {reason}"
                severity = Severity.INFO if contents.is_out_of_reach else Severity.WARNING
                results.findings.append(report(NOT_CHECKED, message, span, contents.fix, severity))
            results.findings += _note_origin(app.name, contents, span)
    for summary in () if specs else (environment.summary for environment in environments):
        for name in (
            f"{summary.name}/{name}" for name, part in summary.components.items() if part.source or part.addon
        ):
            results.checked[name] = False
            message, fix = f"the application {name} was not checked", "run `check` on a folder of valid specs"
            results.findings.append(report(NOT_CHECKED, message, None, fix, Severity.INFO))
    return results


def _note_origin(name: str, contents: Contents, span: Span) -> Iterator[Diagnostic]:
    if contents.origin:
        message = f"`{name}` was read at {contents.origin}, and not in the working tree"
        yield report(NOT_CHECKED, message, span, "a change is checked once `revision` has it", Severity.INFO)


def _check_addon(subject: Installation, contents: Contents, span: Span) -> Iterator[Diagnostic]:
    yield from check_addon(subject)
    for caller in dict.fromkeys(str(caller) for caller, ports in subject.list_calls() if not ports):
        contents.omissions.append(f"the port of {caller}, whose Service or pods are not among its objects")
    message = f"not checked in `{subject.addon.name}`: its images, and the rights of its roles and IAM policies"
    yield report(NOT_CHECKED, message, span, "review them before each upgrade", Severity.INFO)


def _check_folder(folder: Folder, today: dt.date) -> Iterator[Diagnostic]:
    rules = rules_in(__name__.rpartition(".")[0])
    # Only a finding with a subject can be suppressed. Several backends may lead to the same one.
    found = {rule.report(finding): finding.subject for rule in rules for finding in rule.check(folder)}
    yield from (finding for finding, subject in found.items() if subject is None)
    suppressible = [(subject, finding) for finding, subject in found.items() if subject]
    for policy in folder.bundle.of("NetworkPolicy"):
        yield from read_policy(policy)[1]
    # Apart from the linter, because an annotation that suppresses a finding does not get a pod admitted.
    yield from (finding for _, finding in podsecurity.diagnostics(folder.bundle, Profile.RESTRICTED))
    for finding in check_bundle(folder.bundle, today, profile=Profile.PRIVILEGED, found=suppressible):
        if finding.is_error and finding.code not in _REFUSED:
            yield replace(finding, severity=Severity.WARNING)
        elif finding.code != _NO_POLICY:
            yield finding
