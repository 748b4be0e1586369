"""What the coverage reports and when it fails, for given results. `test_coverage.py` measures real ones."""

from dataclasses import asdict
from types import SimpleNamespace

import pytest

from sightline_testing.coverage import CoveragePlugin
from sightline_testing.coverage_results import Result, State

MISSED, UNCHECKED, COVERED = State.NOT_COVERED, State.NOT_CHECKED, State.COVERED
PARTIAL = "Tests were selected or have failed, so the whole suite may cover more."


def result(state, key="a", metric="orders", detail="", closeness=0):
    return asdict(Result(f"monitor {key}", [key, metric], f"sum:{metric}", state, closeness, detail))


def build_session(exclude=(), plugins=(), status=0, failed=0, source=pytest.Config.ArgsSource.TESTPATHS, **given):
    options = {"collectonly": False, "sightline_coverage_fail": True} | given
    config = SimpleNamespace(
        option=SimpleNamespace(**options),
        getoption=lambda name, **_: options.get(name),
        getini=lambda _: exclude,
        pluginmanager=SimpleNamespace(has_plugin=plugins.__contains__),
        args_source=source,
    )
    return SimpleNamespace(config=config, exitstatus=status, testsfailed=failed)


def build_plugin(results):
    return CoveragePlugin(lambda: {"results": list(results), "exclude": {}, "series": []}, lambda _: [])


def finish(results, workers=(), **options):
    """Return the exit code and the lines of a run, which has `results` itself or the outputs of `workers`."""
    plugin, lines = build_plugin(results), []
    session = build_session(plugins=["dsession"] * bool(workers), **options)
    plugin.pytest_runtestloop(session)
    for output in workers:
        plugin.pytest_testnodedown(SimpleNamespace(gateway=SimpleNamespace(id="gw0"), workeroutput=output))
    plugin.pytest_sessionfinish(session)
    plugin.pytest_terminal_summary(SimpleNamespace(section=str, line=lambda text, **_: lines.extend(text.split("\n"))))
    return session.exitstatus, lines


def work(*results):
    plugin, session = build_plugin(results), build_session()
    session.config.workeroutput = {}
    plugin.pytest_runtestloop(session)
    plugin.pytest_sessionfinish(session)
    assert session.exitstatus == 0
    return session.config.workeroutput


GOOD, BAD = result(COVERED, "good"), result(MISSED, "billing-errors", "billing.errors", "not sent")
NOTHING = "no monitor or SLO was checked"
TOTALS = {
    "all is covered": ([GOOD], [], (0, 0, 1, 0), ""),
    "one is not": ([GOOD, BAD], [], (1, 0, 1, 0), "1 not covered; send their data"),
    "one is not checked": ([GOOD, result(UNCHECKED)], [], (0, 1, 1, 0), ""),
    "none is checked": ([result(UNCHECKED)], [], (0, 1, 0, 0), NOTHING),
    "there is none": ([], [], (0, 0, 0, 0), NOTHING),
    "an object counts with its worst query": (
        [result(MISSED), result(UNCHECKED), result(COVERED)],
        [],
        (1, 0, 0, 0),
        "1 not",
    ),
    "excluded by its key": ([GOOD, BAD], ["billing-errors"], (0, 0, 1, 1), ""),
    "by a pattern of metrics": ([GOOD, BAD], ["billing.*"], (0, 0, 1, 1), ""),
    "by a title with brackets": ([GOOD, result(MISSED, "d/[eu]")], ["d/[eu]"], (0, 0, 1, 1), ""),
    "not by the start of its key": ([GOOD, BAD], ["billing"], (1, 0, 1, 0), "1 not"),
    "its other query still counts": ([result(MISSED, metric="gone"), result(COVERED)], ["gone"], (0, 0, 1, 0), ""),
    "all is excluded": ([GOOD, BAD], ["*"], (0, 0, 0, 2), NOTHING),
}


