"""Each finding is as described on its page."""

import datetime as dt
from collections.abc import Sequence

import pytest

from sightline_core.diagnostic_printer import render
from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_slo.compiler import Compiled, Options, compile_specs
from sightline_slo.files.specs import read
from sightline_slo.gate import evaluation, policy
from sightline_slo.model import Backend
from sightline_slo.status.model import SloStatus, State
from sightline_slo.testing.outage import OutageTester
from tests.support.check_pages import EXAMPLES, assert_finding, examples, good, hold_answer


def options(name: str) -> Options:
    """Return the options for an example: some findings require a target backend or an output format."""
    form = "openslo" if name.startswith("SLO028") else None
    return Options(backends=(Backend.DATADOG,) if name.startswith(("SLO021", "SLO022")) else (), output=form)


def answered(name: str) -> tuple[Sequence[Diagnostic], str]:
    """Return the findings of a file, and the printed output."""
    try:
        sources = read([name])
    except SightlineError as error:
        return [error.diagnostic()], error.frame()
    compiled = compile_specs(sources, options(name))
    findings = list_findings(compiled)
    return findings, render(findings, sources)


def list_findings(compiled: Compiled) -> list[Diagnostic]:
    """Return the findings of the compiler; without any, those of the test of the monitors."""
    results = () if compiled.findings else map(OutageTester().test, compiled.slos)
    return [*compiled.findings, *(finding for result in results if result for finding in result.findings)]


@pytest.mark.parametrize("name", [*examples("SLO"), *examples("CORE")])
def test_the_bad_example_has_only_this_finding(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(EXAMPLES)
    code = name.partition(".")[0]
    findings, answer = answered(name)
    assert [finding.code for finding in findings] == [code]
    hold_answer(code, answer)


@pytest.mark.parametrize("name", [*examples("SLO"), *examples("CORE")])
def test_the_good_example_has_no_findings(name: str) -> None:
    """It compiles."""
    ((language, _, text),) = good(name.partition(".")[0])
    assert language == "yaml"
    compiled = compile_specs({"good.yaml": text}, options(name))
    assert list_findings(compiled) == []
    assert compiled.slos
    # What Prometheus alone measures makes no document of Datadog's.
    assert compiled.documents or all(Backend.DATADOG not in slo.sli for slo in compiled.slos)


SEEN = [SloStatus("payments-success", "payments", "success", 86400, 99.0, State.OK, 99.9, 90.0)]
"""The SLOs that a gate has before it."""
TODAY = dt.date(2026, 11, 25)


def check_example(text: str, name: str) -> list[Diagnostic]:
    """Return the printed output for a policy."""
    made, findings = policy.read(text, name)
    if made is None:
        return findings
    return [*findings, *evaluation.find_unused_rules(made, SEEN), *evaluation.find_unused_exceptions(made, SEEN, TODAY)]


@pytest.mark.parametrize("name", examples("GATE"))
def test_the_bad_policy_has_only_this_finding(name: str) -> None:
    code, text = name.partition(".")[0], (EXAMPLES / name).read_text()
    findings = check_example(text, name)
    assert_finding(code, findings, {name: text})


@pytest.mark.parametrize("name", examples("GATE"))
def test_the_good_policy_has_no_findings(name: str) -> None:
    """It is read without warnings."""
    ((language, _, text),) = good(name.partition(".")[0])
    assert language == "yaml"
    assert check_example(text, "good.yaml") == []
