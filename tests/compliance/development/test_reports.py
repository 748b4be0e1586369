"""Reports of tests, coverage, analysers and vulnerability scanners."""

import os
import subprocess
from datetime import UTC, datetime

import pytest

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from tests.compliance.development.github import ago
from tests.signing.sbom.advisories import install_database
from tests.signing.sbom.documents import write_sbom
from tests.support.servers.fixtures import require
from tests.support.servers.program import need

CASE = '<testcase classname="a" name="b"/>'


def write_junit(shop, body, days=1):
    text = f'<testsuite timestamp="{ago(shop.now, days)}">{body}</testsuite>'
    return shop.write({"junit.xml": text}, tests={"reports": ["*.xml"], "fuzz": ["a.*", "c.d[1]"]})


@pytest.mark.parametrize(
    ("body", "days", "problem"),
    [
        (f"<testsuite>{CASE}</testsuite>", 1, None),
        (CASE, 8, "junit.xml is 8 days old; the limit is 7d"),
        (CASE, -2, "junit.xml is dated 2026-06-17, in the future"),
        ("", 1, "no test passed"),
        ('<testcase name="a" status="notrun"/><testcase name="b"><skipped/></testcase>', 1, "no test passed"),
        (f'{CASE}<testcase name="login[secret]"><error>secret</error></testcase>', 1, "login failed"),
        (f'{CASE}<testsuite errors="1"/>', 1, "junit.xml: it counts failures or errors that belong to no test"),
    ],
)
def test_a_report_of_tests_must_be_recent_and_have_passes_only(body, days, problem, shop):
    """Parameters and messages stay out of the evidence."""
    assert write_junit(shop, body, days).problems("tests-pass") == ([problem] if problem else [])


def test_each_pattern_of_a_suite_needs_a_test_that_passed(shop):
    """Brackets in a pattern are text."""
    assert write_junit(shop, CASE).problems("fuzz-tests") == ["fuzz: no test matches c.d[1]"]
    assert write_junit(shop, CASE + '<testcase classname="c" name="d[1]"/>').problems("fuzz-tests") == []


def test_a_report_of_another_commit_or_of_unknown_age_fails(shop):
    """Without a date, the time of the file counts, unless it is committed."""
    undated = f"<testsuite>{CASE}</testsuite>"
    commit = shop.write({"junit.xml": undated}, source=".", tests={"reports": ["junit.xml"]}).commit()
    for name, problems in (
        ("junit.xml", ["junit.xml has no date and is committed, so its age is unknown"]),
        ("new", []),
    ):
        shop.write({name: undated}, tests={"reports": [name]})
        assert shop.problems("tests-pass") == problems
    for stated, count in ((commit[:10], 0), ("0" * 40, 1)):
        write_junit(shop, f'<properties><property name="git.commit" value="{stated}"/></properties>{CASE}')
        assert len(shop.problems("tests-pass")) == count


@pytest.mark.slow
def test_a_report_must_be_newer_than_the_commit(shop):
    """By its own time and by that of its file, unless it names the commit. Committing the evidence does not count."""
    commit = shop.write({"a.py": "a", ".gitignore": "*.xml\n*.sarif\nlcov"}, source=".").commit()
    shop.write({"evidence/000001/run.dsse.json": "{}"}).commit(days=0)
    result = write_junit(shop, CASE).run("tests-pass")
    assert (result.problems, f"at commit {result.facts['commit'][:12]}" in result.summary) == ([], True)
    late = f"was written at 2026-06-12T12:00:00+00:00, before commit {commit[:12]} of 2026-06-13T12:00:00+00:00"
    assert write_junit(shop, CASE, days=3).problems("tests-pass") == [f"junit.xml {late}"]
    named = f'<properties><property name="git.commit" value="{commit}"/></properties>{CASE}'
    assert write_junit(shop, named, days=3).problems("tests-pass") == []
    one = {"tool": {"driver": {"name": "tool"}}, "invocations": [{"endTimeUtc": ago(shop.now, 3)}], "results": []}
    files = {"a.sarif": {"version": "2.1.0", "runs": [one]}, "lcov": "SF:a.py\nDA:1,1\nend_of_record"}
    shop.write(files, tests={"coverage": ["lcov"]}, analysis={"static": ["a.sarif"], "dynamic": ["a.sarif"]})
    os.utime(shop.root / "lcov", (shop.now.timestamp() - 3 * 86_400,) * 2)
    found = [shop.problems(name) for name in ("test-coverage", "static-analysis", "dynamic-analysis")]
    assert found == [[f"lcov {late}"], [f"a.sarif {late}"], []]


