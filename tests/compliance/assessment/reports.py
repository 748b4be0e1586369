"""Each kind of report that the company has, with its checks and four ways to spoil it."""

import re
from collections.abc import Callable
from datetime import timedelta
from typing import NamedTuple

from sightline_core.diagnostics import Diagnostic
from tests.compliance.company import NOW
from tests.compliance.company.development import SUITES
from tests.compliance.operations.company.writing import ACCOUNT, write_drill, write_snapshot

NO_REPORT = re.compile(
    r"""development/(source|release/|rebuild/|archive/|signing.yaml)        # the product itself
    | operations/(kubernetes|eks|slos|runbooks|monitors|vault/(spec|servers)) # its configuration
    | GET\ | the\ plan\ | development/(github.json|pypi)                     # responses to the check's own requests
    """,
    re.VERBOSE,
)
OLD = NOW - timedelta(days=400)
_DAY = ("2026-0", "2019-0")
_Change = tuple[str, str] | Callable


class Report(NamedTuple):
    """A change is a regular expression with its replacement, or a function of the company's folder."""

    files: str
    checks: tuple[str, ...]
    empty: _Change
    stale: _Change
    failed: _Change
    foreign: _Change


def _describe_sarif(kind):
    empty = (r'"results": .*', '"results": []}]}')
    failed = ("true", 'true, "toolConfigurationNotifications": [{"level": "error"}]')
    return Report(f"development/{kind}.sarif", (f"{kind}-analysis",), empty, _DAY, failed, ("shop", "other"))


REPORTS = {
    "static": _describe_sarif("static"),
    "dynamic": _describe_sarif("dynamic"),
    "junit": Report(
        "development/junit.xml",
        ("tests-pass", *(f"{kind}-tests" for kind in (*SUITES, "requirement", "threat"))),
        empty=("<testcase.*/>", ""),
        stale=_DAY,
        failed=("</testsuite>", '<testcase time="0.000"/></testsuite>'),
        foreign=(r"tests\.", "tests.other."),
    ),
    "coverage": Report(
        "development/coverage.xml",
        ("test-coverage",),
        empty=("<line .*/>", ""),
        stale=('timestamp="17', 'timestamp="15'),
        failed=("</lines>.*", ""),
        foreign=("shop.py", "other/shop.py"),
    ),
    "sbom": Report(
        "development/sbom.json",
        ("sbom-complete", "dependency-licences"),
        empty=(r"\[.*\]", "[]"),
        stale=("}$", ', "metadata": {"timestamp": "2019-01-01T00:00:00Z"}}'),
        failed=("}$", ', "compositions": [{"aggregate": "incomplete", "assemblies": ["shop"]}]}'),
        foreign=("dget", "zmo"),
    ),
    "scan": Report(
        "development/scans/*",
        ("vulnerability-scans", "vulnerability-triage", "vulnerability-deadlines"),
        empty=('"checked": 2', '"checked": 0'),
        stale=_DAY,
        failed=('"db": {.*?}', '"db": {}'),
        foreign=("pkg:pypi/shop", "alpine:3.22"),
    ),
    "scorecard": Report(
        "development/scorecard.json",
        ("scorecard",),
        empty=(r"\[.*\]", "[]"),
        stale=_DAY,
        failed=(": 10", ": -1"),
        foreign=("example/", "other/"),
    ),
    "code scanning": Report(
        "development/github.json",
        ("code-scanning-alerts",),
        empty=('"CodeQL"}', '"Scorecard"}'),
        stale=(r'2026([^"]*", "error")', r"2019\1"),
        failed=('"error": ""', '"error": "out of memory"'),
        foreign=("example/shop", "example/other"),
    ),
    "ocsf": Report(
        "operations/prowler.json",
        ("cloud-findings",),
        empty=(".+", "[]"),
        stale=('"time": 17', '"time": 15'),
        failed=("(.+)", r'{"Findings": \1, "NextToken": "more"}'),
        foreign=(ACCOUNT, "222222222222"),
    ),
    "review": Report(
        "operations/access-review.yaml",
        ("access-review",),
        empty=("(?s)approved:.*", "approved: []"),
        stale=_DAY,
        failed=("reviewer:.*", ""),
        foreign=("cluster: billing", "cluster: other"),
    ),
    "snapshot": Report(
        "operations/vault/snapshot.log",
        ("vault-snapshots",),
        empty=(".+", ""),
        stale=lambda root: write_snapshot(root, OLD),
        failed=("signed manifest.*", "error: no leader"),
        foreign=lambda root: write_snapshot(root, NOW, name="other"),
    ),
    "drill": Report(
        "operations/vault/drills/*",
        ("vault-restore-drill",),
        empty=(".+", ""),
        stale=lambda root: write_drill(root, OLD),
        failed=lambda root: write_drill(root, NOW, [Diagnostic.error("VLT000", "not restored")]),
        foreign=lambda root: write_drill(root, NOW, name="other"),
    ),
}
