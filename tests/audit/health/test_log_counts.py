"""The requests for the logs of many monitors."""

from collections import Counter

import pytest

from sightline_audit.audit.text import list_causes
from sightline_core.outputs.times import format_timestamp
from sightline_datadog.evaluate.search_matcher import matches_event
from sightline_local.search.conditions import read_search
from tests.audit.audit.test_states import HOUR, MONITOR, audit, triggered
from tests.audit.doctor.builders import NOW

AGGREGATE = "POST /api/v2/logs/analytics/aggregate"
SERIES = [{"time": format_timestamp(NOW - HOUR * age), "value": 1} for age in range(72)]
LOGS = [{"service": f"s{number}", "env": "prod", "message": f"order {number} placed"} for number in range(100)]


def run(searches, index=lambda _number: "*", threshold="> 9", **fields):
    """Return the report on a monitor for each search, and the number of aggregations."""
    sent = []

    def aggregate(_query, body):
        sent.append(body)
        if "refused" in body["filter"]["query"]:
            return 400
        where = read_search(body["filter"]["query"])
        unknown = [name for name in body["filter"]["indexes"] if name.startswith("gone")]
        facets = [group["facet"] for group in body.get("group_by", ())]
        groups = {tuple(log[facet] for facet in facets) for log in LOGS if matches_event(where, log)}
        buckets = [{"by": dict(zip(facets, group, strict=True)), "computes": {"c0": SERIES}} for group in groups]
        warnings = [{"code": "unknown_index", "detail": f"indexes: {', '.join(unknown)}"}] * bool(unknown)
        return {"data": {"buckets": buckets}, "meta": {"warnings": warnings}}

    queries = [
        f'logs("{text}").index("{index(n)}").rollup("count").last("5m") {threshold}' for n, text in enumerate(searches)
    ]
    monitors = [MONITOR | fields | {"id": n, "type": "log alert", "query": query} for n, query in enumerate(queries)]
    report = audit({}, {"GET /api/v1/monitor": monitors, AGGREGATE: aggregate})
    assert report.is_complete
    return report, len(sent)


def list_verdicts(report):
    return [entry.health for entry in report.entries]


def test_a_hundred_searches_share_few_requests_and_each_gets_its_own_logs():
    report, requests = run([rf"service:s{n} env:prod \"order {n - n % 2} placed\"" for n in range(100)])
    assert list_verdicts(report) == ["no fault found", "not checked"] * 50
    assert requests == 1 + 4


@pytest.mark.parametrize(
    ("record", "verdict"),
    [({}, "not checked"), ({"state": {"groups": {"host:a": {"status": "OK"}}}}, "no fault found")],
)
def test_what_twenty_requests_cannot_settle_goes_by_the_record(record, verdict):
    report, requests = run([f"service:s1 order -word{n}" for n in range(100)], **record)
    assert requests <= 20
    assert Counter(list_verdicts(report)) == Counter(["no fault found"] * 17 + [verdict] * 83)


def test_a_renamed_environment_is_one_cause():
    report, requests = run([f"service:s{n} env:production status:error" for n in range(40)])
    (group,) = list_causes(report)["Causes"]
    assert group.describe() == "40 monitors search `env:production`, which is sent as `env:prod`"
    assert requests == 3


def test_a_monitor_that_has_alerted_on_its_silence_for_longer_than_logs_are_kept_works():
    report, _ = run(["service:backup"], threshold="< 1", **triggered(240 * HOUR, "Alert"))
    assert list_verdicts(report) == ["no fault found"]
    assert "it has alerted for 10 days; no stored log" in report.entries[0].findings[0].evidence


def test_a_refused_search_hides_no_other():
    report, _ = run(["service:s1 order", "service:s2 refused", "service:s3 order"])
    assert list_verdicts(report) == ["no fault found", "not checked", "no fault found"]


@pytest.mark.parametrize(("index", "verdict"), [("gone", "cannot fire"), ("gone,main", "no fault found")])
def test_a_search_is_dead_if_all_of_its_indexes_are_unknown(index, verdict):
    (entry,) = run(["service:s1 status:error"], lambda _: index)[0].entries
    assert entry.health == verdict
    assert "there is no index `gone`" in entry.findings[0].evidence
