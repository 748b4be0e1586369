"""Settles what Sightline assumes about Datadog, by requests that only read or validate.

The messages of these verdicts go into the summary for bug reports. So names and Datadog's own words, which may
repeat a query, are only in their `help` and `where`.
"""

import math
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import islice, pairwise
from typing import Any

from sightline_audit.doctor.verdicts import Verdict
from sightline_audit.health.errors import UnreadError
from sightline_audit.health.reader import DAY_S, HOUR_S, Reader
from sightline_audit.health.record import list_last_triggers
from sightline_audit.health.replay import Agreement, replay
from sightline_audit.health.triggers import Triggers
from sightline_core.errors import SightlineError
from sightline_core.lookup_indexes import group_by
from sightline_core.outputs.times import format_elapsed
from sightline_core.quantities import count_of, join_names
from sightline_datadog.document_fields import monitor_query, options
from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitor_roles import explain_refusal
from sightline_datadog.query import canonical, tree
from sightline_datadog.query_check import MONITOR_TYPES
from sightline_datadog.references import references
from sightline_datadog.series import Data, Failed, read_batch
from sightline_datadog.sync.listing import WITH_STATES, list_entries
from sightline_datadog.sync.tag_policies import read_policies
from sightline_datadog.sync.validation import fill_message
from sightline_datadog.transport_protocol import Transport
from sightline_slo.suggestions.known_names import rank_operation

SUBJECT = "assumption"
MAX_REPLAYS = 5
_MAX_LISTED = 1000
_Body = Mapping[str, Any]
_METRIC_TYPES = ("query alert", "metric alert")
_SLO_COMPOSITE = "composite of SLO alerts"
_REPORT_IT = "please report this, with the output of `sightline doctor --summary`"


def check_assumptions(reader: Reader, documents: Sequence[Document]) -> Iterator[Verdict]:
    """Yield the verdicts on tag policies, kinds of monitors, forms of queries, and the evaluator."""
    declared = [document for document in documents if document.kind is Kind.MONITOR]
    checks = (
        ("tag policies", "tag policy", _check_policies(reader.transport, declared)),
        ("monitors and the evaluator", "validation and replay", _check_with_existing(reader, documents)),
        ("forms of queries", "test query", _check_query_forms(reader)),
    )
    for name, label, check in checks:
        try:
            for verdict in check:
                yield verdict if verdict.line else replace(verdict, line=f"{label}: {verdict.message}")
        except (SightlineError, UnreadError) as error:
            why = str(error) if isinstance(error, UnreadError) else f"{error.message}: {error.why}"
            line = f"{label}: not checked, because a request failed"
            yield Verdict("unknown", SUBJECT, f"{name}: a request failed", why, line=line)


def _check_policies(transport: Transport, monitors: Sequence[Document]) -> Iterator[Verdict]:
    if not monitors:
        return
    refused: dict[str, list[str]] = {}
    for policy in read_policies(transport):
        for monitor in monitors:
            if violation := policy.find_violation(map(str, monitor.body.get("tags") or ())):
                refused.setdefault(violation, []).append(monitor.name)
    for violation, names in refused.items():
        fix = f"the policy {violation}; set `labels` in the SLO's spec, or `tags` in the monitor"
        yield Verdict("failed", SUBJECT, "a tag policy refuses new or changed monitors", fix, join_names(names))
    if not refused:
        yield Verdict("ok", SUBJECT, "the tag policies allow the monitors")


