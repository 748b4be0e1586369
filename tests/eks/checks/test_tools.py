"""What the stock tools find, and that they miss the example of each own rule. Each tool runs once for all changes."""

import os
from pathlib import Path

import pytest

from sightline_core import parallel
from sightline_eks.checks.runner import Options, check_by_project, check_environments, list_tool_runs
from sightline_eks.checks.tools.schemas import read_crds
from tests.eks.checks.mutations import CHANGES, EXAMPLE_CHANGES, PROGRAMS, RULES, TODAY, read, sample_files, subtract
from tests.eks.checks.pages import hold_page
from tests.eks.fleets import ENVIRONMENTS

pytestmark = [pytest.mark.usefixtures("_all_tools"), pytest.mark.timeout(900)]


def make_options():
    crds = os.environ.get("SIGHTLINE_CRDS")
    return Options(TODAY, read_crds([Path(crds)] if crds else []), require_tools=True)


def run_programs(changes):
    """Return the parsed environments, and what the programs find in each: first the samples by name, then changes."""
    names = sorted({change.environment for change in changes})
    environments = [read(each, programs=True)[0] for each in (*map(sample_files, names), *(c.files for c in changes))]
    outcomes = list(parallel.ordered(lambda run: run(), list_tool_runs(environments, make_options()), 3))
    assert [(outcome.state, outcome.tool) for outcome in outcomes] == [("ran", name) for name in PROGRAMS.values()]
    found = [[one for outcome in outcomes for one in outcome.findings[index]] for index in range(len(environments))]
    keys = [*names, *changes]
    return dict(zip(keys, environments, strict=True)), dict(zip(keys, found, strict=True))


@pytest.mark.real_servers
def test_the_samples_have_no_finding_but_unresolved_images():
    """Each is listed once for each environment: as an error in production, else as a warning."""
    answer = check_environments([sample_files(name) for name in ENVIRONMENTS], make_options())
    assert [(finding.code, finding.message) for finding in answer.findings if finding.code != "EKS210"] == []
    assert sorted((finding.span.file, finding.is_error) for finding in answer.findings) == [
        ("hub/environment.json", True),
        ("nonprod/environment.json", False),
        ("prod/environment.json", True),
    ]
    assert {tool.state for tool in answer.tools} == {"ran"}


@pytest.mark.real_servers
def test_the_programs_catch_their_changes():
    """Their findings have places in the changed file, and a suppression hides none."""
    changes = [each for each in CHANGES if each.code in PROGRAMS]
    _, found = run_programs(changes)
    for change in changes:
        new = change.select(subtract(found[change], found[change.environment]))
        assert new, change
        assert {each.span.file for each in new} == {change.file}
        if change in EXAMPLE_CHANGES:
            hold_page(change, new)


@pytest.mark.built_server
def test_all_stock_tools_miss_the_example_of_each_own_rule():
    """These are cfn-lint, checkov, kubeconform, `sightline kube` and `sightline vault lint`."""
    changes = [change for change in EXAMPLE_CHANGES if change.code in RULES]
    environments, found = run_programs(changes)
    for key, env in environments.items():
        # These do not read templates.
        if key in ENVIRONMENTS or not key.file.endswith("template.json"):
            found[key] += check_by_project(env, TODAY)
    caught = {change.code: subtract(found[change], found[change.environment]) for change in changes}
    assert {code: [each.message for each in new] for code, new in caught.items() if new} == {}
