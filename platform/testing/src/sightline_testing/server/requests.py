"""What the pytest process can ask of the backend. Arguments and results are JSON."""

import time
from collections import Counter
from contextlib import closing
from dataclasses import asdict, replace
from functools import cached_property
from typing import Any

from sightline_core.errors import SightlineError
from sightline_datadog.evaluate.source import SumRequest
from sightline_datadog.query import parse_metric_query, tree
from sightline_local.backend import Backend
from sightline_local.simulation.sample import read_sample
from sightline_local.simulation.timeline import Phase, Timeline
from sightline_local.store.metric_buffer import SLICE_S
from sightline_testing.coverage_results import State
from sightline_testing.server import coverage, searches
from sightline_testing.server.coverage_metrics import explain_metric
from sightline_testing.server.envs import list_envs
from sightline_testing.server.idle_tests import is_idle, withhold_quiet
from sightline_testing.server.losses import count_losses, describe_losses
from sightline_testing.server.monitors import (
    Monitor,
    find_monitor,
    find_source,
    list_monitors,
    list_sources,
    select_monitors,
)
from sightline_testing.server.project import Declared, TestedProject
from sightline_testing.server.relay import Relay
from sightline_testing.server.scenario import START, Scenario, Traffic, read_traffic
from sightline_testing.server.store import CURRENT, ClearableStore

_HIDDEN_LEVEL = "in logs of {service}, `{field}` turns {level} into {status}. {help}"


