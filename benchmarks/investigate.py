"""Counts how often `sightline investigate` names the right service, and a cause without a fault.

    python benchmarks/investigate.py [--petshop FOLDER] [--drills FOLDER] [--verbose]

The local backend serves the data to Datadog's client, and analyses the spans of drills itself. `--petshop` has
`truth.json` and a folder of Parquet files for each incident. `--drills` was written by `sightline drill run --shop
--save`, and is not changed.
"""

from __future__ import annotations

import argparse
import json
import shutil
import tempfile
import time
from collections import defaultdict
from contextlib import closing, contextmanager
from dataclasses import dataclass, replace
from datetime import datetime
from itertools import product
from pathlib import Path
from typing import TYPE_CHECKING, Any

import duckdb
from backend import Backend

from sightline_datadog.names import normalize_service
from sightline_investigation.model import Question
from sightline_investigation.sources import datadog, local
from sightline_local.store import Store
from sightline_local.store.trace_metrics import build_operation_tags

if TYPE_CHECKING:
    from collections.abc import Iterator

STEP_S = 300
HISTORY = 24
"""The fault-free points that are put before a PetShop incident, which has only five of its own."""
REAL_S = 150
"""After this time, a drill's fault is simulated."""
POINTS = """
SELECT unix_timestamp, list((microservice, requests, availability, latency)) FROM (
    PIVOT (SELECT * EXCLUDE statistic FROM points WHERE statistic IN ('Average', 'Sum')) ON metric USING max(value)
) WHERE requests > 0 GROUP BY 1 ORDER BY 1
"""
UNMARK = """
DELETE FROM counts USING series WHERE counts.series = id AND tags::TEXT LIKE '%/admin/faults%';
DELETE FROM logs WHERE message LIKE 'fault %' OR attributes LIKE '%/admin/faults%';
DELETE FROM spans WHERE trace_lo IN (SELECT trace_lo FROM spans WHERE resource LIKE '%/admin/faults%');
UPDATE spans SET fault = NULL, tags = json_merge_patch(tags, '{"sightline.fault": null}') WHERE fault IS NOT NULL;
UPDATE spans SET resource = regexp_replace(resource, ', .SELECT sightline_sleep[^)]*..', '')
WHERE resource LIKE '%sightline_sleep%';
UPDATE logs SET attributes = json_merge_patch(attributes, '{"faults": null, "fault": null}')
WHERE attributes LIKE '%"fault%'
"""
SPAN = "INSERT INTO spans (trace_lo, span_id, parent_id, service, start_ns, env, entry) SELECT "


@dataclass(frozen=True)
class Case:
    """A question, and the service at fault; empty if there is no fault."""

    name: str
    question: Question
    service: str = ""


def parse_time(text: str) -> int:
    """Return Unix milliseconds."""
    return int(datetime.fromisoformat(text).timestamp() * 1000)


def read_points(folder: Path) -> list[Any]:
    """Return each time with the requests, availability and latency of the services."""
    return duckdb.read_parquet(str(folder / "metrics.parquet")).query("points", POINTS).fetchall()


def store_points(store: Store, env: str, points: list[Any], calls: list[Any], end: int) -> None:
    """Store points as the trace metrics before the Unix time `end`, and a pair of spans for each call."""
    for index, (_, rows) in enumerate(points):
        second = end - (len(points) - index) * STEP_S
        for service, hits, availability, latency in rows:
            tags = build_operation_tags(normalize_service(service), "all", None, env=env, version=None)
            errors = round(hits * (1 - availability / 100)) if availability is not None else 0
            for name, value in (("hits", hits), ("errors", errors)):
                if value:
                    store.metrics.add(store.index.intern(f"trace.web.request.{name}", "count", tags), second, value)
            if latency is not None:
                store.metrics.add_sample(
                    store.index.intern("trace.web.request", "distribution", tags), second, latency, hits
                )
    store.flush()
    with closing(store.cursor()) as cursor:
        for depth, names in enumerate(zip(*calls, strict=True)):
            values = len(names), depth + 1, depth, list(map(normalize_service, names)), (end - 3000) * 10**9, env
            cursor.execute(SPAN + "unnest(range(?)), ?, ?, unnest(?), ?, ?, true", values)


