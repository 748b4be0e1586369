"""Compiles a journey or a probe, and checks the test as `sightline datadog check` would."""

from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

from sightline_datadog.checks import check as check_documents
from sightline_datadog.document_files import file_name, read
from sightline_datadog.documents import Document, Kind
from sightline_synthetics.check_model import Check
from sightline_synthetics.datadog_tests.journey_tests import compile_journey
from sightline_synthetics.datadog_tests.model import Compiled, Destination, Fidelity, Json, unsupported
from sightline_synthetics.datadog_tests.probe_tests import compile_probe
from sightline_synthetics.journeys.model import Journey
from sightline_synthetics.probes.model import Probe
from sightline_synthetics.results import Verdict

if TYPE_CHECKING:
    from sightline_synthetics.runner import Runner

OBSERVER = "sightline_synthetics.datadog_tests.observer:Observer"


def compile_check(check: Check, runner: Runner, destination: Destination, *, strict: bool = False) -> Compiled:
    """Return the test of a probe, or of a journey, which is run for that. With `strict`, only an exact one.

    Raises:
        SightlineError: the check has no target, or no browser is installed.
    """
    target = runner.find_target(check)
    if isinstance(check, Probe):
        compiled = compile_probe(check, target, destination)
    elif isinstance(check, Journey):
        run, observed = runner.journeys.run_observed(check, target, observer=OBSERVER)
        if run.verdict is not Verdict.PASSED:
            return Compiled(name=check.name, error=f"its run ended as `{run.cause}`", failed_run=run)
        compiled = compile_journey(check, cast("dict[str, Any]", observed), destination)
    else:
        raise TypeError(f"unknown kind of check: {check.kind}")
    findings = check_documents([make_document(compiled)]) if compiled.body else []
    if errors := [finding.message for finding in findings if finding.is_error]:
        return replace(compiled, body=None, error=f"Datadog would refuse the test: {'; '.join(errors)}")
    warnings = [unsupported(finding.code, f"{finding.message}; {finding.help}") for finding in findings]
    compiled = replace(compiled, settings=(*compiled.settings, *warnings))
    if strict and any(step.fidelity is not Fidelity.EXACT for step in compiled.steps):
        return replace(compiled, body=None, error=compiled.error or "not every step is exact (--strict)")
    if strict and any(item.fidelity is Fidelity.UNSUPPORTED for item in compiled.settings):
        return replace(compiled, body=None, error=compiled.error or "a setting is unsupported (--strict)")
    return compiled


def make_document(compiled: Compiled) -> Document:
    """Return the document of a compiled test. Its key is the name of the journey or probe."""
    return Document(Kind.SYNTHETICS, compiled.name, compiled.body or {})


def read_earlier_test(directory: Path, name: str) -> Json | None:
    """Return the test that a directory has for a journey or probe; None if there is none, or its file is malformed."""
    file = directory / file_name(Document(Kind.SYNTHETICS, name, {}))
    documents = read([file])[0] if file.is_file() else []
    return dict(documents[0].body) if documents else None
