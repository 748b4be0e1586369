"""What Datadog's record of a monitor adds to its data, for every type."""

import pytest

from sightline_audit.doctor.monitors import check_firing, to_verdicts
from sightline_audit.health.reader import Reader
from sightline_core.outputs.times import format_timestamp
from sightline_datadog.documents import Document, Kind
from tests.audit.audit.test_states import DAY, HOUR, MONITOR, assert_verdict, audit, triggered
from tests.audit.doctor.builders import NOW, QUERY, answer_queries
from tests.datadog.sync.builders import Api
from tests.support.tables import table

CHECK = {"type": "service check", "query": '"redis.can_connect".over("*").by("host").last(4).count_by_status()'}


def search(kind, source, text, calls='.rollup("count")', threshold="> 9"):
    return {"type": f"{kind} alert", "query": f'{source}("{text}"){calls}.by("host").last("5m") {threshold}'}


SPANS = search("trace-analytics", "trace-analytics", "service:a", '.rollup("avg", "@duration")')
ALIVE = {"state": {"groups": {"host:a": {"status": "OK"}}}}
NOTIFIES = {"options": {"notify_no_data": True}}


def ago(seconds):
    return format_timestamp(NOW - seconds)


def no_data(days, groups=()):
    states = {group: {"status": "No Data", "last_nodata_ts": NOW - days * DAY} for group in groups}
    return {"overall_state": "No Data", "overall_state_modified": ago(days * DAY), "state": {"groups": states}}


UNREAD_TYPES = {
    "a named group": (CHECK | ALIVE, "no fault found: 1 group had data in the last 2 days"),
    "its own retention": (SPANS | ALIVE | {"options": {"group_retention_duration": "3h"}}, "no fault found: 3 hours"),
    "OK for everything": (CHECK | {"state": {"groups": {"*": {"status": "OK"}}}}, "not checked: shows nothing"),
    "a group without data": (CHECK | no_data(1, ["host:a"]), "not checked: too early"),
    "one of two has data": (
        CHECK | no_data(90) | {"state": {"groups": {"host:a": {"status": "OK"}, "host:b": {"status": "No Data"}}}},
        "no fault found",
    ),
    "a trigger today": (CHECK | triggered(HOUR), "no fault found: it triggered on"),
    "a trigger last week": (CHECK | triggered(5 * DAY), "not checked"),
    "a check for days": (CHECK | no_data(4), "cannot fire: No Data for 4 days"),
    "spans for days": (SPANS | no_data(6), "not checked: No Data for 6 days"),
    "spans for weeks": (SPANS | no_data(20), "cannot fire: No Data for 20 days"),
    "never evaluated": (SPANS | no_data(0) | {"overall_state_modified": None}, "cannot fire: for 90 days"),
    "just edited": (CHECK | no_data(90) | {"modified": ago(HOUR)}, "not checked: too early"),
    "it notifies of that": (CHECK | no_data(5, ["*"]) | NOTIFIES, "no fault found: alerted for 5 days"),
    "but only has a handle for Alert": (
        CHECK | no_data(5, ["*"]) | NOTIFIES | {"message": "{{#is_alert}}@slack-a{{/is_alert}}"},
        "cannot fire",
    ),
    "it did, and lost its groups": (CHECK | no_data(5) | NOTIFIES, "not checked: notifies of that"),
    "a process": (search("process", "processes", "haproxy") | no_data(4), "cannot fire"),
    "a process that must not run": (search("process", "processes", "a", threshold="> 0") | no_data(90), "not checked"),
    "a running test": ({"type": "synthetics alert", "query": "no_query"} | ALIVE, "no fault found: 1 group"),
    "a paused test": ({"type": "synthetics alert", "query": "no_query"} | no_data(90), "cannot fire: paused"),
    "rare events": (search("event-v2", "events", "source:acm") | no_data(90), "not checked: may be normal"),
    "rare failures": (search("rum", "rum", "@type:error") | no_data(90), "not checked: may be normal"),
    "all traffic": (search("rum", "rum", "service:a") | no_data(90), "cannot fire"),
    "too few events": (search("event-v2", "events", "source:a", threshold="< 1") | no_data(90), "cannot fire"),
    "a check of failures": (
        CHECK | no_data(90) | {"query": CHECK["query"].replace("can_connect", "failed")},
        "not checked",
    ),
    "a query that is not parsed": ({"query": "avg(last_5m):"} | ALIVE, "no fault found: cannot be parsed"),
}


@table(("fields", "expected"), UNREAD_TYPES)
def test_the_record_judges_a_monitor_whose_data_is_not_read(fields, expected):
    assert_verdict(audit(fields), expected)


