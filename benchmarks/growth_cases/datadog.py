"""The commands of `sightline datadog` that need no server."""

import json
from typing import Any

from datadog_check import body
from datadog_plan import board, monitor

from growth_cases.running import on_files, repeat
from sightline_datadog.documents import Document, Kind
from sightline_datadog.ownership import marked
from sightline_datadog.sync import snapshot
from sightline_datadog.sync.remote import RemoteObject

MONITOR = """\
---
kind: monitor
key: load-<n>
type: query alert
name: load <n>
message: Look at it.
query: avg(last_5m):avg:service<n>.load{*} > 5
options: {thresholds: {critical: 5}}
"""
DOWNTIME = """\
---
{kind: downtime, key: night-<n>, scope: "*", monitor_identifier: {monitor_id: "${monitor:laod-<n>}"}}
"""
TEST = """\
  - name: load <n> rises
    lasts: 1h
    series: [{metric: service<n>.load, values: 1x29 9x30}]
    expect: [{monitor: load-<n>, states: {20m: OK, 50m: ALERT}}]
"""
PLAN = "datadog plan in --project p --snapshot old"


def generate_documents(count: int) -> dict[str, str]:
    bodies = enumerate(map(body, range(count)))
    return {f"in/{kind}.key{number}.json": json.dumps(content, indent=2) for number, (kind, content) in bodies}


def generate_invalid(count: int) -> dict[str, str]:
    return {"in/all.yaml": repeat(MONITOR.replace("{*}", "{*"), count), "old": format_snapshot(Kind.MONITOR, [])}


def generate_invalid_files(count: int) -> dict[str, str]:
    return {f"in/monitor.m{number}.json": json.dumps(monitor(number, 0) | {"nmae": "x"}) for number in range(count)}


def generate_invalid_widgets(count: int) -> dict[str, str]:
    text = json.dumps(board(0, 0, count)).replace("$env", "$evn").replace('"display_type"', '"display_typ"')
    return {"in/dashboard.large.json": text}


def format_snapshot(kind: Kind, bodies: list[dict[str, Any]]) -> str:
    objects = tuple(
        RemoteObject(kind, str(number), f"old {number}", marked(Document(kind, f"key{number}", content), "p"), None)
        for number, content in enumerate(bodies)
    )
    return snapshot.to_text(snapshot.Snapshot("local", "p", "2026-01-01T00:00:00+00:00", tuple(Kind), objects))


def generate_changes(count: int) -> dict[str, str]:
    """Return monitors of which most change; a tenth is new, and as many are deleted."""
    files = {f"in/monitor.key{number + count // 10}.json": json.dumps(monitor(number, 0)) for number in range(count)}
    return files | {"old": format_snapshot(Kind.MONITOR, [monitor(number, 0) for number in range(count)])}


def generate_changed_widgets(count: int) -> dict[str, str]:
    old = format_snapshot(Kind.DASHBOARD, [board(1, 0, count)])
    return {"in/dashboard.key0.json": json.dumps(board(0, 0, count)), "old": old}


def generate_export(count: int) -> dict[str, str]:
    return {
        "all.json": json.dumps([monitor(number, 0) | {"id": number + 1, "name": "load"} for number in range(count)])
    }


def generate_tests(monitors: int, tests: str) -> dict[str, str]:
    return {"in/all.yaml": repeat(MONITOR, monitors), "all.yaml": f"documents: in\ntests:\n{tests}"}


def generate_groups(count: int) -> dict[str, str]:
    series = repeat('{metric: service0.load, tags: ["host:<n>", "zone:<n>"], values: 1x5 9x9}, ', count)
    grouped = (
        repeat(MONITOR, 1).replace("{*}", "{*} by {host,zone}").replace("options: {", "options: {notify_by: [zone], ")
    )
    test = (
        f"  - {{name: all rise, lasts: 15m, series: [{series}], expect: [{{monitor: load-0, states: {{14m: ALERT}}}}]}}"
    )
    return generate_tests(1, test) | {"in/all.yaml": grouped}


CHECK, RUN_TESTS = "datadog check in", {"datadog test all.yaml --junit out": 0}
WORKLOADS = [
    on_files("files", 300, generate_documents, {CHECK: 0}),
    on_files("monitors in one file", 900, lambda count: {"in/all.yaml": repeat(MONITOR, count)}, {CHECK: 0}),
    on_files(
        "findings in one file",
        200,
        generate_invalid,
        {f"{CHECK} --format {name}": 1 for name in ("text", "json", "github", "junit")}
        | {f"{CHECK} --format sarif": 0, f"{PLAN} --format junit": 1},
    ),
    on_files("files with a finding", 150, generate_invalid_files, {f"{CHECK} --format junit": 1}),
    on_files("invalid widgets in one line", 150, generate_invalid_widgets, {f"{CHECK} --format sarif": 0}),
    on_files("unknown references", 100, lambda count: {"in/all.yaml": repeat(MONITOR + DOWNTIME, count)}, {CHECK: 1}),
    on_files(
        "changes",
        100,
        generate_changes,
        {f"{PLAN} --format {name}": 1 for name in ("text", "json", "markdown", "junit")},
    ),
    on_files("changed widgets", 150, generate_changed_widgets, {PLAN: 1}),
    on_files("monitors of one name", 100, generate_export, {"datadog import all.json --out out": 0}),
    on_files(
        "invalid queries",
        1000,
        lambda count: {"all": repeat("avg:load<n>{*\n", count)},
        {"datadog query check --file all": 1},
    ),
    on_files("monitors, one test", 100, lambda count: generate_tests(count, repeat(TEST, 1)), RUN_TESTS),
    on_files("groups of one monitor", 60, generate_groups, RUN_TESTS),
    on_files("tests, one monitor", 50, lambda count: generate_tests(1, repeat(TEST, 1) * count), RUN_TESTS),
    on_files("monitors, a test each", 50, lambda count: generate_tests(count, repeat(TEST, count)), RUN_TESTS),
]