def _check_with_existing(reader: Reader, documents: Sequence[Document]) -> Iterator[Verdict]:
    existing = list(islice(list_entries(reader.transport, Kind.MONITOR, WITH_STATES), _MAX_LISTED))
    index = {document.address: document for document in documents}
    # Datadog refuses a percentile until the push has enabled it.
    metrics = [f":{document.key}{{" for document in documents if document.kind is Kind.METRIC]
    monitors = [
        document
        for document in documents
        if document.kind is Kind.MONITOR and not any(metric in str(document.body.get("query")) for metric in metrics)
    ]
    for kind, alike in group_by(monitors, lambda monitor: _name_kind(monitor, index)).items():
        verdict = _validate(reader.transport, kind, alike, existing)
        outcome = ", so a push would fail" if verdict.state == "failed" else ""
        yield replace(verdict, line=f"validation: {verdict.message}{outcome}")
    yield _check_evaluator(reader, existing)


def _name_kind(monitor: Document, index: Mapping[tuple[Kind, str], Document]) -> str:
    parts = filter(None, map(index.get, references(monitor.body.get("query"))))
    if any(part.body.get("type") == "slo alert" for part in parts):
        return _SLO_COMPOSITE
    return monitor.body["type"] if monitor.body.get("type") in MONITOR_TYPES else "other"


def _validate(transport: Transport, kind: str, monitors: Sequence[Document], existing: Sequence[_Body]) -> Verdict:
    """Validate the first monitor of a kind, with the IDs of existing objects in place of those not pushed yet."""
    monitor = monitors[0]
    body: _Body | None = monitor.body
    if references(monitor.body.get("query")):
        body = _borrow_slo(transport, monitor) if kind == "slo alert" else _borrow_parts(monitor, kind, existing)
    if body is None:
        fix = "create one SLO with two alerts, such as by a push without `guard` and `combine`, and run `doctor` again"
        return Verdict("unknown", SUBJECT, f"the kind `{kind}` cannot be validated before its parts exist", fix)
    answer = transport.request("POST", "/api/v1/monitor/validate", body=fill_message(dict(body)))
    if answer.ok:
        return Verdict("ok", SUBJECT, f"a monitor of the kind `{kind}` is accepted")
    if answer.status != 400:
        return Verdict(
            "unknown", SUBJECT, f"the kind `{kind}` was not validated: status {answer.status}", answer.errors
        )
    fixes = dict.fromkeys(explain_refusal(other.body, answer.errors) for other in monitors)
    return Verdict("failed", SUBJECT, f"a monitor of the kind `{kind}` is refused", ". ".join(fixes), monitor.name)


def _borrow_slo(transport: Transport, monitor: Document) -> _Body | None:
    alert = monitor_query(monitor)
    for slo in islice(list_entries(transport, Kind.SLO), _MAX_LISTED):
        timeframe = slo["thresholds"][0]["timeframe"]
        if (
            slo.get("type") == "metric"
            and timeframe != "custom"
            and isinstance(alert, tree.BurnRate | tree.ErrorBudget)
        ):
            # Any objective allows the threshold 1.
            query = canonical(replace(alert, slo_id=slo["id"], over=timeframe, threshold=1, spelled=(), written=""))
            thresholds = {"critical": 1}
            return {**monitor.body, "query": query, "options": {**options(monitor), "thresholds": thresholds}}
    return None


def _borrow_parts(monitor: Document, kind: str, existing: Sequence[_Body]) -> _Body | None:
    # Parts with groups must have the same ones.
    simple = [body["id"] for body in existing if body.get("type") in _METRIC_TYPES and not body.get("multi")]
    alerts = [body["id"] for body in existing if body.get("type") == "slo alert"]
    if kind == _SLO_COMPOSITE:
        simple = [alerts[0], *simple, *alerts[1:]] if alerts else []
    return {**monitor.body, "query": f"{simple[0]} && {simple[1]}"} if len(simple) > 1 else None


