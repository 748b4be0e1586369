"""What holds for all checks: missing settings, damaged input and accepted problems."""

import json
import random
from dataclasses import replace
from typing import get_args, get_type_hints

import pytest

from sightline_compliance.checking import NotConfiguredError
from sightline_compliance.project.development_spec import Accepted
from sightline_core.errors import SightlineError
from tests.compliance.company import development

READERS = {
    "github.json": (
        "branch-protection",
        "reviews-given",
        "required-checks-passed",
        "repository-access",
        "two-factor",
        "deployment-environments",
        "dependabot-alerts",
        "code-scanning-alerts",
        "secret-scanning",
        "vulnerability-reporting",
    ),
    "sbom.json": ("sbom-complete", "dependency-licences"),
    "scans/latest.json": ("vulnerability-scans", "vulnerability-deadlines", "vulnerability-triage"),
    "vex.json": ("vulnerability-triage",),
    "static.sarif": ("static-analysis",),
    "scorecard.json": ("scorecard",),
    "pypi/widget.json": ("dependency-age",),
    "junit.xml": ("tests-pass", "fuzz-tests"),
    "coverage.xml": ("test-coverage",),
    "source/requirements.txt": ("sbom-complete",),
    "source/Dockerfile": ("base-images",),
    "source/.github/workflows/ci.yml": ("pinned-actions", "workflow-permissions", "workflow-injection"),
    "source/.github/CODEOWNERS": ("code-owners",),
}


def passes(project, check):
    try:
        return not check.run(replace(project, shared={})).problems
    except NotConfiguredError:
        raise
    except SightlineError:
        return False


def test_without_settings_no_check_gives_evidence(shop):
    """Each names the field that it needs."""
    project = shop.open()
    for check in shop.checks.values():
        with pytest.raises(NotConfiguredError, match=r"`development\."):
            check.run(project)


@pytest.mark.slow
def test_empty_and_foreign_files_pass_no_check(shop):
    """They give a problem or a clear error, and do not count as "not configured"."""
    project = shop.write({}, **development.build(shop.root, shop.now)).open()
    for name, checks in READERS.items():
        file = shop.root / "development" / name
        good = file.read_bytes()
        assert all(passes(project, shop.checks[check]) for check in checks), name
        for content in (b"", b"\n", b"{}", b"[]", b"null", b"<html/>", b"\xff\x00\xfe", b"[" * 5000, good[:3]):
            file.write_bytes(content)
            passed = [check for check in checks if passes(project, shop.checks[check])]
            assert passed == [], (name, content[:20])
        file.write_bytes(good)


def list_places(value):
    for key in value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ():
        yield value, key
        yield from list_places(value[key])


@pytest.mark.costly_except(
    "sbom.json", "scans/latest.json", "vex.json", "static.sarif", "scorecard.json", "pypi/widget.json"
)
@pytest.mark.slow
@pytest.mark.parametrize("name", [reader for reader in READERS if reader.endswith((".json", ".sarif"))])
def test_a_value_of_another_type_crashes_no_check(name, shop):
    """Any part of a document is replaced."""
    project = shop.write({}, **development.build(shop.root, shop.now)).open()
    file, chance = shop.root / "development" / name, random.Random(1)
    good, outcomes = file.read_text(), set()
    for _ in range(300 if name == "github.json" else 100):
        document = json.loads(good)
        parent, key = chance.choice(list(list_places(document)))
        parent[key] = chance.choice([None, [], {}, [[]], [{}], {"a": 1}, "", "x", -1, 1e300, False])
        file.write_text(json.dumps(document))
        outcomes.add(all([passes(project, shop.checks[each]) for each in READERS[name]]))  # noqa: C419 - all must run
    assert False in outcomes


def test_an_accepted_problem_is_shown_until_it_expires(shop):
    """It covers only its check and its place."""
    entry = {"check": "base-images", "where": "tests/*", "reason": "Never shipped.", "expires": "2026-06-15"}
    shop.write({"tests/Dockerfile": "FROM a", "Dockerfile": "FROM b"}, source=".", accepted=[entry])
    result = shop.run("base-images")
    assert result.problems == ["Dockerfile:1: b has no digest"]
    assert result.summary.endswith("; 1 problem accepted")
    assert result.facts["accepted"] == [
        "tests/Dockerfile:1: a has no digest (accepted until 2026-06-15: Never shipped.)"
    ]
    for change in ({"expires": "2026-06-14"}, {"check": "tracked-secrets"}):
        assert len(shop.write({}, accepted=[entry | change]).problems("base-images")) == 2


def test_only_checks_that_exist_can_be_accepted(shop):
    """The list in the specification has no stale name."""
    assert set(get_args(get_type_hints(Accepted)["check"])) <= {*shop.checks, "cloud-findings"}