@pytest.mark.parametrize(("results", "exclude", "counts", "failure"), TOTALS.values(), ids=list(TOTALS))
def test_the_totals_and_the_exit_code(results, exclude, counts, failure):
    status, lines = finish(results, exclude=exclude)
    assert "monitors and SLOs: {} not covered, {} not checked, {} covered, {} excluded".format(*counts) in lines
    assert (status, lines[-1].startswith(f"FAILED --sightline-coverage-fail: {failure}")) == (bool(failure),) * 2
    assert any("matches no key" in line for line in lines) == (exclude == ["billing"])


def test_it_fails_only_on_request_and_keeps_another_exit_code():
    assert finish([BAD], sightline_coverage_fail=False)[0] == pytest.ExitCode.OK
    assert finish([BAD], status=pytest.ExitCode.INTERRUPTED)[0] == pytest.ExitCode.INTERRUPTED


@pytest.mark.parametrize("option", ["collectonly", "setuponly"])
def test_nothing_is_measured_if_no_test_runs(option):
    assert finish([BAD], **{option: True}) == (0, [])


@pytest.mark.parametrize(
    "options",
    [
        *({name: "a"} for name in ("keyword", "markexpr", "deselect", "lf", "ignore", "ignore_glob")),
        {"failed": 1},
        {"status": pytest.ExitCode.INTERRUPTED},
        {"source": pytest.Config.ArgsSource.ARGS},
    ],
    ids=str,
)
def test_a_partial_run_may_be_why_something_is_not_covered(options):
    runs = (finish([BAD], **options), finish([GOOD], **options), finish([BAD]))
    assert [PARTIAL in lines for _, lines in runs] == [True, False, False]


def test_what_was_not_measured_is_said():
    def fail():
        raise OSError("the backend has ended")
        yield

    failure = "FAILED --sightline-coverage-fail: the coverage was not measured"
    assert finish(fail()) == (1, ["not measured: the backend has ended", failure])
    _, lines = finish([], [{}, work(BAD)])
    assert (lines[0], lines[-2]) == ("not measured: the worker gw0 has ended without a result", PARTIAL)


WORKERS = {
    "one has covered it": ([(MISSED, "far", 9), (COVERED, "", 0)], []),
    "the closest explains it": ([(MISSED, "near", 2), (MISSED, "far", 1)], ["near"]),
    "equally close ones all do": ([(MISSED, "b", 1), (MISSED, "a", 1)], ["a", "in another worker, b"]),
    "the fuller text is enough": ([(MISSED, "not sent", 1), (MISSED, "not sent; try b", 1)], ["not sent; try b"]),
}


@pytest.mark.parametrize(("found", "details"), WORKERS.values(), ids=list(WORKERS))
def test_the_best_worker_counts(found, details):
    status, lines = finish([], [work(result(state, detail=text, closeness=near)) for state, text, near in found])
    assert (status, [line.strip() for line in lines[1:-3]]) == (bool(details), details)


def test_each_query_is_listed_once_with_its_users():
    results = [result(COVERED, detail="it excludes"), result(UNCHECKED, detail="no body") | {"query": ""}, GOOD, BAD]
    results += [result(MISSED, key, detail="not sent") for key in "bbc"]
    assert finish(results, exclude=["billing-*"])[1][:-2] == [
        *("not covered: sum:orders", "  not sent", "    monitor b", "    monitor c"),
        *("not checked: no body", "    monitor a"),
        *("warning: sum:orders", "  it excludes", "    monitor a"),
    ]


def test_a_widget_is_listed_and_does_not_fail():
    widget = result(MISSED, "board", detail="not sent") | {"is_widget": True}
    code, lines = finish([GOOD, widget])
    assert (code, lines[0]) == (0, "not covered: sum:orders")
    assert "widgets, which are only listed: 1 not covered, 0 not checked, 0 covered, 0 excluded" in lines
    assert finish([widget | {"state": COVERED}])[0] == 1
