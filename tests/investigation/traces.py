"""Made-up traffic in the tables of the analysis: five healthy minutes, then two with a change."""

import json
import random
from unittest import mock

import duckdb

from sightline_investigation.model import Question
from sightline_investigation.spans import duckdb_tables
from sightline_investigation.spans.analysis import investigate

ONSET = 1_800_000_000
END = ONSET + 120


def node(service, resource, ms, *children, **fields):
    """A span with `ms` of self time. Its children follow each other, unless it is `parallel` or has a `timeout`."""
    return {"service": service, "resource": resource, "ms": ms, "children": children, "kind": "server", **fields}


def call(service, host, *children, ms=1, **fields):
    return node(service, "POST", ms, *children, kind="client", **{"tags": {"server.address": host}, **fields})


class Telemetry:
    def __init__(self, before=None, after=None, seed=1):
        self.tables = {"input_spans": [], "input_logs": [], "input_usage": []}
        self.random = random.Random(seed)
        self.add(before, range(ONSET - 300, ONSET, 2))
        self.add(after, range(ONSET, END))

    def add(self, root, seconds, env="prod"):
        """Add a trace for each second; `root` may be a function of the trace's number."""
        for number, second in enumerate(seconds if root else ()):
            shared = {"trace_lo": self.random.getrandbits(63), "trace_hi": 0, "env": env, "reference": False}
            self._add_span(root(number) if callable(root) else root, 0, int(second * 1000) * 10**6, shared)
        return self

    def _add_span(self, span, parent, start, shared):
        own = int(span["ms"] * 1e6 * self.random.lognormvariate(0, 0.15))
        shared = shared | {"service": span["service"], "span_id": self.random.getrandbits(63)}
        end = first = start + own // 2
        for child in span["children"]:
            if child["kind"] == "consumer":
                self._add_span(child, shared["span_id"], end + child.get("wait", 5) * 10**6, shared)
            else:
                end = max(end, self._add_span(child, shared["span_id"], first if span.get("parallel") else end, shared))
        end = min(end + own // 2, start + span.get("timeout", 10**6) * 10**6)
        error = span.get("error")
        row = {key: span.get(key) for key in ("resource", "kind", "status_code", "version")} | shared
        row |= {"parent_id": parent, "start_ns": start, "duration_ns": end - start, "error": bool(error)}
        row["entry"] = span["kind"] in {"server", "consumer"}
        row["tags"] = json.dumps(span.get("tags", {}) | ({"error.message": error} if error else {}))
        self.tables["input_spans"].append(row)
        for level, message, *fields in span.get("logs", ()):
            line = {"at_ns": end - 1000, "level": level, "message": message, "attributes": json.dumps(dict(fields))}
            self.tables["input_logs"].append(shared | line)
        return end

    def add_rows(self, table, seconds, **row):
        self.tables[table] += [{"at_ns": second * 10**9, "reference": False, **row} for second in seconds]
        return self

    def ask(self, *services, **question):
        # On tables this small, a second thread only spins.
        with duckdb.connect(config={"threads": 1}) as connection, mock.patch.object(duckdb_tables, "_MAX_THREADS", 1):
            connection.execute(duckdb_tables.TABLES)
            for table, rows in self.tables.items():
                types = json.dumps([dict(row[:2] for row in connection.execute(f"DESCRIBE {table}").fetchall())])
                sql = f"INSERT INTO {table} SELECT unnest(from_json(?, '{types}'), recursive := true)"
                connection.execute(sql, [json.dumps(rows)])
            return investigate(connection, Question(services, **{"end": END * 1000, **question}))
