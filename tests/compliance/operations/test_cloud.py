"""Findings in OCSF."""

import json
import random
from contextlib import suppress

import pytest

from sightline_compliance.project.model import Project
from sightline_compliance.project.operations_spec import Cloud, Operations
from sightline_core.errors import SightlineError
from tests.compliance.development.test_inputs import list_places
from tests.compliance.operations.company.writing import ACCOUNT, describe_finding
from tests.compliance.operations.running import CHECKS, NOW


def run(root, *values, accounts=(ACCOUNT,)):
    (root / "a.json").write_text("\n".join(map(json.dumps, values)))
    return CHECKS["cloud-findings"].run(
        Project(root, NOW, operations=Operations(cloud=Cloud(findings=("a.json",), accounts=accounts)))
    )


def describe_control(verdict, **fields):
    """Return a finding of Security Hub."""
    return {
        "class_uid": 2003,
        "time": int(NOW.timestamp() * 1000),
        "severity": "Critical",
        "cloud": {"account": {"uid": ACCOUNT}},
        "resource": {"uid": "bucket"},
        "compliance": {"control": "S3.2", "status": verdict, "requirements": ["ISO/IEC 27001:2022 A.8.3", "PCI 8.5"]},
    } | fields


def test_security_hub_is_read_from_its_api_and_from_lines(tmp_path):
    """Archived findings and other classes are left out; marking a failure as resolved does not make it pass."""
    findings = [describe_control("PASSED"), describe_control("Fail", status="Resolved")]
    findings += [describe_control("Fail", status="Archived"), {"class_uid": 2002}, describe_control("Warning")]
    result = run(tmp_path, {"Findings": findings})
    assert result == run(tmp_path, *findings)
    assert result.problems == [f"S3.2/bucket: failed (critical, {ACCOUNT}, iso27001:A.8.3)"]
    assert result.summary.endswith("1 passed, 1 failed (1 serious), 1 undecided")


def test_each_account_must_be_named_and_examined(tmp_path):
    """An export of failures alone does not show what was examined."""
    assert "operations.cloud.accounts" in run(tmp_path, describe_finding(NOW), accounts=()).declared[0]
    assert run(tmp_path, describe_finding(NOW), accounts=(ACCOUNT, "2")).problems == [
        "no result is about the account 2"
    ]
    assert run(tmp_path, describe_finding(NOW, "FAIL", severity="Low")).declared


def test_the_older_format_of_security_hub_is_refused(tmp_path):
    """It would look like no finding."""
    with pytest.raises(SightlineError, match="not findings in OCSF"):
        run(tmp_path, {"Findings": [{"SchemaVersion": "2018-10-08"}]})


@pytest.mark.slow
def test_a_value_of_another_type_hides_no_failure_of_another_finding(tmp_path):
    """Nor does it crash the check."""
    chance = random.Random(1)
    for _ in range(100):
        findings = [describe_finding(NOW, controls=["A.8.5"]), describe_control("Pass")]
        parent, key = chance.choice(list(list_places(findings)))
        parent[key] = chance.choice([None, [], {}, [[]], [{}], "", "x", -1, 1e300, False])
        with suppress(SightlineError):
            assert run(tmp_path, [*findings, describe_control("Fail")]).controls["iso27001:A.8.3"] == "failed"
