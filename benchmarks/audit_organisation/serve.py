"""Serve an organisation with 40 faulty monitors until SIGTERM: a model-labelled test set for `sightline audit`.

The labels are written once it is ready. The other files of this folder give the faults away.
"""

import argparse
import json
import signal
import sys
import tempfile
import time
from dataclasses import replace
from functools import partial
from pathlib import Path
from random import Random
from typing import Any

import httpx
import numpy as np
from assorted import make_dependents, make_logs, read_real
from generated import generate
from model import DAY, HOUR, NOW, START, Case, Stream

from sightline_datadog.evaluate.interface import MonitorResult, Sources
from sightline_datadog.evaluate.monitor import evaluate
from sightline_datadog.evaluate.monitor_options import read_options
from sightline_datadog.evaluate.no_data import evaluate_no_data
from sightline_datadog.evaluate.state_machine import StateUpdate, advance
from sightline_datadog.evaluate.states import Evaluation, State
from sightline_local.api.json_api import iso
from sightline_local.backend import Backend
from sightline_local.config.group_states import Event
from sightline_local.evaluator.downtimes import ActiveDowntimes
from sightline_local.evaluator.webhook_payload import render_notification
from sightline_local.server import serve_in_thread
from sightline_local.store.store import KeepingStore

OK = Evaluation(State.OK, "within the threshold")


def build_cases(corpus: Path, seed: int) -> list[Case]:
    rng = Random(seed)  # noqa: S311 - test data
    cases = list(read_real(rng, corpus / "monitors"))
    taken = {stream.name for case in cases for stream in case.watched + case.others}
    cases += [*generate(rng, json.loads((corpus / "metric_queries.json").read_text()), taken), *make_logs(rng)]
    rng.shuffle(cases)
    cases += list(make_dependents(rng, cases))
    assert sum(case.expected != "healthy" for case in cases) == 40
    return cases


def call(api: httpx.Client, method: str, path: str, body: object = None) -> Any:
    answer = api.request(method, f"/api/{path}", json=body)
    assert answer.is_success, f"{path}: {answer.text} {body!s:.500}"
    return answer.json()


def send(api: httpx.Client, backend: Backend, streams: list[Stream], start: int, end: int) -> None:
    """Store what arrives between two times. Metrics go straight into the tables, since there are millions."""
    tables: dict[str, list[Any]] = {}
    logs = []
    for stream in streams:
        times, values = stream.points(start - stream.lag, end - stream.lag, thin=True)
        if stream.kind == "log":
            record = {"service": stream.name, "ddsource": stream.name, "ddtags": "env:prod", "message": "request done"}
            logs += [record | stream.record | {"timestamp": at * 1000} for at in times.tolist()]
        elif stream.kind == "check":
            for at in times.tolist():
                call(api, "POST", "v1/check_run", [stream.record | {"timestamp": at}])
        elif len(times):
            tags = tuple(sorted(map(":".join, stream.tags.items())))
            series = backend.store.index.intern(stream.name, stream.kind, tags)
            tables.setdefault(f"{stream.kind}s", []).append((np.full(len(times), series), times, values))
    for first in range(0, len(logs), 1000):
        call(api, "POST", "v2/logs", logs[first : first + 1000])

    def insert(cursor: Any) -> None:
        for table, rows in tables.items():
            cursor.register("arrived", {name: np.concatenate([row[i] for row in rows]) for i, name in enumerate("stv")})
            cursor.execute(f"INSERT INTO {table} SELECT s, t, v, 1 FROM arrived")  # noqa: S608 - only constants
            cursor.unregister("arrived")

    backend.store.write(insert)


def install(api: httpx.Client, backend: Backend, case: Case) -> None:
    """Create a monitor and what belongs to it, dated back."""
    ids = [call(api, "POST", "v1/slo", case.slo)["data"][0]["id"]] if case.slo else [part.id for part in case.parts]
    if ids:
        case.expression, case.created = case.expression.format(*ids), NOW - 60 * DAY
    case.id = call(api, "POST", "v1/monitor", case.body())["id"]
    dates = {"created": iso(case.created), "created_at": case.created * 1000, "modified": iso(case.created + HOUR)}
    backend.objects.put("monitor", str(case.id), backend.objects.get("monitor", str(case.id)) | dates)
    if case.note.endswith("deleted"):
        call(api, "DELETE", f"v1/{'slo' if case.slo else 'monitor'}/{ids[-1]}?force=true")
    if case.metadata:
        call(api, "PUT", f"v1/metrics/{case.watched[0].name}", case.metadata)
    if case.downtime is not None:
        body = {"scope": ["*"], "monitor_id": case.id, "start": NOW - 45 * DAY} | case.downtime
        key = str(call(api, "POST", "v1/downtime", body)["id"])
        dates = {"created": body["start"], "modified": body["start"]}
        backend.objects.put("downtime", key, backend.objects.get("downtime", key) | dates)