class Requests:
    """The methods that `Connection.call` names. Each raises `SightlineError` for what the user can correct."""

    def __init__(self, backend: Backend, relay: Relay, project: TestedProject | None, root: str) -> None:
        assert isinstance(backend.store, ClearableStore)  # noqa: S101 - for the type checker
        self._backend = backend
        self._store = backend.store
        self._relay = relay
        self._project = project
        self._root = root
        self._baseline: Traffic | None = None
        self._scenarios: dict[int, Scenario] = {}
        self._last_scenario = 0
        self._earlier_losses: Counter[str] = Counter()
        self._earlier_otlp_points = 0

    def clear(self, *, archive: bool, begin_test: bool, now_ns: int | None = None) -> None:
        """Remove the current telemetry; for a new test, also the baseline and the scenarios."""
        self._relay.drain()
        self._store.clear(archive=archive, now_ns=now_ns)
        self._earlier_losses = count_losses(self._backend, self._relay)
        self._earlier_otlp_points = self._count_otlp_points()
        if begin_test:
            self._store.marks.clear()
            self._relay.probes.clear()
            self._baseline = None
            while self._scenarios:
                self._scenarios.popitem()[1].close()

    def has_arrived(self, marks: list[str]) -> bool:
        """Whether anything with one of these marks has arrived in this test. `signals` explains them."""
        self._relay.drain()
        return any(mark in self._store.marks or mark in self._relay.probes for mark in marks)

    def has_traffic(self) -> bool:
        """Whether the test has caused logs or metrics. Gauges do not count, since they report by themselves."""
        self._flush()
        sample = read_sample(self._store, *CURRENT)
        return bool(sample.logs or sample.samples or any(value for _, value in sample.counts))

    def describe_other_envs(self) -> list[str]:
        """Return a line for each env of the test's telemetry that may only be the application's default."""
        rule = self._store.env_rule
        others = [env for env in sorted(self._store.sent_envs) if rule.apply(env) != rule.env]
        if rule.is_set or not others or not self._project or not list_envs(self._project.monitors.documents):
            return []
        fix = f"run pytest with DD_ENV={rule.env}, so that the application reads it at its start"
        return [f"it has env:{env}, but the monitors read env:{rule.env}; {fix}" for env in others]

    def search(self, table: str, text: str) -> tuple[list[dict[str, Any]], float]:
        """Return the matching spans or logs, and a monotonic time."""
        self._store.flush()
        return searches.search(self._store.rows, searches.TABLES[table], text, CURRENT), time.monotonic()

    def explain(self, table: str, text: str) -> list[str]:
        """Return the lines that show why a search found too little."""
        arguments = (self._store.rows, searches.TABLES[table], text, CURRENT)
        lines = [searches.explain_search(*arguments), *searches.list_nearest(*arguments)]
        if table == "logs" and "status" in text:
            lines += map(_HIDDEN_LEVEL.format_map, self._store.hidden_levels.as_data())
        return list(filter(None, lines))

    def read_metric(self, text: str) -> tuple[float | None, str, tuple[str, str]]:
        """Return the value of a query if all current data were in one interval, why there is none, and its source."""
        query, problems = parse_metric_query(str(text))
        if not isinstance(query, tree.MetricQuery) or query.by or query.has("as_rate"):
            why = problems[0].message if problems else "formulas, `by` and `as_rate` are not supported"
            raise SightlineError("invalid query", where=text, why=why, help="use one like sum:orders.placed{env:prod}")
        self._flush()
        counted = replace(query, calls=(*query.calls, tree.Call("as_count", ())))
        phase = Phase(read_sample(self._store, *CURRENT), 1 / SLICE_S, START)
        with closing(Timeline(self._store, [phase])) as timeline:
            (value,) = timeline.metrics.sums([SumRequest(counted, START, START + SLICE_S)])
        return value, explain_metric(self._store.index, query) if value is None else "", find_source(query)

    def set_baseline(self, rate: str, requests: int | None) -> None:
        """Take the current telemetry for the past."""
        self._flush()
        baseline = self._read_traffic(rate, requests)
        if not baseline.per_second:
            raise SightlineError("the test has sent no telemetry", help="make healthy requests before `baseline()`")
        self._baseline = baseline

    def simulate(self, after: str, rate: str, requests: int | None) -> tuple[int, str]:
        """Return the number of a new scenario of the current telemetry, and its assumption."""
        self._flush()
        scenario = Scenario(self._store, self._read_traffic(rate, requests), self._baseline, after)
        self._last_scenario += 1
        self._scenarios[self._last_scenario] = scenario
        return self._last_scenario, scenario.assumption

    def evaluate(self, number: int, key: str | None, select: list[str], ignore: list[str]) -> tuple[Any, Any]:
        """Return the `MonitorResult` of a key in a scenario; without a key, those of the selected monitors.

        The second value has each source of the quiet monitors once, after the key of one of them.
        """
        if number not in self._scenarios:
            raise SightlineError("these alerts belong to an earlier test", help="call `alerts()` in this test")
        known = self._monitors
        monitors = select_monitors(known, select, ignore) if key is None else [find_monitor(known, key)]
        scenario = self._scenarios[number]
        results = scenario.evaluate(monitors)
        if is_idle(scenario.traffics, known):
            results = [withhold_quiet(*pair, scenario.traffics) for pair in zip(results, monitors, strict=True)]
        quiet = [monitor for monitor, result in zip(monitors, results, strict=True) if result.after_s is None]
        keys = {source: monitor.names[0] for monitor in quiet for source in list_sources(monitor)}
        return list(map(asdict, results)), [(quiet_key, *source) for source, quiet_key in keys.items()]

    def explain_monitor(self, key: str) -> list[str]:
        """Return a line for each query of a monitor that has matched no data."""
        declared = Declared({"": find_monitor(self._monitors, key).documents}, ())
        missed = [one for one in coverage.measure(self._store, declared) if one["state"] == State.NOT_COVERED]
        return list(dict.fromkeys(f"no data for {result['query']}: {result['detail']}" for result in missed))

    def describe_losses(self) -> str:
        """Say what the backend has refused or lost since `clear`; empty if it has stored everything."""
        return describe_losses(count_losses(self._backend, self._relay) - self._earlier_losses)

    def measure_coverage(self) -> dict[str, Any]:
        """Return the coverage of the project by the telemetry of all tests, its exclusions, and the series."""
        self._flush()
        project = self._require_project()
        results = coverage.measure(self._store, project.declared)
        return {"results": results, "exclude": project.exclusions, "series": self._store.list_series()}

    @cached_property
    def _monitors(self) -> list[Monitor]:
        return list_monitors(self._require_project().monitors, self._store.env_rule.env)

    def _read_traffic(self, rate: str, requests: int | None) -> Traffic:
        # DogStatsD repeats nothing, so there even an unchanged value is the test's own.
        may_repeat = self._count_otlp_points() > self._earlier_otlp_points
        return read_traffic(self._store, rate, requests, self._store.earlier_gauges if may_repeat else {})

    def _count_otlp_points(self) -> int:
        return self._backend.intake.counters()["otlp.metrics"]["stored"]

    def _require_project(self) -> TestedProject:
        if self._project is None:
            fix = "create one with `sightline init`, or name it as `sightline_project` in pytest's configuration"
            raise SightlineError("no sightline.yaml in this folder or above it", where=self._root, help=fix)
        return self._project

    def _flush(self) -> None:
        self._relay.drain()
        self._store.flush()
