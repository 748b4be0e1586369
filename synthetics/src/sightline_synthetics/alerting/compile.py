"""Builds all documents for the checks of a directory."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Severity, has_errors
from sightline_datadog.directory import file_name, to_json
from sightline_slo.compile import Options, compile_specs
from sightline_slo.model import Backend
from sightline_synthetics.alerting.monitors import build_monitors
from sightline_synthetics.alerting.objectives import write_spec

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from sightline_core.diagnostics import Diagnostic
    from sightline_datadog.documents import Document
    from sightline_synthetics.alerting.policy import Policy
    from sightline_synthetics.checks import Catalog, Check

SPEC_FILE = "slo/journeys.yaml"
"""In a folder of its own, because `sightline datadog` takes each YAML file of a directory for a document."""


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


def compile_alerts(catalog: Catalog, policy: Policy) -> Alerts:
    """Return the monitors and SLOs of the checks that the policy covers."""
    checks = tuple(filter(policy.covers, catalog.checks.values()))
    documents = [monitor for check in checks for monitor in build_monitors(check, policy)]
    findings, sources = catalog.findings, dict(catalog.sources)
    if checks and policy.objective is not None:
        sources[SPEC_FILE] = write_spec(checks, policy)
        compiled = compile_specs({SPEC_FILE: sources[SPEC_FILE]}, Options(backends=(Backend.DATADOG,)))
        documents += compiled.documents
        # Infos say how the spec is converted, and its reader has not written it.
        findings += tuple(each for each in compiled.findings if each.severity is not Severity.INFO)
    if has_errors(findings):
        return Alerts(findings=findings, sources=sources)
    return Alerts(checks, tuple(documents), findings, sources)
