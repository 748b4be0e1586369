"""Only a sound report proves, and exceptions and other tools' verdicts reach exactly their controls."""

import json
import re
from dataclasses import replace

import pytest

from sightline_compliance import project_loader
from sightline_compliance.discovery import find_checks
from sightline_compliance.evidence.check_runner import observe
from tests.compliance import company
from tests.compliance.assessment.reports import REPORTS
from tests.compliance.assessment.small import BACKUP, HEAD, POLICY, REVIEW
from tests.compliance.operations.company.writing import ACCOUNT, describe_finding


@pytest.fixture(scope="module")
def configuration(tmp_path_factory):
    file = company.build(tmp_path_factory.mktemp("company"), eks=False)
    return project_loader.load_configuration(file, for_run=True).configuration


def list_proving(configuration, names):
    """Checks that are always declared are held to the rule, too."""
    checks = [replace(configuration.checks[name], declared="") for name in names]
    observations = list(observe(configuration, checks, lambda: company.NOW, {}))
    assert not [seen.summary for seen in observations if "crashed" in seen.summary]
    return tuple(seen.check for seen in observations if seen.outcome == "passed" and not seen.declared)


@pytest.mark.parametrize("fault", ["none", "empty", "stale", "failed", "foreign"])
@pytest.mark.parametrize("kind", REPORTS)
def test_only_a_sound_report_proves(kind, fault, configuration):
    """`test_violations.py` fails if a check that reads a report is not in this table."""
    report = REPORTS[kind]
    texts = {file: file.read_text() for file in configuration.root.glob(report.files)}
    change = getattr(report, fault, ("", ""))
    try:
        for file, text in texts.items():
            change(configuration.root) if callable(change) else file.write_text(re.sub(*change, text))
        assert list_proving(configuration, report.checks) == (report.checks if fault == "none" else ())
    finally:
        for file, text in texts.items():
            file.write_text(text)


@pytest.fixture
def use(small, monkeypatch):
    """Give the small project a built-in check and files."""

    def add(name, files, **fields):
        monkeypatch.setattr(project_loader, "find_checks", lambda: {name: find_checks()[name]})
        for file, content in files.items():
            (small.root / file).write_text(content if isinstance(content, str) else json.dumps(content))
        small.configure(**fields)

    return add


@pytest.mark.parametrize(
    ("expires", "status"), [(None, "declared"), ("2999-01-01", "declared"), ("2026-06-15", "partly proven")]
)
def test_an_exception_proves_only_until_a_near_end(expires, status, small, use):
    """It stands beside the status in any case. A digest shows no up-to-date tool, so PW.6.1 is never proven."""
    entry = {"check": "base-images", "where": "Dockerfile", "reason": "Soon.", "owner": "Team A", "expires": expires}
    use("base-images", {"Dockerfile": "FROM a"}, development={"source": ".", "accepted": [entry]})
    small.record("base-images")
    assert (small.code, "CMP008" in small.err) == (0, not expires)
    small.call("status", "ssdf:PW.6.1")
    assert small.out.startswith(f"{status} ssdf:PW.6.1 (with 1 exception)")
    assert "exception: Dockerfile:1: a has no digest (accepted by Team A " in small.out
    assert small.status("ssdf:PW.6.1", "--at", "2026-06-16") == status.replace("partly proven", "not-satisfied")


def test_one_test_under_a_wildcard_is_declared_with_a_warning(small, use):
    """The check still passes."""
    report = '<testsuite timestamp="2026-06-15T00:00:00Z"><testcase classname="t" name="test_true"/></testsuite>'
    use("fuzz-tests", {"a.xml": report}, development={"tests": {"reports": ["a.xml"], "fuzz": ["*.*"]}})
    small.record("fuzz-tests")
    assert (small.code, "CMP008" in small.err, small.status("samm:V-RT-1-B")) == (0, True, "declared")


def test_a_plug_in_that_read_nothing_is_declared(small):
    """Its verdict is the project's own word."""
    (small.root / "own.py").write_text(
        f"{HEAD}a = check('a', 'A', controls={{'{REVIEW}': 'A.'}})(lambda _: Result('ok'))"
    )
    assert small.run()["controls"][REVIEW]["status"] == "declared"


def test_strict_accepts_a_switched_off_check_only_with_a_declaration(small):
    """The control stays partly proven."""
    small.configure(checks={"restore": {"not_applicable": "The provider restores."}})
    small.record()
    assert (small.status(BACKUP, "--strict"), small.code) == ("partly-proven", 0)
    assert small.call("status", BACKUP, "--strict", "--at", "2026-06-18") == 1


def test_findings_reach_the_controls_that_they_name(small, use):
    """Passes alone prove none, and those of a failed check become stale like any other."""
    findings = [
        describe_finding(small.now, "FAIL", ["A.8.5"]),
        describe_finding(small.now, "PASS", ["A.8.5", "A.8.13", "A.5.1", "A.8.7", "A.8.8"]),
        describe_finding(small.now, "FAIL", ["A.8.7"], severity="Low"),
        describe_finding(small.now, "MANUAL", ["A.8.8"]),
        describe_finding(small.now, "FAIL", ["A.8.9"], status="Suppressed"),
        describe_finding(small.now, "FAIL", ["A.8.13"], cloud={"account": {"uid": "2"}}),
    ]
    use("cloud-findings", {"a.json": findings}, operations={"cloud": {"findings": ["a.json"], "accounts": [ACCOUNT]}})
    controls = small.run()["controls"].items()
    assert {
        name: (one["status"], len(one["exceptions"])) for name, one in controls if "cloud-findings" in one["checks"]
    } == {
        "iso27001:A.5.23": ("not-satisfied", 1),
        "iso27001:A.8.5": ("not-satisfied", 0),
        "iso27001:A.8.9": ("declared", 1),
        POLICY: ("partly-proven", 0),
        BACKUP: ("proven", 0),
    }
    small.call("status")
    assert "not satisfied: iso27001:A.5.23, iso27001:A.8.5\n" in small.out
    assert small.status(POLICY, "--at", "2026-06-30") == "not-satisfied"


def test_no_control_needs_a_supplementary_check(small, use):
    """One that is not configured is left out."""
    use("scorecard", {})
    assert small.run()["controls"][REVIEW]["status"] == "proven"


def test_suppressions_in_manifests_are_exceptions_until_they_end(configuration):
    """Without an end, the check is declared."""
    file = configuration.root / "operations/kubernetes/billing.yaml"
    text, states = file.read_text(), []
    for end in ("", " (until 2026-07-01)", " (until 2026-01-01)"):
        note = f"metadata: {{annotations: {{sightline/suppress-KUBE010: a tag{end}}}, "
        file.write_text(text.replace("metadata: {", note, 1))
        (seen,) = observe(configuration, [configuration.checks["images-pinned"]], lambda: company.NOW, {})
        states.append((len(seen.exceptions), bool(seen.declared)))
    file.write_text(text)
    assert states == [(1, True), (1, False), (0, False)]