def compute_history(case: Case) -> list[MonitorResult]:
    """Return the past evaluations at which something changes, computed without the backend's queries."""
    moments = np.arange(max(START + DAY, case.created // 60 * 60), NOW, 60)
    lines, changes = {}, {0, 10}
    for stream in case.watched:
        present, values = case.replay(stream, moments)
        lines[tuple(sorted(f"{key}:{stream.tags[key]}" for key in case.by))] = present, values
        for i in np.flatnonzero(np.diff(present) | np.diff(values > (case.threshold or 0))) + 1:
            changes |= {i, min(i + DAY // 60, len(moments) - 1)}  # a silent group is dropped after a day
    absent = evaluate_no_data(case.options, "no data", (lambda: OK) if "as_count" in case.expression else None)
    results = []
    for i in sorted(changes):
        groups = {group: OK for group, (present, _) in lines.items() if present[i]}
        for group in groups:
            if not np.isnan(value := float(lines[group][1][i])):
                state = State.ALERT if value > case.threshold else State.OK
                groups[group] = Evaluation(state, f"the value is {value:g}", {"value": value})
        results.append(MonitorResult(groups, int(moments[i]), OK if "default_zero(" in case.expression else absent))
    return results


def evaluate_now(backend: Backend, case: Case) -> list[MonitorResult]:
    """Return the current evaluation; none if the backend does not support the monitor, which so keeps its state."""
    store, find = backend.store, backend.objects.get
    sources = replace(
        Sources(store.source, partial(find, "slo"), store.checks, store.events),
        find_monitor=partial(find, "monitor"),
        find_standing=lambda key: {group: own.state for group, own in backend.group_states.groups(key).items()},
    )
    result = evaluate(find("monitor", str(case.id)), sources, int(time.time()))
    return [] if any(own.state is State.NOT_EVALUATED for own in result.groups.values()) else [result]


def record(backend: Backend, case: Case, results: list[MonitorResult]) -> None:
    """Save states, transitions and events, as the backend's evaluator does."""
    key = str(case.id)
    monitor, states = backend.objects.get("monitor", key), backend.group_states.groups(key)
    options, transitions, events = read_options(monitor), [], []
    for result in results:
        update = advance(states, result, options, ActiveDowntimes(backend.objects.all("downtime"), NOW).match(monitor))
        states = update.group_states
        transitions += update.transitions
        for sent in (each for each in update.notifications if not each.muted):
            text, tags = render_notification(monitor, sent), (*monitor["tags"], *sent.group)
            events.append(Event(result.at * 1000, text.title, text.text, "monitor", key, sent.after, tags))
    backend.group_states.record({key: StateUpdate(states, tuple(transitions))}, events)


def label(backend: Backend, case: Case) -> dict[str, Any]:
    found = {key: getattr(case, key) for key in ("id", "name", "origin", "expected", "kind", "note", "new_spelling")}
    if case.kind == "crossed once":
        found["triggered_ts"] = max(s.last_triggered or 0 for s in backend.group_states.groups(str(case.id)).values())
    if case.expected == "cannot fire":
        found["stopped_ts"] = next((s.stop for s in case.watched + case.others if START < s.stop < NOW), None)
    return {key: value for key, value in found.items() if value is not None}


def run(api: httpx.Client, backend: Backend, cases: list[Case], labels: Path) -> None:
    streams, sent = [stream for case in cases for stream in case.watched + case.others], NOW

    def catch_up() -> None:
        nonlocal sent
        if (now := int(time.time())) >= sent + 15:
            send(api, backend, streams, sent, now)
            sent = now

    for start in range(START, NOW, DAY):
        send(api, backend, streams, start, start + DAY)
    rule = {"name": "Central routing", "filter": {"tags": ["routing:central"]}, "recipients": ["slack-operations"]}
    data = {"type": "monitor-notification-rule", "attributes": rule}
    call(api, "POST", "v2/monitor/notification_rule", {"data": data})
    for case in cases:
        install(api, backend, case)
    cases = [case for case in cases if case.kind != "deleted"]
    for case in cases:
        catch_up()
        current = evaluate_now(backend, case)
        steady = current[0] if current else MonitorResult({(): OK} if case.expected == "healthy" else {}, NOW)
        if case.type == "log alert" and case.origin == "helper" and ".by(" not in case.expression:
            steady = MonitorResult({(): OK}, NOW)  # Datadog counts no logs as 0, or keeps the last state
        past = compute_history(case) if case.watched else [replace(steady, at=at) for at in (START, START + HOUR)]
        record(backend, case, past + current)
    draft, monitors = labels.with_name(labels.name + ".part"), [label(backend, case) for case in cases]
    draft.write_text(json.dumps({"api": str(api.base_url).rstrip("/"), "monitors": monitors}, indent=1))
    draft.replace(labels)
    print(f"{len(cases)} monitors at {api.base_url}", flush=True)
    while True:
        for first in range(60):  # each monitor once in 15 minutes, the noisy ones in every turn
            time.sleep(15)
            catch_up()
            for case in cases[first::60] + [case for case in cases if case.expected == "noisy"]:
                record(backend, case, evaluate_now(backend, case))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--corpus", type=Path, required=True, help="a folder with monitors/ and metric_queries.json")
    parser.add_argument("--labels", type=Path, required=True, help="the JSON file to write")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    cases = build_cases(options.corpus, options.seed)
    options.labels.unlink(missing_ok=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    open_store = partial(KeepingStore.open, memory="1500MB")
    with (
        tempfile.TemporaryDirectory() as data,
        serve_in_thread(Path(data), open_store, evaluate_every_s=365 * DAY) as (addresses, backend),
        httpx.Client(base_url=addresses["api"], timeout=60, trust_env=False) as api,
    ):
        run(api, backend, cases, options.labels)


if __name__ == "__main__":
    main()
