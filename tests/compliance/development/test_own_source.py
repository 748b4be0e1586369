"""Sightline passes its own checks of source code."""

from datetime import UTC, datetime
from pathlib import Path

import pytest

from sightline_compliance.checking import NotConfiguredError
from sightline_compliance.collectors.development.accepted_problems import find_acceptance
from sightline_compliance.project.model import Project
from sightline_compliance.project.spec import VERSION, ComplianceSpec
from sightline_core.spec import Codes, read_spec_text
from tests.compliance.development.conftest import Shop

SPEC = Path(__file__).parents[3] / "platform/compliance/compliance.yaml"
CHECKS = (
    "base-images",
    "locked-dependencies",
    "pinned-actions",
    "tracked-secrets",
    "workflow-injection",
    "workflow-permissions",
)


@pytest.mark.slow
def test_each_finding_in_this_repository_is_accepted_and_each_entry_is_needed():
    """An entry names a whole file, so the kinds of accepted problems are held too. The day is fixed."""
    spec, findings = read_spec_text(ComplianceSpec, SPEC.read_text(), str(SPEC), Codes("X"), version=VERSION)
    assert spec, findings
    project = Project(SPEC.parent, datetime(2027, 1, 1, tzinfo=UTC), {}, spec.value.development)
    results = {name: Shop.checks[name].run(project) for name in CHECKS}
    for result in results.values():
        assert [*result.problems, *result.list_unproven(project.now.date())] == []
    accepted = [(name, *risk.problem.split(": ", 1)) for name, result in results.items() for risk in result.exceptions]
    assert {find_acceptance(project, name, where) for name, where, _ in accepted} == set(project.development.accepted)
    assert {(name, text) for name, _, text in accepted} <= {
        ("base-images", "python:3.14-slim has no digest"),
        ("base-images", "${BASE_IMAGE} is chosen when it is built"),
        ("pinned-actions", "`pip install` takes packages that no hash fixes"),
        (
            "locked-dependencies",
            "no lock file beside or above it has numba>=0.68, pyod>=3, river>=0.26, scikit-learn>=1.7",
        ),
    }
    # Every other check either lacks a field of compliance.yaml, or is switched off there with a reason.
    lacking = set()
    for name in Shop.checks.keys() - results.keys():
        with pytest.raises(NotConfiguredError) as error:
            Shop.checks[name].run(project)
        if "`development." not in error.value.message:
            lacking.add(name)
    assert lacking == {name for name, settings in spec.value.checks.items() if settings.not_applicable}
