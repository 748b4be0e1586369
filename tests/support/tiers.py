"""Sorts tests into tiers by their markers (see CONTRIBUTING.md), and refuses skips in a strict run."""

import os

import pytest

STRICT = bool(os.environ.get("SIGHTLINE_TEST_STRICT"))
OPTIONAL = "optional: "
"""Starts the reason of a skip that a strict run accepts: the test needs something that CI cannot install."""
FIXTURE_MARKERS = {"chromium": "browser", "sigstore": "built_server", "_all_tools": "built_server"}
REASONS = {"built_server", "costly", "docker", "long", "outside_data"}
"""Why a test is outside CI. `extended` selects the tests that have one of them."""
SLOW_MARKERS = {"browser", "e2e", "extended", "isolated", "real_servers"}
EXTENDED_TIMEOUT_S = 600
"""A timeout only ends a test that hangs. On a busy machine, these tests need more than the default."""


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem():
    """Apply the markers that speak of all cases of a function. Later, a run may have chosen only some of them."""
    cases = yield
    if isinstance(cases, list) and cases:
        _mark_costly_cases(cases)
        _keep_known_harm(cases)
    return cases


def _mark_costly_cases(cases):
    """Mark the cases `costly`, but for those whose IDs the marker `costly_except` names."""
    marker = cases[0].get_closest_marker("costly_except")
    if marker is None:
        return
    ids = [case.callspec.id for case in cases]
    if unknown := set(marker.args) - set(ids):
        pytest.fail(f"{cases[0].originalname} has no case {min(unknown)!r}; it has {ids}", pytrace=False)
    for case in cases:
        if case.callspec.id not in marker.args:
            case.add_marker("costly")


def _keep_known_harm(cases):
    if cases[0].get_closest_marker("known_harm") and all(_list_markers(case) & REASONS for case in cases):
        pytest.fail(f"{cases[0].name} guards a known harm, so one of its cases must stay in CI", pytrace=False)


def _list_markers(item):
    """Return the names of a test's markers, with those that follow from its fixtures."""
    implied = {marker for fixture, marker in FIXTURE_MARKERS.items() if fixture in item.fixturenames}
    return {marker.name for marker in item.iter_markers()} | implied


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    """Add the markers that follow from a test's fixtures and other markers, before `-m` selects."""
    for item in items:
        declared = {marker.name for marker in item.iter_markers()}
        if "extended" in declared:
            choices = ", ".join(sorted(REASONS))
            raise pytest.UsageError(f"{item.nodeid}: the marker `extended` cannot be set; use one of {choices}")
        names = _list_markers(item)
        if names & REASONS:
            names.add("extended")
        if names & SLOW_MARKERS:
            names.add("slow")
        for name in names - declared:
            item.add_marker(name)
        if "extended" in names and "timeout" not in names:
            item.add_marker(pytest.mark.timeout(EXTENDED_TIMEOUT_S))


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport():
    return _refuse_skip((yield))


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report():
    return _refuse_skip((yield))


def _refuse_skip(report):
    if STRICT and report.skipped and not hasattr(report, "wasxfail"):
        reason = report.longrepr[2].removeprefix("Skipped: ")
        if not reason.startswith(OPTIONAL):
            report.outcome = "failed"
            report.longrepr = f"{reason}\nThis is a failure, not a skip, because SIGHTLINE_TEST_STRICT is set."
    return report
