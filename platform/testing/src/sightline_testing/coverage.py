"""`--sightline-coverage`: reports the monitors, SLOs and widgets whose queries matched nothing that the suite sent."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest

from sightline_testing.coverage_results import EXCLUDE, Result, State, summarize

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

_OUTPUT = "sightline_coverage"
_SELECTIONS = ("keyword", "markexpr", "deselect", "lf", "ignore", "ignore_glob")


def add_options(parser: pytest.Parser) -> None:
    """Add the options of the coverage."""
    group = parser.getgroup("sightline")
    listing = "list the monitors, SLOs and widgets whose queries match nothing that the tests send"
    group.addoption("--sightline-coverage", action="store_true", help=listing)
    group.addoption(
        "--sightline-coverage-fail", action="store_true", help="fail if a monitor or SLO gets no data from the tests"
    )
    parser.addini(EXCLUDE, "patterns of keys or metrics that the coverage leaves out, one a line", type="linelist")


class CoveragePlugin:
    """Measures at the end of each process that runs tests, and reports in the main one."""

    def __init__(self, measure: Callable[[], Any], report_cardinality: Callable[[list[Any]], list[str]]) -> None:
        """The functions call the backend's `measure_coverage` and `report_cardinality`."""
        self._report_cardinality = report_cardinality
        self._measure = measure
        self._outputs: list[dict[str, Any]] = []
        self._has_run = False
        self._lines: list[str] = []
        self._failure = ""

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> None:
        """Note whether tests are run, and not only listed."""
        self._has_run = not (session.config.option.collectonly or session.config.getoption("setuponly", default=False))

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node: Any) -> None:
        """Take the results of a worker of xdist."""
        lost = {"error": f"the worker {node.gateway.id} has ended without a result"}
        self._outputs.append(getattr(node, "workeroutput", {}).get(_OUTPUT, lost))

    @pytest.hookimpl(trylast=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        """Measure, after the last fixture has ended, and set the exit code."""
        config = session.config
        if not self._has_run:
            return
        if not config.pluginmanager.has_plugin("dsession"):
            try:
                self._outputs.append(self._measure())
            except Exception as error:  # noqa: BLE001 - it is reported, and must not hide the results of the tests
                self._outputs.append({"error": str(error)})
        if hasattr(config, "workeroutput"):
            config.workeroutput[_OUTPUT] = self._outputs[0]
            return
        failure = self._report(session)
        if failure and config.option.sightline_coverage_fail:
            self._failure = f"FAILED --sightline-coverage-fail: {failure}"
            session.exitstatus = session.exitstatus or pytest.ExitCode.TESTS_FAILED

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        """Print the report."""
        if self._lines:
            terminalreporter.section("sightline coverage")
            terminalreporter.line("\n".join(self._lines))
        if self._failure:
            terminalreporter.line(self._failure, red=True, bold=True)

    def _report(self, session: pytest.Session) -> str:
        """Write the lines of the report. Return why the coverage fails; "" if it does not."""
        measured = [output for output in self._outputs if "results" in output]
        errors = sorted({output["error"] for output in self._outputs if "error" in output})
        self._lines = [f"not measured: {error}" for error in errors]
        if not measured:
            return "the coverage was not measured"
        by_query = zip(*(output["results"] for output in measured), strict=True)
        results = [_choose_best([Result(**row) for row in rows]) for rows in by_query]
        summary = summarize(results, dict.fromkeys(session.config.getini(EXCLUDE), EXCLUDE) | measured[0]["exclude"])
        self._lines += summary.lines
        if summary.counts[State.NOT_COVERED] and (errors or _is_partial(session)):
            self._lines.append("Tests were selected or have failed, so the whole suite may cover more.")
        self._lines += self._report_cardinality([row for output in measured for row in output["series"]])
        return summary.explain_failure(EXCLUDE)


def _choose_best(results: Sequence[Result]) -> Result:
    """Return the best result of the workers. Each knows only its own names, so equally good ones all explain it."""
    best = max(results, key=lambda result: (result.state, result.closeness))
    details = {one.detail for one in results if (one.state, one.closeness) == (best.state, best.closeness)}
    fullest = [text for text in details if not any(other != text and other.startswith(text) for other in details)]
    return replace(best, detail="\n  in another worker, ".join(sorted(fullest)))


def _is_partial(session: pytest.Session) -> bool:
    config = session.config
    is_selected = any(config.getoption(name, default=None) for name in _SELECTIONS)
    has_stopped = session.testsfailed or session.exitstatus == pytest.ExitCode.INTERRUPTED
    return bool(is_selected or has_stopped or config.args_source is pytest.Config.ArgsSource.ARGS)
