"""Replays recordings through a real Jaeger and a real Prometheus, and compares the answers with those from files.

    python benchmarks/jaeger/replay.py [--hotrod FOLDER] [--night FOLDER] [--busy FOLDER]

docs/development/incidents.md describes the method. The folders are not changed.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any
from unittest import mock

import recordings
from recordings import Span

sys.path.insert(0, str(Path(__file__).parents[2]))
sys.path.insert(0, str(Path(__file__).parents[1] / "nights"))
from score import Sent, print_score

from sightline_core.project.discovery import find_project
from sightline_datadog.monitor_groups import GroupState
from sightline_investigation.alert_groups import Alert, Group, ask_about, explain_alerts, group_by_episode, place_groups
from sightline_investigation.model import Question, Report
from sightline_investigation.sources import files
from sightline_investigation.sources.files.loader import load
from sightline_investigation.sources.jaeger.investigation import ARRIVAL_MS, investigate
from sightline_investigation.sources.jaeger.stack import Stack, open_stack
from sightline_investigation.sources.prometheus.slos import read_symptom
from sightline_investigation.spans import analysis
from sightline_investigation.spans.duckdb_tables import open_scratch
from sightline_investigation.watch import incidents
from sightline_investigation.watch.jaeger_watcher import JaegerSource
from sightline_investigation.watch.messages import describe_incident
from sightline_investigation.watch.model import State
from tests.support.servers.jaeger import Jaeger
from tests.support.servers.prometheus import Prometheus

POLICIES = ("all", "tenth", "tail")
APART_S = 3 * 3600
"""The cases of HotROD ran at once. Moved this far apart, none is in the history of another."""
POLL_S = 15
EXPORT_S = 5
COUNTING = """
import atexit
from sightline_core.cli import main
from sightline_slo.status.server_connection import ServerConnection

get = ServerConnection.get
paths = []
ServerConnection.get = lambda self, path: paths.append(path) or get(self, path)
atexit.register(lambda: print(len(paths), open("/proc/self/status").read().split("VmHWM:")[1].split()[0]))
main()
"""
"""Runs the command, and then prints the number of its requests to Jaeger, and its kilobytes of memory."""
PROJECT = """
version: sightline/project/v1
name: replay
environments: {{prod: {{}}}}
prometheus: {{url: "{prometheus}"}}
jaeger: {{url: "{jaeger}"}}
slos: {{path: slos, backend: prometheus}}
"""
SERVER = """
version: sightline/v1
service: {service}
slos:
  - {{name: errors, objective: 99, sli: {{otel: {{metric: traces_span_metrics_duration_milliseconds}}}}}}
  - name: latency
    objective: 99
    sli: {{otel: {{metric: traces_span_metrics_duration_milliseconds, measure: latency, within: 1400ms}}}}
"""
WORKER = """
version: sightline/v1
service: worker
slos:
  - name: errors
    objective: 99
    sli:
      events:
        prometheus:
          error_query: sum(rate(traces_span_metrics_calls_total{service_name="worker",status_code="STATUS_CODE_ERROR"}[{{.window}}]))
          total_query: sum(rate(traces_span_metrics_calls_total{service_name="worker"}[{{.window}}]))
  - name: latency
    objective: 99
    sli:
      events:
        prometheus:
          good_query: sum(rate(traces_span_metrics_duration_milliseconds_bucket{service_name="worker",le="1400"}[{{.window}}]))
          total_query: sum(rate(traces_span_metrics_duration_milliseconds_count{service_name="worker"}[{{.window}}]))
