"""Records a set of cases on live instances of HotROD. Run it again to record those that are still missing."""

import argparse
import asyncio
import base64
import importlib
import json
import math
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path
from statistics import fmean

from cases import BASELINE_SECONDS, FAULT_SECONDS, Case
from google.protobuf.json_format import MessageToDict
from health import Counts, find_objection
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.proto.trace.v1.trace_pb2 import Status
from system import ENTRY, PROGRAM, System

from sightline_core import atomic_files

INSTANCES = 14
"""They take about a quarter of two cores."""


def list_spans(message: dict) -> Iterator[tuple[str, dict]]:
    """Yield the spans of an OTLP message, each with its service."""
    for group in message["resourceSpans"]:
        resource = {attribute["key"]: attribute["value"] for attribute in group["resource"]["attributes"]}
        for scope in group["scopeSpans"]:
            for span in scope["spans"]:
                yield resource["service.name"]["stringValue"], span


def decode(export: bytes) -> dict:
    """Return an export as OTLP JSON, which differs from Protobuf's JSON in its hexadecimal IDs."""
    message = MessageToDict(ExportTraceServiceRequest.FromString(export), use_integers_for_enums=True)
    for _, span in list_spans(message):
        for key in span.keys() & {"traceId", "spanId", "parentSpanId"}:
            span[key] = base64.b64decode(span[key]).hex()
    return message


def count(messages: list[dict], failures: list[float], start: float, end: float) -> Counts:
    """Count the users' requests that ended between two Unix times."""
    durations = []
    errors = 0
    for message in messages:
        for service, span in list_spans(message):
            ended = int(span["endTimeUnixNano"]) / 1e9
            if service == ENTRY and "parentSpanId" not in span and start <= ended < end:
                durations.append(ended - int(span["startTimeUnixNano"]) / 1e9)
                errors += span["status"].get("code") == Status.STATUS_CODE_ERROR
    return Counts(len(durations), errors, round(fmean(durations or [0]), 3), sum(start <= at < end for at in failures))


def read_truth(folder: Path) -> list[dict]:
    path = folder / "truth.json"
    return json.loads(path.read_text()) if path.exists() else []


def describe(system: System) -> dict:
    """Return a recording's entry in truth.json."""
    case = system.case
    trigger = None
    if system.trigger:
        trigger = {key: getattr(system.trigger, key) for key in ("kind", "service", "name", "value")}
    entry = {"id": case.id, "entry": ENTRY, "live": True, "seconds": [system.baseline_seconds, system.fault_seconds]}
    entry |= {"start": round(system.onset, 3), "end": round(system.onset + system.fault_seconds, 3)}
    return entry | {"causes": case.causes, "alert": case.alert, "trigger": trigger, "changes": system.changes}


def save(system: System, folder: Path, *, verbose: bool) -> bool:
    """Write a recording if it shows what its labels say, and return whether it does."""
    entry = describe(system)
    messages = [decode(export) for export in system.exports]
    before = count(messages, system.failures, -math.inf, entry["start"])
    after = count(messages, system.failures, entry["start"], entry["end"])
    objection = find_objection(system.case.alert, before, after)
    print(entry["id"], f"does not count: {objection}" if objection else "recorded", flush=True)
    if verbose:
        print(f"  {system.case.act.__name__}\n  before: {before}\n  after:  {after}", flush=True)
    if objection:
        return False
    (folder / entry["id"]).mkdir(parents=True, exist_ok=True)
    lines = [json.dumps(message, separators=(",", ":")) + "\n" for message in messages]
    (folder / entry["id"] / "traces.jsonl").write_text("".join(lines))
    # Only this last step makes the case count.
    truth = sorted([*read_truth(folder), entry], key=lambda other: other["id"])
    atomic_files.write_text(folder / "truth.json", json.dumps(truth, indent=1))
    return True


async def run_group(group: list[Case], baseline_seconds: float, fault_seconds: float) -> list[System]:
    systems = [System(case, baseline_seconds, fault_seconds) for case in group]
    await asyncio.gather(*(system.run() for system in systems))
    return systems


def parse_options() -> argparse.Namespace:
    """Return the options, with `cases` as the chosen cases that the folder does not have yet."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("set", choices=sorted(path.stem for path in Path(__file__).parent.glob("*_set.py")))
    parser.add_argument("folder", type=Path)
    parser.add_argument("ids", nargs="*", metavar="ID", help="default: all cases")
    parser.add_argument("--baseline", type=float, default=BASELINE_SECONDS, metavar="SECONDS")
    parser.add_argument("--fault", type=float, default=FAULT_SECONDS, metavar="SECONDS")
    parser.add_argument("--verbose", action="store_true", help="print names and counts, which give a blind set away")
    options = parser.parse_args()
    if not PROGRAM.exists() or not shutil.which("setpriv"):
        parser.error("this needs Linux with setpriv, and HotROD: run `make tools ARGS=hotrod`")
    members = vars(importlib.import_module(options.set)).values()
    cases = {member.id: member for member in members if isinstance(member, Case)}
    if unknown := set(options.ids) - cases.keys():
        parser.error(f"{options.set} has no case {min(unknown)}: use one of {' '.join(sorted(cases))}")
    truth = read_truth(options.folder)
    if any(entry.get("seconds") != [options.baseline, options.fault] for entry in truth):
        parser.error(f"{options.folder} has recordings of another length: name another folder")
    missing = set(options.ids or cases) - {entry["id"] for entry in truth}
    options.cases = [cases[name] for name in sorted(missing)]
    return options


def main() -> None:
    options = parse_options()
    refused = 0
    # Saving takes seconds of CPU time, so it waits until no instance runs.
    for first in range(0, len(options.cases), INSTANCES):
        group = options.cases[first : first + INSTANCES]
        for system in asyncio.run(run_group(group, options.baseline, options.fault)):
            refused += not save(system, options.folder, verbose=options.verbose)
    if refused:
        sys.exit(f"{refused} of {len(options.cases)} did not count: run this again, on a quiet machine")
    print("done")


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("interrupted: run this again to go on")