@pytest.mark.parametrize(
    ("rules", "fields", "scope"),
    [
        ([], {}, None),
        ([{"id": "R1"}], {"artifacts": []}, None),
        ([{"id": "R1"}], {}, "scope not stated"),
        ([], {"artifacts": [{"location": {"uri": "a.py"}}]}, "1 file listed"),
    ],
)
def test_sarif_without_results_must_show_that_something_was_analysed(rules, fields, scope, shop):
    """The first is what ruff writes, for clean code and for an empty folder alike."""
    one = {"tool": {"driver": {"name": "tool", "rules": rules}}, "results": []} | fields
    shop.write({"a.sarif": {"version": "2.1.0", "runs": [one]}}, analysis={"static": ["a.sarif"]})
    result = shop.run("static-analysis")
    assert ["examined anything" in problem for problem in result.problems] == ([] if scope else [True])
    assert not scope or result.summary.startswith(f"tool ({scope})")


def test_entities_are_refused(shop):
    """They could fill the memory."""
    shop.write({"a.xml": '<!DOCTYPE a [<!ENTITY b "c">]><testsuite>&b;</testsuite>'}, tests={"reports": ["a.xml"]})
    with pytest.raises(SightlineError, match="invalid XML"):
        shop.run("tests-pass")


@pytest.mark.parametrize(
    "text",
    [
        "SF:a.js\nDA:1,1\nDA:2,0\nDA:3,0\nLH:3\nend_of_record\nSF:a.js\nDA:2,5\nend_of_record\n",
        "mode: set\na.go:1.1,2.2 2 0\na.go:3.1,4.2 1 0\na.go:1.1,2.2 2 1\n",
        (
            '<!DOCTYPE report PUBLIC "-//JACOCO//DTD Report 1.1//EN" "report.dtd"><report><group><package name="a">'
            '<sourcefile name="A.java"><line nr="1" ci="2"/><line nr="2" ci="1"/><line nr="3" ci="0"/></sourcefile>'
            "</package></group></report>"
        ),
        (
            '<coverage line-rate="1"><packages><package><classes><class filename="a"><lines>'
            '<line number="1" hits="1"/><line number="2" hits="9"/><line number="3" hits="0"/></lines>'
            "</class></classes></package></packages></coverage>"
        ),
    ],
    ids=["lcov", "go", "jacoco", "cobertura"],
)
def test_coverage_is_counted_from_the_lines(text, shop):
    """A line that is listed twice counts once, and stated totals not at all."""
    shop.write({"report": text}, tests={"coverage": ["report"], "min_coverage": 66.7})
    assert shop.problems("test-coverage") == ["66.6 % is below 66.7 %"]


@pytest.mark.parametrize(
    ("result", "severity"),
    [
        ({"ruleId": "scored", "level": "note"}, "critical"),
        ({"ruleIndex": 0}, "high"),
        ({"ruleId": "strict", "level": "warning"}, None),
        ({"ruleId": "unknown"}, None),
        ({"ruleId": "strict", "kind": "pass"}, None),
        ({"ruleId": "strict", "suppressions": [{"kind": "inSource"}]}, None),
        ({"ruleId": "strict", "suppressions": []}, "high"),
        ({"ruleId": "strict", "suppressions": [{"kind": "external", "status": "underReview"}]}, "high"),
    ],
)
def test_the_severity_in_sarif_is_the_score_or_else_the_level(result, severity, shop):
    """Neither the message nor the login and the query of a URL are quoted."""
    driver = {"name": "tool", "rules": [{"id": "strict", "defaultConfiguration": {"level": "error"}}]}
    extension = {"rules": [{"id": "scored", "properties": {"security-severity": "9.1"}}]}
    place = {"physicalLocation": {"artifactLocation": {"uri": "https://a:secret@shop.test/cart?key=secret"}}}
    one = {"tool": {"driver": driver, "extensions": [extension]}, "invocations": [{"endTimeUtc": ago(shop.now, 1)}]}
    one["results"] = [result | {"locations": [place], "message": {"text": "secret"}}]
    shop.write({"a.sarif": {"version": "2.1.0", "runs": [one]}}, analysis={"dynamic": ["a.sarif"]})
    expected = [f"/cart: {result.get('ruleId', 'strict')} ({severity})"] if severity else []
    assert shop.problems("dynamic-analysis") == expected