"""  # noqa: E501


@contextmanager
def start_stack(folder: Path, prometheus: Prometheus, specs: Sequence[str]) -> Iterator[tuple[Stack, Jaeger]]:
    """Yield an empty Jaeger, and a project in `folder` that names it."""
    with Jaeger(folder / "jaeger") as jaeger:
        (folder / "slos").mkdir(exist_ok=True)
        for number, spec in enumerate(specs):
            (folder / f"slos/{number}.yaml").write_text(spec)
        (folder / "sightline.yaml").write_text(PROJECT.format(prometheus=prometheus.url, jaeger=jaeger.url))
        project = find_project(folder)
        yield open_stack(project, project.environments[0], None), jaeger


def read_cases(folder: Path, ids: Sequence[str] = ()) -> Iterator[tuple[dict[str, Any], list[Span]]]:
    """Yield each case with its spans until its end, moved to a time of its own."""
    for number, case in enumerate(json.loads((folder / "truth.json").read_text()), 1):
        if case["id"] in ids or not ids:
            shift = -number * APART_S
            spans = [recordings.move(span, shift * 10**9) for span in recordings.read_files(folder / case["id"])]
            yield {**case, "start": case["start"] + shift, "end": case["end"] + shift}, spans


def list_questions(case: dict[str, Any]) -> Iterator[tuple[str, Question]]:
    question = Question((case["entry"],), start=int(case["start"] * 1000), end=int(case["end"] * 1000))
    yield "start given", question
    yield "onset searched", replace(question, start=None)


def judge(case: dict[str, Any], report: Report) -> Iterator[str]:
    first = report.causes[0] if report.causes else None
    is_right = first is not None and re.sub(r":\d+$", "", first.service) in case["causes"]
    if case["causes"]:
        yield "right" if is_right else "wrong" if first else "no answer"
    elif first:
        yield "a cause without a fault"
    if first and first.confidence == "likely" and not is_right:
        yield "wrong and likely"


def measure_impact(case: dict[str, Any], spans: Sequence[Span], report: Report) -> float:
    """Return by how much the report's share of failures misses that of all requests in its window."""
    window = report.window
    own = [
        span for span in spans if span.body.get("kind") == recordings.KINDS["server"] and span.service == case["entry"]
    ]
    own = [span for span in own if window.start <= span.start / 10**6 < window.end]
    after = report.impact[0].after
    return (
        abs(after.errors / after.count - sum(span.has_failed for span in own) / len(own)) if own and after.count else 0
    )


def replay_hotrod(folder: Path, work: Path, *, verbose: bool) -> None:
    cases = list(read_cases(folder))
    counts: dict[str, Counter[str]] = {}

    def record(source: str, mode: str, case: dict[str, Any], report: Report) -> None:
        verdicts = list(judge(case, report))
        counts.setdefault(f"{source}, {mode}", Counter()).update(verdicts)
        if verbose:
            print(case["id"], source, mode, verdicts, [(row.title, row.confidence) for row in report.causes[:1]])

    for case, spans in cases:
        path = recordings.write_file(spans, work / "spans.jsonl")
        for mode, question in list_questions(case):
            record("files", mode, case, files.investigate(question, path))
    with Prometheus(work / "prometheus", 2, history=recordings.count(spans for _, spans in cases)) as prometheus:
        for policy in POLICIES:
            impacts = []
            with start_stack(work, prometheus, [SERVER.format(service="frontend")]) as (stack, jaeger):
                for case, spans in cases:
                    for message in recordings.to_messages(recordings.sample(spans, policy)):
                        jaeger.send(message)
                    for mode, question in list_questions(case):
                        report = investigate(stack, question, question.end + 4 * ARRIVAL_MS)
                        record(f"Jaeger, {policy}", mode, case, report)
                        impacts.append(measure_impact(case, spans, report))
            print(f"HotROD, {policy}: the share of failures is off by at most {100 * max(impacts):.1f} points")
    for name, counted in counts.items():
        print(f"HotROD, {name}: {dict(sorted(counted.items()))}")


@dataclass(frozen=True, slots=True)
class FileSource(JaegerSource):
    """Compares all spans that have arrived, on the schedule of Jaeger's source."""

    connection: Any = None

    def explain(self, alerts: Sequence[Alert], env: str, now: int) -> list[Group]:
        """Group alerts by their cause."""
        arrived = f"start_ns + duration_ns < {(now - EXPORT_S * 1000) * 10**6}"
        self.connection.execute(f"CREATE OR REPLACE VIEW input_spans AS FROM recorded WHERE {arrived}")
        end = now - ARRIVAL_MS
        past = analysis.read_past(self.connection, replace(ask_about(alerts, env), end=end))
        groups = []
        for own, episodes in group_by_episode(alerts, env, past.history, still_fire=False):
            with analysis.compare(past, replace(ask_about(own, env), end=end), episodes, live=True) as comparison:
                answers = mock.Mock(
                    find_first_cause=lambda question, on=comparison: analysis.find_first_cause(on, question),
                    write_report=lambda question, on=comparison: analysis.write_report(on, question),
                )
                found = explain_alerts(own, env, None if episodes else comparison.periods.onset, answers)
                groups += place_groups(found, own, alerts)
        return groups


def list_states(alerts: dict[str, Any], now: int) -> Iterator[GroupState]:
    """Yield the recorded monitors as they were, each as the alert of the SLO that measures the same."""
    for monitor in alerts["monitors"]:
        changes = [row for row in alerts["transitions"] if row["monitor_id"] == monitor["id"] and row["at"] <= now]
        fires = bool(changes) and changes[-1]["to"].upper() == "ALERT"
        key = f"{monitor['name'].split()[0]}-{'latency' if 'slow' in monitor['name'] else 'errors'}"
        since = int(changes[-1]["at"]) if fires else 0
        yield GroupState(
            monitor["id"],
            monitor["name"],
            f"slo:{key}",
            "Alert" if fires else "OK",
            fires,
            since,
            muted=False,
            has_recipient=True,
        )


