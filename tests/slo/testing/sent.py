"""Specs whose Datadog queries are written with bare names, and faults to put into the compiler."""

import json
import re

from sightline_slo.backends import terraform
from sightline_slo.backends.datadog import monitors
from sightline_slo.compiler import compile_specs


def expand(text, by=""):
    """Return the query for a text such as `hits - hits{code:500}`; one with an aggregator stays as it is."""
    if re.search(r"(sum|count|max|p95)[:(]", text):
        return text
    groups = f" by {{{by}}}" if by else ""
    return re.sub(
        r"([a-z][\w.]*+)(\{[^}]*\})?(?!\()", lambda name: f"sum:{name[1]}{name[2] or '{*}'}{groups}.as_count()", text
    )


def write_slo(*, total="hits", good="", bad="errors", name="up", **fields):
    """Return an SLO of a spec."""
    by = "".join(fields.get("by", ()))
    counted = {"good_query": expand(good, by)} if good else {"error_query": expand(bad, by)}
    sli = {"events": {"datadog": {**counted, "total_query": expand(total, by)}}}
    alerting = {"notify": ["@ops"], **fields.pop("alerting", {})}
    return {"name": name, "objective": 99.9, "sli": sli, "alerting": alerting, **fields}


def write_spec(*slos):
    return json.dumps({"version": "sightline/v1", "service": "pay", "slos": slos}, indent=1)


def compile_slo(**fields):
    compiled = compile_specs({"a.yaml": write_spec(write_slo(**fields))})
    assert not compiled.broken, compiled.findings
    return compiled.slos[0]


def read_monitors(slo):
    """Return the bodies by their keys without the SLO's."""
    return {monitor.key.removeprefix(f"{slo.key}-"): monitor.body for monitor in monitors.monitors(slo)}


def join_guards_as_text(monkeypatch):
    """Count failures as `total - good` without brackets, which gives `hits - hits - errors`."""
    counts = monitors._counts

    def join(slo, window):
        sli = slo.sli["datadog"]
        for name, query in counts(slo, window):
            joined = f"{query.partition(':')[0]}:{sli.total.text} - {sli.good.text} >= {slo.guard.min_failures}"
            yield name, joined if name == "failures" else query

    monkeypatch.setattr(monitors, "_counts", join)


def leave_defaults_to_the_provider(monkeypatch):
    monkeypatch.setattr(terraform, "_list_api_defaults", lambda _monitor: {})