@table(("fields", "expected"), UNREAD_TYPES)
def test_doctor_weighs_the_record_of_the_pushed_monitor_alike(fields, expected):
    live = MONITOR | fields
    declared = Document(
        Kind.MONITOR, "a", {key: live[key] for key in ("type", "query", "options", "message") if key in live}
    )
    results = check_firing(Reader(Api({}), lambda: NOW), {"shop": [declared]}, lambda *_: live)
    state = {"cannot fire": "failed", "not checked": "unknown", "no fault found": "ok"}[expected.partition(":")[0]]
    assert next(to_verdicts(results, DAY)).state == state


def test_doctor_ignores_the_record_of_a_query_that_the_files_have_mended():
    declared = Document(Kind.MONITOR, "a", CHECK | {"query": CHECK["query"].replace("redis", "valkey")})
    results = check_firing(Reader(Api({}), lambda: NOW), {"shop": [declared]}, lambda *_: MONITOR | CHECK | no_data(90))
    assert [verdict.state for verdict in to_verdicts(results, DAY)] == ["unknown"]


def sent(every_s, newest_s, value=1):
    """Return the answers for a metric that has been sent for two months."""

    def answer(parameters, body):
        times = [at for at in range(NOW - newest_s, NOW - 60 * DAY, -every_s) if at >= int(parameters["from"])]
        step = int(parameters["query"].rpartition("rollup(")[2].rstrip(")"))
        return answer_queries(lambda _: {"": [(at, value) for at in {at // step * step for at in times}]})(
            parameters, body
        )

    return {QUERY: answer}


STOPPED = sent(HOUR, 10 * DAY)
FULL = {"options": {"require_full_window": True}}
ERRORS = {"query": "sum(last_5m):sum:a.errors{*}.as_count() > 5"}
POLLED = {"query": "avg(last_5m):avg:aws.rds.swap_usage{*} by {host} > 5"}
RATIO = {"query": "avg(last_5m):avg:a{*} / avg:b{*} > 5"}


@table(
    ("fields", "answers", "expected"),
    {
        "daily and late": (no_data(360), sent(DAY, 36 * HOUR), "cannot fire: although its data arrives"),
        "daily and late, without a record": ({}, sent(DAY, 36 * HOUR), "not checked: is late, or has missed a turn"),
        "polled late": (POLLED, sent(60, 660), "cannot fire: evaluation_delay"),
        "but seen after each poll": (POLLED | ALIVE, sent(60, 660), "no fault found: may skip evaluations"),
        "daily and in time": ({}, sent(DAY, 20 * HOUR), "no fault found"),
        "between two runs": (no_data(12), sent(14 * DAY, 12 * DAY + HOUR), "no fault found"),
        "an idle ratio": (RATIO | no_data(90), sent(600, 0, value=0), "no fault found"),
        "a trigger before it stopped": (triggered(11 * DAY), STOPPED, "cannot fire"),
        "a trigger after it stopped": (triggered(5 * DAY), STOPPED, "not checked: it triggered on"),
        "a group that should have aged out": (ALIVE, STOPPED, "cannot fire"),
        "a group that has not aged out yet": (ALIVE, sent(HOUR, 5 * HOUR), "not checked: stopped or only pauses"),
        "an alert that the silence froze": (
            triggered(12 * DAY, "Alert") | {"query": "avg(last_5m):avg:a{*} < 5"},
            STOPPED,
            "not checked: has alerted for 12 days",
        ),
        "missing data that never came": (no_data(5) | NOTIFIES, sent(DAY, 99 * DAY), "cannot fire: 15 months"),
        "a gauge too sparse for its window": (FULL, sent(900, 0), "cannot fire: `require_full_window`"),
        "that has triggered a month ago": (FULL | triggered(30 * DAY), sent(900, 0), "not checked: it triggered on"),
        "failures in a full window": (FULL | ERRORS | no_data(90), sent(900, 0), "no fault found: short bursts"),
        "polled failures in a full window": (FULL | ERRORS, sent(900, 0, value=0), "cannot fire: too sparse"),
    },
)
def test_the_record_is_weighed_against_the_data(fields, answers, expected):
    report = audit(fields, answers)
    assert_verdict(report, expected)
    assert "delete" not in str(report.entries[0].findings)


@pytest.mark.parametrize(("age_s", "verdict"), [(DAY, "not checked"), (12 * DAY, "cannot fire")])
def test_the_trigger_of_a_composite_refutes_the_fault_of_its_part(age_s, verdict):
    composite = MONITOR | {"id": 2, "name": "b", "type": "composite", "query": "1 && 1"} | triggered(age_s)
    report = audit({}, STOPPED | {"GET /api/v1/monitor": [MONITOR, composite]})
    assert [entry.health for entry in report.entries] == ["cannot fire", verdict]
