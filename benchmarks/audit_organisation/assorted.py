"""The corpus's real monitors, and log monitors, composites and SLO alerts."""

import json
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from random import Random

from generated import LEAF, make_streams, new_case
from model import DAY, NOW, Case, Stream


def read_real(rng: Random, folder: Path) -> Iterator[Case]:
    for path in sorted(folder.glob("*.json")):
        document = json.loads(path.read_text())
        body = document.get("definition", document)
        query, limit = body["query"], body["options"]["thresholds"]["critical"]
        case = new_case(rng, body["name"], query, type=body["type"], options=body["options"], origin="real")
        case.message, case.note = f"{body['message']}\n{case.message}", path.stem
        case.tags += body.get("tags") or []
        for leaf in LEAF.finditer(query):
            case.others += case.watched
            case.watched, case.by = make_streams(rng, leaf), leaf[3].split(",") if leaf[3] else []
            if "anomalies" in query or " < " in query:
                case.change(level=5)
            elif "* 100" in query:
                case.change(level=1 if case.others else 0.4)
            else:
                case.change(level=limit / 5 if limit > 3 else 0)
        if "cache_full" in query:
            case.expected, case.kind = "cannot fire", "threshold out of range"
            case.note += ": as published, it waits for a flag to exceed 1"
            case.metadata = {"description": "1 if the cache is full, otherwise 0"}
        if case.type == "service check":
            record = {"check": query.split('"')[1], "status": 0, "host_name": "probe-1", "tags": ["company:acme"]}
            case.others = [Stream("", {}, "check", start=NOW - 540, record=record)]
        if case.type == "log alert":
            activity = {"mainframe": {"activity": {"resource": {"duration": 2e7, "code": "cics"}}}}
            traffic = {"physicalTraffic": {"rxBytes": 4096, "dst": "office"}}
            source = "bottomline" if "bottomline" in query else "tailscale"
            case.others = [Stream(source, {}, "log", record={source: activity} if source in query else traffic)]
        yield case


def make_logs(rng: Random) -> Iterator[Case]:
    count, usual = 'rollup("count")', {"http": {"status_code": 200}, "latency": 40, "tenant": "acme"}
    failed, slow = usual | {"http": {"status_code": 503}, "status": "error"}, 'rollup("avg", "@latency")'
    rows = [
        ("attribute renamed", "@http.status_code:503", count, ("status_code", "status", "@http.status")),
        ("measure renamed", "", slow, ("latency", "latency_ms", "@latency_ms")),
        ("facet renamed", "status:error", count + '.by("@tenant")', ("tenant", "tenant_id", "@tenant_id")),
        ("some errors", "@http.status_code:503", count, None),
        ("measure", "", slow, None),
        ("value never seen", "@http.status_code:500", count, None),
        ("text never seen", "OutOfMemoryError", count, None),
        ("field only on crashes", "@error.kind:Panic", count, None),
        ("office hours", "status:error", count + '.by("@tenant")', None),
    ]
    services = rng.sample(["cart", "billing", "login", "mailer", "gateway", "orders", "ledger", "media", "quotes"], 9)
    for service, (note, terms, rollup, renamed) in zip(services, rows, strict=True):
        search, limit = f"service:{service} {terms}".strip(), 10 if terms else 500
        query = f'logs("{search}").index("*").{rollup}.last("15m") > {limit}'
        case = new_case(rng, f"{service} is degraded", query, type="log alert", origin="helper", kind="logs", note=note)
        case.options = {"thresholds": {"critical": limit}}
        stream = Stream(service, {}, "log", step=180, record=usual, office_hours=note == "office hours")
        case.others = [stream, replace(stream, record=failed, chance=0.1)]
        if renamed:
            old, new, case.new_spelling = renamed
            case.expected, case.kind, when = "cannot fire", "log field gone", NOW - rng.randint(3 * DAY, 12 * DAY)
            for before in case.others.copy():
                record = json.loads(json.dumps(before.record).replace(old, new))
                case.others.append(replace(before, record=record, start=when))
                before.stop = when
        yield case


def make_dependents(rng: Random, cases: list[Case]) -> Iterator[Case]:
    spare = [case for case in cases if case.note == "ordinary" and not case.by]
    dead = next(case for case in cases if case.note == "stopped behind zeros")
    fault = {"expected": "cannot fire", "kind": "missing part", "origin": "helper"}
    for note in ("part deleted", "dead part", "both", "either", "silent parts", "silent parts"):
        parts = [spare.pop(), dead if note == "dead part" else spare.pop()]
        if note == "part deleted":
            parts[1] = replace(parts[1], name="Retired", kind="deleted", watched=[])
            yield parts[1]
        for part in parts if note == "silent parts" else ():
            part.message, part.kind, part.note = "See the runbook.", "indirect handle", "notifies by its composite"
        label = fault if note in {"part deleted", "dead part"} else {"kind": "composite", "origin": "helper"}
        query = "{0} || {1}" if note == "either" else "{0} && {1}"
        yield new_case(rng, f"Combined: {parts[0].name}", query, type="composite", parts=parts, note=note, **label)
    for service, note in zip(rng.sample(["shop", "api", "feed"], 3), ("SLO deleted", "SLO", "SLO"), strict=True):
        query = 'burn_rate("{0}").over("30d").long_window("1h").short_window("5m") > 14.4'
        label = fault if note == "SLO deleted" else {"kind": "SLO alert", "origin": "helper"}
        case = new_case(rng, f"{service} burns its budget", query, type="slo alert", note=note, **label)
        case.options = {"thresholds": {"critical": 14.4}}
        case.others = [Stream(f"{service}.requests", {"env": "prod", "outcome": "ok"}, "count", 500)]
        good, total = (f"sum:{service}.requests{{{scope}}}.as_count()" for scope in ("outcome:ok", "*"))
        case.slo = {"name": service, "type": "metric", "query": {"numerator": good, "denominator": total}}
        case.slo["thresholds"] = [{"timeframe": "30d", "target": 99.9}]
        yield case
