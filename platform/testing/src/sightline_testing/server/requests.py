"""What the pytest process can ask of the backend. Arguments and results are JSON."""

from __future__ import annotations

import time
from contextlib import closing
from dataclasses import asdict, fields, replace
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError
from sightline_datadog.evaluate.source import SumRequest
from sightline_datadog.query import parse_metric_query, tree
from sightline_local.hostname import HOSTNAME
from sightline_local.intake import log_records
from sightline_local.intake.log_files import read_line
from sightline_local.simulation.sample import read_sample
from sightline_local.simulation.timeline import Phase, Timeline
from sightline_local.store import Store
from sightline_local.store.arrow_batches import LogColumns
from sightline_local.store.metric_buffer import SLICE_S
from sightline_testing.addresses import Addresses
from sightline_testing.coverage_results import State
from sightline_testing.server import coverage, searches
from sightline_testing.server.coverage_metrics import explain_metric
from sightline_testing.server.monitors import Monitor, find_monitor, list_monitors, select_monitors
from sightline_testing.server.otlp_switch import start_switch
from sightline_testing.server.project import Declared, TestedProject, load_project
from sightline_testing.server.scenario import START, Scenario, Traffic, read_traffic
from sightline_testing.server.store import CURRENT, ClearableStore

if TYPE_CHECKING:
    from sightline_local.backend import Backend

DRAIN_TIMEOUT_S = 10
_HIDDEN_LEVEL = "in logs of {service}, `{field}` turns {level} into {status}. {help}"


