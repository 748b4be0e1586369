"""Every control is mapped, and each check is tied to its controls by a seeded violation."""

import json
import shutil
from collections import Counter
from itertools import filterfalse
from pathlib import Path

import pytest

from sightline_compliance.assessment.assessor import assess
from sightline_compliance.discovery import find_checks
from sightline_compliance.evidence.check_runner import observe
from sightline_compliance.evidence.history import read_history
from sightline_compliance.evidence.writer import open_signer, record_run
from sightline_compliance.frameworks import load_controls, load_frameworks
from sightline_compliance.project.spec import VERSION
from sightline_compliance.project_loader import load_configuration
from sightline_core.durations import parse_seconds
from sightline_signing.key_files import generate
from tests.compliance import company
from tests.compliance.assessment.controls_page import list_automated, list_checked, render_page
from tests.compliance.assessment.reports import NO_REPORT, REPORTS
from tests.support.golden import hold


def test_the_catalogues_are_complete():
    """Each control is in a group, and says what remains for people."""
    controls = load_controls().values()
    assert Counter(control.framework for control in controls) == {"iso27001": 93, "ssdf": 42, "samm": 90}
    assert [each.id for each in controls if each.group not in load_frameworks()[each.framework].groups] == []
    assert [control.id for control in controls if not control.declare] == []


def test_only_a_control_whose_checks_can_pass_is_provable():
    """A dispensable check is one of the control's own, and never its only one."""
    for name in list_automated():
        own = {
            check.id: check for check in find_checks().values() if name in check.controls and not check.supplementary
        }
        assert set(load_controls()[name].dispensable) < own.keys(), name
        assert not any(check.declared for check in own.values()), name


def test_each_control_is_related_or_says_why_not():
    """Relations are symmetric, and lead to other frameworks."""
    controls = load_controls()
    assert [name for name, each in controls.items() if bool(each.related) == bool(each.unrelated)] == []
    for name, control in controls.items():
        for other in map(controls.get, control.related):
            assert (name in other.related, other.framework != control.framework) == (True, True), (name, other.id)


def test_each_check_has_a_violation_and_known_controls():
    """It says which part of each it shows, and how to fix a failure."""
    assert sorted(company.VIOLATIONS) == list(find_checks())
    for name, check in find_checks().items():
        assert check.controls, name
        assert set(check.controls) <= set(load_controls()), name
        assert all([*check.controls.values(), check.fix, parse_seconds(check.max_age)]), name


def test_the_page_of_controls_has_the_computed_counts():
    """It is generated from the checks."""
    hold(Path(__file__).parents[3] / "docs/compliance/controls.md", render_page())


def run_all(root):
    """Run, sign, verify and assess, as the commands do."""
    reading = load_configuration(root / "compliance.yaml", for_run=True)
    assert reading.findings == []
    configuration, now = reading.configuration, company.NOW
    observations = observe(configuration, configuration.checks.values(), lambda: now, {})
    record_run(configuration, observations, open_signer(configuration, now), lambda: now)
    return assess(configuration, read_history(configuration, now), now)


@pytest.fixture(scope="module")
def good(tmp_path_factory):
    root = company.build(tmp_path_factory.mktemp("company")).parent
    return root, run_all(root)


def list_not_passed(assessment):
    best = {name: "declared" if check.declared else "passed" for name, check in find_checks().items()}
    return {
        name: (item.detail, item.problems, item.declared)
        for name, item in assessment.evidence.items()
        if item.state != best[name]
    }


@pytest.mark.costly
@pytest.mark.slow
def test_the_good_company_proves_exactly_the_automated_controls(good):
    """Every check passes, and has read something."""
    _, assessment = good
    assert list_not_passed(assessment) == {}
    assert {name for name, verdict in assessment.verdicts.items() if verdict.status == "proven"} == list_automated()
    for name in ("ssdf:PW.6.1", "iso27001:A.5.26", "iso27001:A.8.12"):
        verdict = assessment.verdicts[name]
        assert (verdict.status, verdict.implemented) == ("partly-proven", "partly")
        assert "cover only a part of this control" in verdict.reason
    assert [name for name, each in assessment.evidence.items() if not each.observation.inputs] == []


@pytest.mark.slow
def test_every_check_that_reads_a_report_is_in_the_table_of_bad_reports(good):
    """Every input counts as a report, unless `NO_REPORT` says what else it is."""
    inputs = {name: item.observation.inputs for name, item in good[1].evidence.items()}
    readers = {name: reports for name, read in inputs.items() if (reports := [*filterfalse(NO_REPORT.match, read)])}
    listed = {name for report in REPORTS.values() for name in report.checks}
    assert {name: reports for name, reports in readers.items() if name not in listed} == {}


@pytest.mark.slow
def test_one_of_two_tools_is_enough_if_the_other_is_switched_off(tmp_path):
    """Static analysis by SARIF replaces GitHub's code scanning. Without either, the dynamic analysis proves nothing."""
    run = {"tool": {"driver": {"name": "ruff"}}, "invocations": [{"endTimeUtc": "2026-06-15T00:00:00Z"}], "results": []}
    run["artifacts"] = [{"location": {"uri": "a.py"}}]
    generate(tmp_path / "key")
    (tmp_path / "a.sarif").write_text(json.dumps({"version": "2.1.0", "runs": [run]}))
    (tmp_path / "src").mkdir()
    (tmp_path / "src/a.py").write_text("pass")
    dynamic = run | {"tool": {"driver": {"name": "ZAP"}}, "artifacts": [{"location": {"uri": "https://shop.test/"}}]}
    (tmp_path / "b.sarif").write_text(json.dumps({"version": "2.1.0", "runs": [dynamic]}))
    analysis = {"static": ["a.sarif"], "dynamic": ["b.sarif"], "targets": ["shop.test"]}
    fields = {"version": VERSION, "system": "shop", "keys": [{"public": "key.pub", "private": "key"}]}
    fields["development"] = {"source": "src", "analysis": analysis}
    for off, status in (
        ([], "partly-proven"),
        (["code-scanning-*"], "proven"),
        (["code-scanning-*", "static-*"], "partly-proven"),
    ):
        checks = {name: {"not_applicable": "We do not use it."} for name in off}
        (tmp_path / "compliance.yaml").write_text(json.dumps(fields | {"checks": checks}))
        assert run_all(tmp_path).verdicts["samm:V-ST-1-A"].status == status


@pytest.mark.slow
@pytest.mark.parametrize("name", list(find_checks()))
def test_a_violation_flips_exactly_the_controls_of_its_check(name, good, tmp_path):
    """All checks run again, and only this one fails."""
    root, before = good
    copy = shutil.copytree(root, tmp_path / "company", symlinks=True)
    company.VIOLATIONS[name](copy, company.NOW)
    after = run_all(copy)
    # A scan that proves nothing fails every check that reads it.
    failed = set(REPORTS["scan"].checks) if name == "vulnerability-scans" else {name}
    assert (set(list_not_passed(after)), after.evidence[name].state) == (failed, "failed"), list_not_passed(after)
    pairs = {control: (before.verdicts[control].status, verdict.status) for control, verdict in after.verdicts.items()}
    flipped = {control: pair[1] for control, pair in pairs.items() if pair[0] != pair[1]}
    assert flipped == dict.fromkeys(list_checked(lambda check: check.id in failed), "not-satisfied")
