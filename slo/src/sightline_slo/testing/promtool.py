"""Exports the tests in specs as unit tests for promtool, and runs promtool."""

import itertools
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray

from sightline_core.atomic_files import write_text
from sightline_core.programs import run_program
from sightline_core.yaml_writer import dump
from sightline_slo.backends.prometheus import rules
from sightline_slo.evaluate.history import STEP_S, History
from sightline_slo.model import Backend, Expectation, Severity, Slo, TestCase
from sightline_slo.testing.promtool_series import NoSeriesError, SeriesPair, derive_series
from sightline_slo.testing.runner import build_scenario

RULES, TESTS = "rules.yaml", "tests.yaml"


@dataclass(frozen=True, slots=True)
class Exported:
    """The directories written, one for each SLO, and the skipped SLOs with the reason."""

    folders: tuple[Path, ...]
    skipped: dict[str, str]


def export(slos: Sequence[Slo], folder: Path) -> Exported:
    """Write the rules and tests of each SLO to its own directory below `folder`."""
    folders, skipped = [], {}
    for slo in slos:
        if Backend.PROMETHEUS not in slo.sli or not slo.tests:
            skipped[slo.key] = "no tests" if not slo.tests else "no Prometheus query"
            continue
        try:
            pair = derive_series(slo.sli[Backend.PROMETHEUS])
        except NoSeriesError as error:
            skipped[slo.key] = str(error)
            continue
        tests = [_convert(slo, pair, test) for test in slo.tests if test.on in {None, Backend.PROMETHEUS}]
        write(folder / slo.key, slo, tests)
        folders.append(folder / slo.key)
    return Exported(tuple(folders), skipped)


def write(folder: Path, slo: Slo, tests: Sequence[dict[str, Any]]) -> None:
    """Write the rules of an SLO and promtool tests for them."""
    groups = rules.groups(slo)
    write_text(folder / RULES, dump({"groups": groups}))
    head = {"rule_files": [RULES], "evaluation_interval": "1m", "group_eval_order": [group["name"] for group in groups]}
    write_text(folder / TESTS, dump({**head, "tests": list(tests)}))


def _convert(slo: Slo, pair: SeriesPair, test: TestCase) -> dict[str, Any]:
    scenario = build_scenario(slo, test, Backend.PROMETHEUS)
    times = (scenario.began, scenario.ended, len(scenario.history.total))
    checks = []
    for severity in Severity:
        expected = test.expect.get(severity, Expectation())
        checks += list(_checks(slo, severity, expected, times))
    return {
        "name": f"{slo.key}: {test.name}",
        "interval": "1m",
        "input_series": input_series(pair, scenario.history),
        "promql_expr_test": checks,
    }


def _checks(
    slo: Slo, severity: Severity, expected: Expectation, times: tuple[int, int, int]
) -> Iterator[dict[str, Any]]:
    """Yield the checks for one severity; `times` are the start and end of the errors and of the test, in minutes."""
    began, ended, last = times
    labels = {"severity": str(severity)}
    # Until the first event of the lead time, traffic is missing.
    first = slo.traffic_alert.within_s // STEP_S if slo.traffic_alert else 0
    if expected.fires is None:
        yield expect_alert(slo, labels, first, last, fires=False)
        return
    earliest, latest = (began + second // STEP_S for second in (expected.fires.earliest_s, expected.fires.latest_s))
    if earliest > first + 1:
        yield expect_alert(slo, labels, first, earliest - 1, fires=False)
    yield expect_alert(slo, labels, max(earliest - 1, 0), latest, fires=True)
    if expected.resets is not None:
        earliest, latest = (
            ended + second // STEP_S for second in (expected.resets.earliest_s, expected.resets.latest_s)
        )
        yield expect_alert(slo, labels, max(earliest - 2, 0), last, fires=True)
        yield expect_alert(slo, labels, latest - 1, last, fires=False)


def expect_alert(slo: Slo, labels: dict[str, str], after: int, until: int, *, fires: bool) -> dict[str, Any]:
    """Return a check that an alert fires, or does not fire, in the minutes after `after` up to `until`."""
    matchers = {"alertstate": "firing", "slo": slo.key, **labels}
    inner = ",".join(f'{name}="{value}"' for name, value in matchers.items())
    # A second less, because a range of Prometheus 2 includes its start.
    expr = f"max(count_over_time(ALERTS{{{inner}}}[{(until - after) * STEP_S - 1}s])) > bool 0"
    check: dict[str, Any] = {"expr": expr, "eval_time": f"{until}m", "exp_samples": []}
    if fires:
        check["exp_samples"] = [{"labels": "{}", "value": 1}]
    return check


def input_series(pair: SeriesPair, history: History) -> list[dict[str, str]]:
    """Return a history as the two counters of an SLI."""
    good = history.total - history.bad
    part, others = (good, history.bad) if pair.of_good else (history.bad, good)
    rest = others if pair.split else history.total
    return [
        {"series": pair.part, "values": counter_values(part)},
        {"series": pair.rest, "values": counter_values(rest)},
    ]


def counter_values(counts: NDArray[np.float64]) -> str:
    """Return the values of a counter that starts at 0, in promtool's notation: `0+5x10 50+0x60`."""
    sums = np.concatenate([[0.0], np.cumsum(counts)])
    starts = np.flatnonzero(np.diff(counts, prepend=np.nan, append=np.nan) != 0)
    parts = ["0"]
    for start, end in itertools.pairwise(starts):
        increase, repeats = counts[start], end - start - 1
        parts.append(f"{sums[start + 1]:.15g}+{increase:.15g}x{repeats}")
    return " ".join(parts)


def check(promtool: str, folder: Path) -> str | None:
    """Run the tests in a directory; return promtool's output if one fails, otherwise None.

    Raises:
        SightlineError: promtool cannot be run.
    """
    result = run_program([promtool, "test", "rules", TESTS], cwd=folder)
    return result.text + result.stderr if result.returncode else None