@pytest.mark.parametrize(("successful", "results"), [(False, []), (True, None)])
def test_a_tool_that_did_not_finish_found_nothing_in_vain(successful, results, shop):
    """In SARIF, missing results are not an empty list of them."""
    invocation = {"endTimeUtc": ago(shop.now, 1), "executionSuccessful": successful}
    one = {"tool": {"driver": {"name": "tool"}}, "invocations": [invocation], "results": results}
    shop.write({"a.sarif": {"version": "2.1.0", "runs": [one]}}, analysis={"static": ["a.sarif"]})
    assert shop.problems("static-analysis") == ["a.sarif: tool did not finish"]


@pytest.mark.parametrize(
    ("earlier", "fields", "late"),
    [
        ({}, {}, "no earlier scan shows that it is new"),
        ({}, {"PublishedDate": "2026-06-01T00:00:00Z"}, None),
        ({}, {"VendorIDs": ["CVE-2026-0000"]}, "known for up to 165.5 days; the limit is 30d"),
        ({20: False}, {"PublishedDate": "2020-01-01T00:00:00Z"}, None),
        ({50: False}, {}, "known for up to 50 days; the limit is 30d"),
        ({60: False, 50: True, 5: False}, {}, "known for up to 60 days; the limit is 30d"),
        ({40: True}, {"PublishedDate": "2026-06-01T00:00:00Z"}, "known for up to 40 days; the limit is 30d"),
    ],
)
def test_the_clock_of_a_vulnerability_starts_at_the_earliest_possible_time(earlier, fields, late, shop):
    """Deleting scans, or one scan that misses it, gains no time."""
    found = {"VulnerabilityID": "TEST-1", "PkgName": "a", "Severity": "HIGH"} | fields
    for days, listed in (earlier | {0: True}).items():
        results = [{"Class": "lang-pkgs", "Vulnerabilities": [found] * listed}]
        shop.write({f"{days}.json": {"SchemaVersion": 2, "CreatedAt": ago(shop.now, days), "Results": results}})
    shop.write({}, vulnerabilities={"scans": {"shop": "*.json"}})
    assert shop.problems("vulnerability-deadlines") == ([f"TEST-1: high in a of shop; {late}"] if late else [])


@pytest.mark.real_servers
def test_real_reports_of_grype_and_sightline_give_the_same_result(shop, monkeypatch):
    """Grype's filters hide nothing, and VEX about the product rules a vulnerability out."""
    require("grype")
    shop.now = datetime.now(UTC)
    sbom = write_sbom(shop.root / "sbom.json", "pypi/widget@1.0", "pypi/gadget@1.0")
    for name, value in {**install_database(shop.root, shop.now), "SIGHTLINE_GRYPE": need("grype")}.items():
        monkeypatch.setenv(name, str(value))
    for name in ("GRYPE_DB_AUTO_UPDATE", "GRYPE_CHECK_FOR_APP_UPDATE"):
        monkeypatch.setenv(name, "false")
    assert run(["sbom", "scan", sbom, "--fail-on", "never", "-o", str(shop.root / "ours.json")]) == 0
    output = subprocess.check_output([need("grype"), "-q", f"sbom:{sbom}", "-o", "json", "--only-notfixed"])
    statement = {"vulnerability": {"name": "CVE-0000-0002"}, "products": [{"@id": "pkg:pypi/shop"}], "status": "fixed"}
    vex = {"@context": "https://openvex.dev/ns/v0.2.0", "timestamp": ago(shop.now, 1), "statements": [statement]}
    for name in ("ours.json", "grype.json"):
        settings = {"scans": {"pkg:pypi/shop": name}, "vex": ["vex.json"]}
        shop.write({"grype.json": output, "vex.json": vex}, vulnerabilities=settings)
        result = shop.run("vulnerability-scans")
        assert (result.problems, result.declared) == ([], [])
        result = shop.run("vulnerability-deadlines")
        assert (result.summary.partition(":")[0], result.facts["open"]) == (
            "1 open, 1 ruled out by VEX",
            {"critical": 1},
        )
