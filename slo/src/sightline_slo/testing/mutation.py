"""Mutation tests: change the alerts of an SLO in small ways, and count how many changes its tests detect.

A change is detected if at least one test in the spec fails because of it. Boundary tests do not count, because they are
generated from the changed alerts.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction

from sightline_slo.evaluate.alert import AnyAlert, BurnRateAlert, list_alerts
from sightline_slo.evaluate.engine import Engine
from sightline_slo.evaluate.history import STEP_S
from sightline_slo.model import Backend, Severity, Slo, TestCase, TrafficAlert
from sightline_slo.testing.runner import Scenario, build_scenario, make_engine, observe, problems

SIZES = {
    "burn rate": 0.1,
    "long window": 0.2,
    "short window": 0.2,
    "budget (objective)": 0.1,
}
"""The relative size of each change; the value is both increased and decreased."""


@dataclass(frozen=True, slots=True)
class Mutant:
    """The alerts of an SLO with one change, which `what` describes."""

    what: str
    alerts: tuple[AnyAlert, ...]


@dataclass(frozen=True, slots=True)
class Score:
    """The result for one SLO: detected, undetected and equivalent changes. No test can detect an equivalent change."""

    slo: Slo
    killed: int
    survived: tuple[str, ...]
    equivalent: tuple[str, ...]

    @property
    def percent(self) -> float:
        """The share of detected changes in percent, without the equivalent ones."""
        counted = self.killed + len(self.survived)
        return 100 * self.killed / counted if counted else 0.0


def mutants(alerts: Sequence[AnyAlert]) -> Iterator[Mutant]:
    """Yield each changed version of the alerts."""
    for index, alert in enumerate(alerts):
        for what, changed in _changes(alert):
            yield Mutant(f"{alert.severity} {alert.name}: {what}", (*alerts[:index], changed, *alerts[index + 1 :]))
        yield Mutant(f"{alert.severity} {alert.name}: removed", (*alerts[:index], *alerts[index + 1 :]))
    for factor in _both(SIZES["budget (objective)"]):
        changed_all = tuple(
            replace(alert, budget=alert.budget * factor) if isinstance(alert, BurnRateAlert) else alert
            for alert in alerts
        )
        yield Mutant(f"objective: budget x {factor:g}", changed_all)


def _changes(alert: AnyAlert) -> Iterator[tuple[str, AnyAlert]]:
    other = Severity.TICKET if alert.severity is Severity.PAGE else Severity.PAGE
    if isinstance(alert, TrafficAlert):
        yield "within x 2", replace(alert, within_s=2 * alert.within_s)
        yield f"becomes a {other}", replace(alert, severity=other)
        return
    for factor in _both(SIZES["burn rate"]):
        yield f"burn rate x {factor:g}", replace(alert, burn_rate=alert.burn_rate * factor)
    for factor in _both(SIZES["long window"]):
        yield f"long window x {factor:g}", replace(alert, long_s=_steps(alert.long_s * factor))
    for factor in _both(SIZES["short window"]):
        yield f"short window x {factor:g}", replace(alert, short_s=_steps(alert.short_s * factor))
    yield "> becomes >=", replace(alert, comparator=">=")
    yield "> becomes <", replace(alert, comparator="<")
    yield "both windows becomes either", replace(alert, join="or")
    yield "short window dropped", replace(alert, join="long")
    yield "long window dropped", replace(alert, join="short")
    yield f"becomes a {other}", replace(alert, severity=other)
    if alert.min_events:
        yield "min_events dropped", replace(alert, min_events=0)
        yield "min_events x 2", replace(alert, min_events=2 * alert.min_events)
    if alert.min_failures:
        yield "min_failures dropped", replace(alert, min_failures=0)
        yield "min_failures + 1", replace(alert, min_failures=alert.min_failures + 1)


def _both(size: float) -> tuple[float, float]:
    return round(1 - size, 6), round(1 + size, 6)


def _steps(seconds: float) -> int:
    return max(round(seconds / STEP_S), 1) * STEP_S


def score(slo: Slo) -> Score:
    """Run the SLO's tests with each change, on every backend that measures it.

    If a test already fails without a change, no change counts as detected.
    """
    killed, survived, equivalent = 0, [], []
    detected: dict[str, bool] = {}
    same: dict[str, bool] = {}
    for backend in (backend for backend in Backend if backend in slo.sli):
        alerts = list_alerts(slo, backend)
        runs = []
        for test in slo.tests:
            if test.on in {None, backend}:
                scenario = build_scenario(slo, test, backend)
                runs.append((test, scenario, make_engine(slo, scenario, backend)))

        def fails(changed: Sequence[AnyAlert], runs: Sequence[tuple[TestCase, Scenario, Engine]] = runs) -> bool:
            results = (problems(test, observe(changed, engine.firing, scenario)) for test, scenario, engine in runs)
            return any(next(iter(result), None) for result in results)

        failed_before = fails(alerts)
        for mutant in mutants(alerts):
            is_detected = not failed_before and fails(mutant.alerts)
            detected[mutant.what] = detected.get(mutant.what, False) or is_detected
            same[mutant.what] = same.get(mutant.what, True) and _is_equivalent(mutant, alerts, backend)
    for what, is_detected in detected.items():
        if is_detected:
            killed += 1
        elif same[what]:
            equivalent.append(what)
        else:
            survived.append(what)
    return Score(slo, killed, tuple(survived), tuple(equivalent))


def _is_equivalent(mutant: Mutant, alerts: Sequence[AnyAlert], backend: Backend) -> bool:
    """Return whether the change is from `>` to `>=`, and no error ratio can be equal to the threshold.

    That is so if the threshold, rounded to a float, differs from the exact value that a ratio of counts would have.
    """
    changed = [now for was, now in zip(alerts, mutant.alerts, strict=False) if was != now]
    if len(changed) != 1 or isinstance(alert := changed[0], TrafficAlert) or alert.comparator != ">=":
        return False
    exact = float(Fraction(str(alert.burn_rate)) * Fraction(str(alert.budget)))
    if backend is Backend.DATADOG:
        return exact / alert.budget != alert.burn_rate
    return exact != alert.burn_rate * alert.budget