class Requests:
    """The methods that `Connection.call` names. Each raises `SightlineError` for what the user can correct."""

    def __init__(self, addresses: dict[str, Any], backend: Backend) -> None:
        assert isinstance(backend.store, ClearableStore)  # noqa: S101 - for the type checker
        self._addresses = addresses
        self._intake = backend.intake
        self._store = backend.store
        self._project: TestedProject | None = None
        self._root = ""
        self._env = ""
        self._baseline: Traffic | None = None
        self._scenarios: dict[int, Scenario] = {}
        self._last_scenario = 0
        self._earlier_losses: dict[str, int] = {}

    def get_addresses(self) -> dict[str, str]:
        """Return the fields of `Addresses`."""
        addresses = {field.name: self._addresses[field.name] for field in fields(Addresses)}
        return addresses | {"otlp": start_switch(addresses["otlp"], addresses["otlp_grpc"])}

    def choose_project(self, root: str, file: str, env: str | None) -> tuple[str, str]:
        """Return the tag `env`, and a line that names the project."""
        project = load_project(Path(root), file)
        self._root = root
        self._project = TestedProject(project, env) if project else None
        self._env = self._project.env if self._project else env or ""
        vars(self).pop("_monitors", None)
        return self._env, self._project.describe() if self._project else "no sightline.yaml, so no monitors"

    def add_logs(self, lines: list[tuple[str, str]]) -> None:
        """Store lines, each with its default service, as the Agent does for a file."""
        columns = LogColumns()
        tags = [f"host:{HOSTNAME}", *([f"env:{self._env}"] if self._env else [])]
        for service, line in lines:
            if line.strip():
                record = read_line(line.encode(errors="replace"))
                log_records.append(columns, record, service=service, now_ns=time.time_ns(), tags=tags)
        if not self._store.has_room(len(columns)):
            self._store.flush()
        # These lines were taken after the last `clear`, so none is late, whatever its time.
        if not Store.offer_logs(self._store, columns):
            raise SightlineError(f"cannot store {len(columns)} log lines", why="the backend's queue is full")

    def clear(self, *, archive: bool, begin_test: bool, now_ns: int | None = None) -> None:
        """Remove the current telemetry; for a new test, also the baseline and the scenarios."""
        self._drain()
        self._store.clear(archive=archive, now_ns=now_ns)
        self._earlier_losses = self._count_losses()
        if begin_test:
            self._baseline = None
            while self._scenarios:
                self._scenarios.popitem()[1].close()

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

    def read_metric(self, text: str) -> tuple[float | None, str]:
        """Return the value of a query if all current data were in one interval, and why there is none."""
        query, problems = parse_metric_query(str(text))
        if not isinstance(query, tree.MetricQuery) or query.by or query.has("as_rate"):
            why = problems[0].message if problems else "formulas, `by` and `as_rate` are not supported"
            raise SightlineError("invalid query", where=text, why=why, help="use one like sum:orders.placed{env:prod}")
        self._flush()
        counted = replace(query, calls=(*query.calls, tree.Call("as_count", ())))
        phase = Phase(read_sample(self._store, *CURRENT), 1 / SLICE_S, START)
        with closing(Timeline(self._store, [phase])) as timeline:
            (value,) = timeline.metrics.sums([SumRequest(counted, START, START + SLICE_S)])
        return value, explain_metric(self._store.index, query) if value is None else ""

    def set_baseline(self, rate: str, requests: int | None) -> None:
        """Take the current telemetry for the past."""
        self._flush()
        baseline = read_traffic(self._store, rate, requests)
        if not baseline.per_second:
            raise SightlineError("the test has sent no telemetry", help="make healthy requests before `baseline()`")
        self._baseline = baseline

    def simulate(self, after: str, rate: str, requests: int | None) -> tuple[int, str]:
        """Return the number of a new scenario of the current telemetry, and its assumption."""
        self._flush()
        scenario = Scenario(self._store, read_traffic(self._store, rate, requests), self._baseline, after)
        self._last_scenario += 1
        self._scenarios[self._last_scenario] = scenario
        return self._last_scenario, scenario.assumption

    def evaluate(self, number: int, key: str | None, select: list[str], ignore: list[str]) -> list[dict[str, Any]]:
        """Return the `MonitorResult` of a key in a scenario; without a key, those of the selected monitors."""
        if number not in self._scenarios:
            raise SightlineError("these alerts belong to an earlier test", help="call `alerts()` in this test")
        known = self._monitors
        monitors = select_monitors(known, select, ignore) if key is None else [find_monitor(known, key)]
        return [asdict(result) for result in self._scenarios[number].evaluate(monitors)]

    def explain_monitor(self, key: str) -> list[str]:
        """Return a line for each query of a monitor that has matched no data."""
        declared = Declared({"": find_monitor(self._monitors, key).documents}, ())
        missed = [one for one in coverage.measure(self._store, declared) if one["state"] == State.NOT_COVERED]
        return list(dict.fromkeys(f"no data for {result['query']}: {result['detail']}" for result in missed))

    def describe_losses(self) -> str:
        """Say what the backend has refused or lost since `clear`; empty if it has stored everything."""
        losses = {name: count - self._earlier_losses.get(name, 0) for name, count in self._count_losses().items()}
        listed = ", ".join(f"{count} by {name}" for name, count in losses.items() if count)
        return listed and f"the backend has refused or lost items that are invalid or came too fast: {listed}"

    def measure_coverage(self) -> Any:
        """Return the coverage of the project by the telemetry of all tests."""
        self._flush()
        declared = self._require_project().compile("slos", "monitors", "dashboards")
        return coverage.measure(self._store, declared)

    @cached_property
    def _monitors(self) -> list[Monitor]:
        return list_monitors(self._require_project().monitors, self._env)

    def _require_project(self) -> TestedProject:
        if self._project is None:
            fix = "create one with `sightline init`, or name it as `sightline_project` in pytest's configuration"
            raise SightlineError("no sightline.yaml in this folder or above it", where=self._root, help=fix)
        return self._project

    def _count_losses(self) -> dict[str, int]:
        counters = self._intake.counters()
        losses = {protocol: counter["rejected"] + counter["dropped"] for protocol, counter in counters.items()}
        return losses | {"the database": self._store.lost}

    def _drain(self) -> None:
        if not self._intake.drain_dogstatsd(DRAIN_TIMEOUT_S):
            raise SightlineError("timeout while reading DogStatsD", help="send fewer metrics in a test")

    def _flush(self) -> None:
        self._drain()
        self._store.flush()
