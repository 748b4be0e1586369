"""Runs the tests in specs: evaluates the alerts and compares them with the expected ones."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

import numpy as np

from sightline_core.durations import format_duration
from sightline_slo.evaluate.alert import burn_rate_alerts, list_alerts
from sightline_slo.evaluate.engine import Engine, intervals
from sightline_slo.model import Backend, Severity, TimeSlice, TrafficAlert
from sightline_slo.testing.datadog_monitors import burn_rate_queries, evaluate
from sightline_slo.testing.model import Expectation, lead_time

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from numpy.typing import NDArray

    from sightline_slo.evaluate.alert import AnyAlert
    from sightline_slo.model import Slo
    from sightline_slo.testing.model import Scenario, TestCase, TimeRange

    Flags = NDArray[np.bool_]


@dataclass(frozen=True, slots=True)
class Observed:
    """The alerts of one severity in a test.

    `fires_s` is the time from the start of the errors to the first alert, `resets_s` the time from their end until all
    alerts have recovered, both None if that did not happen. `names` are the windows that triggered.
    """

    fires_s: int | None
    resets_s: int | None
    names: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Outcome:
    """The result of a test on one backend; it has passed if there are no problems."""

    slo: Slo
    test: TestCase
    backend: Backend
    observed: Mapping[Severity, Observed]
    problems: tuple[str, ...]


def run(slo: Slo, tests: Sequence[TestCase], backend: Backend) -> list[Outcome]:
    """Run tests on one backend.

    Datadog's burn-rate monitors are evaluated by the evaluator of the local backend, other alerts by `Engine`.
    """
    alerts = list_alerts(slo, backend)
    lead_s = lead_time((alert.long_s for alert in burn_rate_alerts(slo, backend)), slo.traffic_alert)
    queries = burn_rate_queries(slo) if backend is Backend.DATADOG else {}
    outcomes = []
    for test in (test for test in tests if test.on in {None, backend}):
        scenario = test.scenario(lead_s)
        engine = make_engine(slo, scenario, backend)

        def firing(alert: AnyAlert, scenario: Scenario = scenario, engine: Engine = engine) -> Flags:
            if isinstance(alert, TrafficAlert) or (query := queries.get((alert.long_s, alert.short_s))) is None:
                return engine.firing(alert)
            return evaluate(alert, query, slo, scenario.history, scenario.lead)

        observed = observe(alerts, firing, scenario)
        outcomes.append(Outcome(slo, test, backend, observed, tuple(problems(test, observed))))
    return outcomes


def make_engine(slo: Slo, scenario: Scenario, backend: Backend) -> Engine:
    """Return an engine for the history of a test; time slices are averaged, other SLIs use rates."""
    sampled = isinstance(slo.sli[backend], TimeSlice)
    return Engine(replace(scenario.history, sampled=sampled), backend)


def observe(
    alerts: Iterable[AnyAlert], firing: Callable[[AnyAlert], Flags], scenario: Scenario
) -> dict[Severity, Observed]:
    """Return when the alerts of each severity triggered and recovered."""
    history, began, ended = scenario.history, scenario.began, scenario.ended
    observed: dict[Severity, Observed] = {}
    by_severity: dict[Severity, list[tuple[str, Flags]]] = {severity: [] for severity in Severity}
    for alert in alerts:
        by_severity[alert.severity].append((alert.name, firing(alert)))
    for severity, windows in by_severity.items():
        any_of = (
            np.logical_or.reduce([flags for _, flags in windows]) if windows else np.zeros(len(history.total), bool)
        )
        triggered = intervals(any_of)
        if not triggered:
            observed[severity] = Observed(None, None)
            continue
        first, last = triggered[0][0], triggered[-1][1]
        names = tuple(name for name, flags in windows if flags.any())
        # Each entry of the flags is the state at the end of its minute.
        resets = None if last == len(any_of) else (last + 1 - ended) * history.step_s
        observed[severity] = Observed((first + 1 - began) * history.step_s, resets, names)
    return observed


def problems(test: TestCase, observed: Mapping[Severity, Observed]) -> Iterable[str]:
    """Yield a message for each difference from the expected alerts."""
    for severity in Severity:
        expected, actual = test.expect.get(severity, Expectation()), observed[severity]
        if expected.fires is None:
            if actual.fires_s is not None:
                yield f"{severity}: expected none, triggered {_after(actual.fires_s)} ({', '.join(actual.names)})"
        elif actual.fires_s is None:
            yield f"{severity}: expected {expected.fires} after the start of the errors, not triggered"
        else:
            if actual.fires_s not in expected.fires:
                yield (
                    f"{severity}: expected {expected.fires} after the start of the "
                    f"errors, triggered {_after(actual.fires_s)}"
                )
            yield from _reset_problems(severity, expected.resets, actual.resets_s)


def _reset_problems(severity: Severity, expected: TimeRange | None, resets_s: int | None) -> Iterable[str]:
    if expected is None:
        return
    if resets_s is None:
        yield f"{severity}: expected to recover {expected} after the errors, still triggered at the end of the test"
    elif resets_s not in expected:
        yield f"{severity}: expected to recover {expected} after the errors, recovered {_after(resets_s)}"


def _after(seconds: int) -> str:
    if seconds < 0:
        return f"{format_duration(-seconds, 'hm')} before"
    return f"after {format_duration(seconds, 'hm') if seconds else '0m'}"