def watch_night(folder: Path, stack: Stack, source: JaegerSource, jaeger: Jaeger, spans: list[Span]) -> list[Sent]:
    """Return the watcher's messages. Jaeger gets each span when it would have arrived."""
    truth, alerts = (json.loads((folder / name).read_text()) for name in ("truth.json", "alerts.json"))
    symptoms = {f"slo:{slo.key}": read_symptom(slo, stack.env) for slo in stack.slos}
    tracker = incidents.Tracker(State(), source, print)
    sent = []

    def describe(incident: Any, *arguments: Any) -> Any:
        sent.append(Sent(describe_incident(incident, *arguments), incident.report.window))
        return sent[-1].message

    reached = 0
    for now in range(int(truth["start"]), int(truth["end"]), POLL_S):
        until = (now - EXPORT_S) * 10**9
        for message in recordings.to_messages(span for span in spans if reached <= span.end < until):
            jaeger.send(message)
        reached = until
        groups = {(row.monitor_id, row.group): row for row in list_states(alerts, now)}
        new = [
            Alert(row.monitor_id, row.group, row.monitor, row.fired_at * 1000, symptoms[row.group])
            for row in tracker.find_new(groups)
        ]
        with mock.patch.object(incidents, "describe_incident", describe):
            tracker.update(groups, new, now * 1000)
    return sent


def replay_night(folder: Path, work: Path, sources: Sequence[str], *, verbose: bool) -> None:
    truth = json.loads((folder / "truth.json").read_text())
    spans = list(recordings.read_backend(folder / "data"))
    with Prometheus(work / "prometheus", 2, history=recordings.count([spans])) as prometheus:
        for name in sources:
            with (
                start_stack(work, prometheus, [SERVER.format(service="web"), WORKER]) as (stack, jaeger),
                open_scratch("2GB") as connection,
            ):
                if name == "files":
                    load(connection, recordings.write_file(spans, work / "spans.jsonl"))
                    connection.execute("ALTER TABLE input_spans RENAME TO recorded")
                    sent = watch_night(folder, stack, FileSource([stack], connection), jaeger, [])
                else:
                    sent = watch_night(folder, stack, JaegerSource([stack]), jaeger, recordings.sample(spans, name))
            print(f"== the night, {name}")
            print_score(truth, sent, verbose=verbose)


def run_command(folder: Path, case: dict[str, Any]) -> tuple[float, float, int, str]:
    """Return the seconds, the megabytes and the requests to Jaeger of `sightline investigate`, and its first line."""
    times = ["--from", str(int(case["start"])), "--to", str(int(case["end"]))]
    began = time.perf_counter()
    command = [sys.executable, "-c", COUNTING, "investigate", "--service", case["entry"], *times]
    lines = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True).stdout.splitlines()
    requests, kilobytes = map(int, lines[-1].split())
    return time.perf_counter() - began, kilobytes / 1024, requests, lines[0]


def replay_busy(folder: Path, work: Path) -> None:
    """Time the first fault at 1, 10 and 100 times its traffic."""
    first = next(case["id"] for case in json.loads((folder / "truth.json").read_text()) if case["causes"])
    ((case, spans),) = read_cases(folder, [first])
    for factor in (1, 10, 100):
        busy = recordings.multiply(spans, factor)
        own = work / str(factor)
        with (
            Prometheus(own / "prometheus", 2, history=recordings.count([busy])) as prometheus,
            start_stack(own, prometheus, [SERVER.format(service="frontend")]) as (_, jaeger),
        ):
            for message in recordings.to_messages(busy):
                jaeger.send(message)
            seconds, megabytes, requests, line = min(run_command(own, case) for _ in range(3))
        print(f"{len(busy):,} spans: {requests} requests, {seconds:.1f} s, {megabytes:.0f} MB; {line}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--hotrod", type=Path, help="a recording of benchmarks/hotrod")
    parser.add_argument("--night", type=Path, help="a recording of benchmarks/nights")
    parser.add_argument("--busy", type=Path, help="a recording of benchmarks/hotrod, whose traffic is multiplied")
    parser.add_argument(
        "--source", choices=["files", *POLICIES], action="append", help="the night's source (default: all)"
    )
    parser.add_argument("--verbose", action="store_true", help="print each answer")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        if options.hotrod:
            (work / "hotrod").mkdir()
            replay_hotrod(options.hotrod, work / "hotrod", verbose=options.verbose)
        if options.night:
            replay_night(options.night, work / "night", options.source or ["files", *POLICIES], verbose=options.verbose)
        if options.busy:
            replay_busy(options.busy, work / "busy")


if __name__ == "__main__":
    main()