def _check_evaluator(reader: Reader, existing: Sequence[_Body]) -> Verdict:
    monitors = [body for body in existing if body.get("type") in _METRIC_TYPES and list_last_triggers(body)]
    monitors = sorted(monitors, key=lambda body: -max(list_last_triggers(body)))[:MAX_REPLAYS]
    triggers = Triggers(reader.now, reader.now)
    replays = reader.run(lambda body: replay(reader, body, triggers, HOUR_S), monitors)
    counts = Counter(result.agreement for result in replays)
    compared = counts[Agreement.AGREED] + counts[Agreement.DISAGREED]
    if not compared:
        line = "replay: found no recent alert with which to check that tests of monitors alert as Datadog does"
        message = "the evaluator: no recent trigger of a metric monitor could be replayed"
        return Verdict("unknown", SUBJECT, message, line=line)
    share = f"{counts[Agreement.AGREED]} of {count_of(compared, 'monitor')}"
    message = f"the evaluator agrees on the last trigger of {share}"
    line = f"replay: Sightline reproduced the last alert of {share} from their data"
    for body, result in zip(monitors, replays, strict=True):
        if result.agreement is Agreement.DISAGREED:
            line += ", so tests of monitors may not alert as Datadog does"
            return Verdict("warning", SUBJECT, message, f"{result.text}; {_REPORT_IT}", f"monitor {body['id']}", line)
    return Verdict("ok", SUBJECT, message, line=line)


def _check_query_forms(reader: Reader) -> Iterator[Verdict]:
    names = reader.list_metrics(DAY_S)
    metrics = [name.removesuffix(".hits") for name in names if name.startswith("trace.") and name.endswith(".hits")]
    if not metrics:
        line = "test query: there is no trace metric on which to try the queries that Sightline sends"
        yield Verdict("unknown", SUBJECT, "forms of queries: there is no trace metric to try them on", line=line)
        return
    metric = min(metrics, key=lambda name: rank_operation("", name.removeprefix("trace.")) is None)
    hits = f"sum:{metric}.hits{{*}}"
    below = f"count(v: v<=3600):{metric}{{*}}.as_count()"
    forms = {
        "a rollup by the minute": ([f"{hits}.as_count().rollup(sum, 60)"], 60),
        "a rollup by the hour": ([f"{hits}.as_count().rollup(sum, {HOUR_S})"], HOUR_S),
        "a request with several queries": ([f"{hits}.rollup(60)", f"sum:{metric}.hits{{service:*}}.rollup(60)"], 60),
        "a threshold on a distribution": ([f"{below}.rollup({HOUR_S})"], HOUR_S),
        "a grouping by span.kind": ([f"{hits} by {{span.kind}}.as_count().rollup(sum, {HOUR_S})"], HOUR_S),
    }
    for form, (queries, step_s) in forms.items():
        yield _try_form(reader, form, queries, step_s)


def _try_form(reader: Reader, form: str, queries: Sequence[str], step_s: int) -> Verdict:
    results = read_batch(reader.transport, queries, reader.now - DAY_S, reader.now)
    if isinstance(failure := results[0], Failed):
        if not failure.refused:
            raise failure.as_error("query metrics")
        line = f"test query: {form} is refused, so SLOs and commands that need one will fail"
        return Verdict("warning", SUBJECT, f"{form} is refused", f"{failure.reason}; {_REPORT_IT}", line=line)
    found = [result for result in results if isinstance(result, Data)]
    if len(found) < len(queries) or all("N/A" in line.tags.values() for line in found[0].lines):
        return Verdict("unknown", SUBJECT, f"{form} is accepted, but gives no data")
    interval_s = math.gcd(*(later - earlier for earlier, later in pairwise(sorted(found[0].sum_groups()))))
    if interval_s % step_s:
        return Verdict("warning", SUBJECT, f"{form} gives points {interval_s} s apart", _REPORT_IT)
    if interval_s > step_s:
        return Verdict("unknown", SUBJECT, f"{form} gives points {interval_s} s apart, perhaps for lack of traffic")
    age = f"; the newest point is {format_elapsed(found[0].age_s)} old" if step_s < HOUR_S and len(queries) == 1 else ""
    return Verdict("ok", SUBJECT, f"{form} works{age}")
