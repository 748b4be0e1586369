"""All looks at once say what the evaluator says look by look."""

import json
import re

import numpy as np
import pytest
from hypothesis import example, given, seed, settings
from hypothesis import strategies as st

from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.memory_source import Column, MemorySource
from sightline_datadog.evaluate.monitor import prepare
from sightline_datadog.evaluate.monitor_options import read_options
from sightline_datadog.evaluate.state_machine import advance, worst_state
from sightline_datadog.evaluate.states import State
from sightline_slo.backends.datadog import documents
from sightline_slo.backends.datadog.monitors import monitors
from sightline_slo.evaluate.alert import burn_rate_alerts
from sightline_slo.evaluate.engine import Engine, intervals
from sightline_slo.evaluate.history import from_columns, from_rows
from sightline_slo.model import Backend
from sightline_slo.testing.datadog_monitors import list_pushed_alerts
from tests.slo.builders import NOON, WINDOWS, history, slo, varied


def evaluate_pushed(made, past):
    """Return the states of the monitors that notify, by the backend's evaluator. A count of 0 sends no point."""
    source = MemorySource(
        Column(name, (), "count", past.start, 60, [value or None for value in values.tolist()])
        for name, values in (("pay.some", past.bad), ("pay.tried", past.total))
    )
    bodies = {}
    for number, monitor in enumerate(monitors(made), 1):
        ids = {key: known for known, (key, _) in bodies.items()} | {made.key: "a1"}
        query = re.sub(r"\$\{\w+:([^}]+)\}", lambda match, ids=ids: ids[match[1]], monitor.body["query"])
        bodies[str(number)] = monitor.key, {**monitor.body, "query": query}
    states = {number: {} for number in bodies}
    sources = Sources(
        source,
        {"a1": documents.body(made)}.get,
        find_standing=lambda number: {group: known.state for group, known in states[number].items()},
    )
    prepared = [(number, prepare(body), read_options(body)) for number, (_, body) in bodies.items()]
    firing = {number: [] for number in bodies}
    for now in past.clock.tolist():
        for number, monitor, options in prepared:
            if now % options.cadence_s == 0:
                states[number] = advance(states[number], monitor.evaluate(sources, now), options).group_states
            assert worst_state(states[number]) is not State.NOT_EVALUATED
            firing[number].append(worst_state(states[number]) is State.ALERT)
    return [firing[number] for number, (_, body) in bodies.items() if body.get("priority")]


def assert_same_alerts(made, past):
    engine = Engine(past, Backend.DATADOG)
    for alert, expected in zip(list_pushed_alerts(made), evaluate_pushed(made, past), strict=True):
        assert intervals(engine.firing(alert)) == intervals(np.array(expected)), alert.name


@st.composite
def cases(draw):
    """Draw an SLO and a history of phases: silent, sparse, at the threshold and one event beside it, and broken."""
    objective = draw(st.sampled_from([98, 99, 99.5, 99.9, 99.99]))
    rate = draw(st.sampled_from([1, 3, 6, 14.4]))
    long, short = draw(st.sampled_from([("1h", "5m"), ("2h", "10m"), ("24h", "2h"), ("48h", "4h")]))
    windows = f"    windows: [{{name: a, severity: page, long: {long}, short: {short}, burn_rate: {rate}}}]\n"
    guard = draw(st.dictionaries(st.sampled_from(["min_events", "min_failures"]), st.integers(2, 12)))
    made = slo(objective=objective, windows=windows, more=f"    guard: {json.dumps(guard)}\n" if guard else "")
    exact = round(rate * made.budget * 1_000_000)
    minutes = [(0, 0), (0, 1), (1, 1), (1, 20), (500, 500), *((exact + more, 1_000_000) for more in (-1, 0, 0, 1))]
    phases = draw(
        st.lists(st.tuples(st.sampled_from(minutes), st.sampled_from([1, 2, 5, 11, 59, 130])), min_size=1, max_size=7)
    )
    bad, total = np.array([minute for minute, length in phases for _ in range(length)], dtype=float).T
    return made, history(bad, total, NOON + 60 * draw(st.integers(0, 29)))


@pytest.mark.slow
@seed(1)
@settings(deadline=None)
@example((slo(windows=WINDOWS, more="    guard: {min_events: 3}\n"), history(np.ones(5), np.ones(5))))
@given(cases())
def test_the_engine_equals_the_backends_evaluator(case) -> None:
    """In each minute, for the very monitors that are pushed, with the composites of guards."""
    assert_same_alerts(*case)


@pytest.mark.slow
@pytest.mark.parametrize("more", ["", "    guard: {min_events: 20, min_failures: 3}\n"])
@pytest.mark.parametrize("day", range(0, 24, 5))
def test_the_engine_equals_the_evaluator_on_varied_days(day: int, more: str) -> None:
    assert_same_alerts(slo(objective=99.5, windows=WINDOWS, more=more), history(*varied(400, day)))


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("day", [9, 18])
def test_the_engine_evaluates_as_often_as_datadog(day: int) -> None:
    """A day's window is evaluated every ten minutes, two days' every thirty; in between the state stays."""
    assert_same_alerts(slo(objective=99.5), history(*varied(3200, day)))


def test_alerts_that_share_their_windows_keep_their_thresholds() -> None:
    """The page was once tested with the threshold of the ticket."""
    windows = WINDOWS.replace("page, long: 6h, short: 30m", "ticket, long: 1h, short: 5m")
    assert [alert.burn_rate for alert in list_pushed_alerts(slo(windows=windows))] == [14.4, 6]


def test_a_guard_suppresses_alerts_with_too_few_events() -> None:
    """One failure of one event is everything and pages; with three failures asked for it does not, three do."""
    total = np.zeros(300)
    total[[100, 200, 210, 220]] = 1
    past = history(total.copy(), total)
    (plain, *_), (guarded, *_) = (
        burn_rate_alerts(slo(windows=WINDOWS, more=more), Backend.DATADOG)
        for more in ("", "    guard: {min_failures: 3}\n")
    )
    engine = Engine(past, Backend.DATADOG)
    assert [first for first, _ in intervals(engine.firing(plain))] == [100, 200, 210, 220]
    assert [first for first, _ in intervals(engine.firing(guarded))] == [220]


def test_an_exact_threshold_does_not_fire() -> None:
    """Above means above: 3 % of errors is six times 0.5 %, and no more; Prometheus rounds to either side of it."""
    medium = burn_rate_alerts(slo(windows=WINDOWS), Backend.DATADOG)[1]
    total = np.full(900, 1000.0)
    for bad, fires in ((30.0, False), (31.0, True)):
        assert Engine(history(np.full(900, bad), total), Backend.DATADOG).firing(medium).any() == fires


def test_rows_are_put_on_a_grid() -> None:
    """Rows in any order, several a minute and none in another make a history; no row and negative counts make none."""
    made = from_rows([(120, 1, 5), (30, 0, 2), (150, 1, 1)])
    assert (made.start, made.bad.tolist(), made.total.tolist()) == (0, [0, 0, 2], [2, 0, 6])
    with pytest.raises(ValueError, match="is empty"):
        from_rows([])
    with pytest.raises(ValueError, match="negative"):
        from_columns(np.zeros(1), -np.ones(1), np.ones(1))