def load_petshop(folder: Path, data: Path) -> Iterator[Case]:
    """Store each incident, and each fault-free stretch, as an environment of its own."""
    truth, end = json.loads((folder / "truth.json").read_text()), int(time.time()) // STEP_S * STEP_S - STEP_S
    with closing(Store.open(data)) as store:
        for scenario in sorted({each["fault_free"] for each in truth}):
            healthy = read_points(folder / scenario)
            calls = duckdb.read_parquet(str(folder / scenario / "graph.parquet")).fetchall()
            stretches = [healthy[at : at + HISTORY] for at in range(0, len(healthy) - HISTORY + 1, HISTORY)]
            for number, incident in enumerate(each for each in truth if each["fault_free"] == scenario):
                points, env = read_points(folder / incident["id"]), incident["id"]
                store_points(store, env, stretches[number % len(stretches)] + points, calls, end)
                start = parse_time(incident["start"]) + (end - STEP_S - points[-1][0]) * 1000
                symptom = "latency" if incident["symptom"]["metric"] == "latency" else "errors"
                question = Question((incident["symptom"]["node"],), env, start, end * 1000, symptom)
                yield Case(env, question, normalize_service(incident["service"]))
            for number, points in enumerate(stretches):
                store_points(store, env := f"{scenario}-{number}", points, calls, end)
                # As if an alert had fired, which makes the analysis more sensitive.
                start, symptom = (end - 3 * STEP_S) * 1000, ("latency", "errors")[number % 2]
                yield Case(env, Question(question.services, env, start, end * 1000, symptom))


def load_drill(folder: Path, data: Path) -> Iterator[Case]:
    """Copy a drill's telemetry without the marks of its fault. The questions name no service."""
    drill = json.loads((folder / "drill.json").read_text())["data"]
    if not drill["started_at"]:
        print(f"{drill['name']}: left out, because the drill did not start")
        return
    shutil.copytree(folder / "backend", data)
    with closing(Store.open(data)) as store, closing(store.cursor()) as cursor:
        cursor.execute(UNMARK)
        # What a service catches up on after the repair is not known while it is down.
        cursor.execute("DELETE FROM spans WHERE start_ns >= ?", [parse_time(drill["stopped_at"]) * 10**6])
        ((first,),) = cursor.execute("SELECT min(start_ns) // 1000000 FROM spans").fetchall()
    start = parse_time(drill["started_at"])
    if drill["service"]:
        end = min(parse_time(drill["stopped_at"]), start + REAL_S * 1000)
        yield Case(drill["name"], Question(start=start, end=end), drill["service"])
    else:
        for number, end in enumerate(range(start, first + 360_000, -120_000)):
            yield Case(f"{drill['name']}-{number}", Question(start=end - 120_000, end=end))


@contextmanager
def serve(data: Path) -> Iterator[dict[str, str]]:
    """Yield the environment variables that select a backend with the data."""
    backend = Backend(data)
    try:
        yield {"DD_HOST": f"http://127.0.0.1:{backend.api}"}
    finally:
        backend.stop()


def judge(case: Case, source: str, environ: dict[str, str], *, verbose: bool) -> Iterator[tuple[str, bool]]:
    """Ask with and without the start; yield what is counted, and whether it is so."""
    for mode, question in (("start given", case.question), ("onset searched", replace(case.question, start=None))):
        if source == "spans":
            report = local.investigate(question, monitor=None, slo="", address=environ["DD_HOST"])
        else:
            report = datadog.investigate(
                question, monitor=None, slo=None, environ=environ, now_ms=question.end + 60_000
            )
        named = [cause.service for cause in report.causes]
        if verbose or (named[:1] != [case.service] if case.service else report.verdict != "unchanged"):
            print(f"{case.name}, {source}, {mode}: expected {case.service or 'nothing'}; {report.verdict}")
            for cause in report.causes:
                change = cause.changes[0]
                print(
                    f"  {cause.score:5} {cause.service}: {change.text}, {change.before or 0:.3g} to {change.after:.3g}"
                )
        if case.service:
            yield f"{mode}: first", named[:1] == [case.service]
            yield f"{mode}: among three", case.service in named
        else:
            yield f"{mode}: a cause without a fault", bool(named)


def main() -> None:
    """Print the misses and the totals."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--petshop", type=Path)
    parser.add_argument("--drills", type=Path)
    parser.add_argument("--verbose", action="store_true")
    options = parser.parse_args()
    inputs = [("PetShop", load_petshop, options.petshop)] if options.petshop else []
    if options.drills:
        inputs += [("shop", load_drill, path.parent) for path in sorted(options.drills.glob("*/drill.json"))]
    results = defaultdict(list)
    for system, load, folder in inputs:
        with tempfile.TemporaryDirectory() as temporary:
            cases = list(load(folder, data := Path(temporary, "data")))
            with serve(data) as environ:
                for case, source in product(cases, ("Datadog", "spans") if system == "shop" else ("Datadog",)):
                    for measure, met in judge(case, source, environ, verbose=options.verbose):
                        results[f"{system}, {source}, {measure}"].append(met)
    for measure, found in sorted(results.items()):
        print(f"{measure}: {sum(found)} of {len(found)}")


if __name__ == "__main__":
    main()
