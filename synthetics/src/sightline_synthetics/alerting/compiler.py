"""Builds the monitors and SLOs for the checks of a directory. The SLOs are written as a spec of `sightline slo`."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Diagnostic, Severity, has_errors
from sightline_core.yaml_writer import dump
from sightline_datadog.document_files import file_name, to_json
from sightline_datadog.documents import Document
from sightline_slo.compiler import Options, compile_specs
from sightline_slo.model import Backend
from sightline_synthetics.alerting.monitors import build_monitors
from sightline_synthetics.alerting.policy import HANDLE, Policy, escape_text, escape_url
from sightline_synthetics.alerting.site_monitors import MIN_CHECKS, build_site_monitors

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Catalog, Check

SPEC_FILE = "slo/journeys.yaml"
"""In a folder of its own, because `sightline datadog` takes each YAML file of a directory for a document."""

_MIN_FAILURES = 3
_HEADER = "# Made by `sightline journeys monitors`; changes here are lost.\n"


@dataclass(frozen=True, slots=True)
class Alerts:
    """The watched checks and their documents. There are none after an error: a push would delete the missing ones."""

    checks: tuple[Check, ...] = ()
    documents: tuple[Document, ...] = ()
    findings: tuple[Diagnostic, ...] = ()
    sources: Mapping[str, str] = field(default_factory=dict)

    def list_files(self) -> Iterator[tuple[str, str]]:
        """Yield the name and the text of each file."""
        yield from ((file_name(document), to_json(document)) for document in self.documents)
        if SPEC_FILE in self.sources:
            yield SPEC_FILE, self.sources[SPEC_FILE]


def compile_alerts(catalog: Catalog, policy: Policy, name_suffix: str = "") -> Alerts:
    """Return the monitors and SLOs of the checks that the policy covers; `name_suffix` is for the names of SLOs."""
    checks = tuple(filter(policy.covers, catalog.checks.values()))
    if len(checks) < MIN_CHECKS:
        policy = replace(policy, combine_as="")
    if policy.combine_as:
        documents = list(build_site_monitors(checks, policy))
    else:
        documents = [monitor for check in checks for monitor in build_monitors(check, policy)]
    findings, sources = catalog.findings, dict(catalog.sources)
    if checks and policy.objective is not None:
        sources[SPEC_FILE] = _write_spec(checks, policy)
        options = Options(backends=(Backend.DATADOG,), name_suffix=name_suffix)
        compiled = compile_specs({SPEC_FILE: sources[SPEC_FILE]}, options)
        documents += compiled.documents
        # Infos say how the spec is converted, and its reader has not written it.
        findings += tuple(finding for finding in compiled.findings if finding.severity is not Severity.INFO)
    if has_errors(findings):
        return Alerts(findings=findings, sources=sources)
    return Alerts(checks, tuple(documents), findings, sources)


def _write_spec(checks: Sequence[Check], policy: Policy) -> str:
    """Return the text of a spec with an SLO for each check."""
    slos = [_describe(check, policy) for check in checks]
    return _HEADER + dump({"version": "sightline/v1", "service": "journeys", "slos": slos})


def _describe(check: Check, policy: Policy) -> dict[str, Any]:
    locations = policy.list_locations(check)
    handles = list(policy.notify_tickets)
    if not handles and not policy.combine_as:  # or one outage would send the pager a ticket for each check
        handles = policy.list_handles(check)
    allowed_per_day = 86_400 / check.every_s * (100 - (policy.objective or 0)) / 100
    location = {"location": locations[0]} if len(locations) == 1 else {}
    known = {
        "owner": check.owner[1:] if HANDLE.fullmatch(check.owner) else escape_text(check.owner),
        "runbook": escape_url(check.runbook),
    }
    return {
        "name": f"{check.name}runs" if check.name.endswith("-") else check.name,
        "description": f"Runs of {check.name} that passed, of those with an answer.",
        "objective": policy.objective,
        "sli": {"journey": {"name": check.name, "env": policy.env, **location}},
        **{name: value for name, value in known.items() if value},
        # The check's own monitor pages. By the ratio of so few runs, a single failure would.
        "alerting": {"page_alert": {"disable": True}, **({"notify": handles} if handles else {})},
        **({"guard": {"min_failures": _MIN_FAILURES}} if allowed_per_day < 1 else {}),
    }
