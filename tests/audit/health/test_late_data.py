"""Which queries `doctor` takes for late."""

import pytest

from sightline_audit.health.late_data import Wait, find_late, list_waits
from sightline_datadog.documents import Document, Kind
from sightline_datadog.series import Data, Line
from tests.datadog.sync.builders import alert

HITS, ERRORS = "sum:hits{*}", "sum:errors{*}"


def minutes(newest, oldest=1400, every=1):
    """Return points whose ages are given in minutes."""
    return Data((Line("*", {}, {-60 * age: 1 for age in range(newest, oldest + 1, every)}),), 60 * newest)


@pytest.mark.parametrize(
    ("wait", "of_slo", "found", "late"),
    [
        (5, True, {HITS: minutes(2)}, []),
        (5, True, {HITS: minutes(12)}, [HITS]),
        (20, True, {HITS: minutes(15)}, []),
        (5, True, {HITS: minutes(12), ERRORS: minutes(1)}, [HITS]),
        (5, True, {HITS: minutes(1), ERRORS: minutes(12, 40)}, []),
        (5, True, {HITS: minutes(12, 13)}, []),
        (5, True, {HITS: minutes(600, 700)}, [HITS]),
        (5, False, {HITS: minutes(600, 700)}, []),
        (5, False, {HITS: minutes(600)}, [HITS]),
        (5, False, {HITS: minutes(12, 20)}, [HITS]),
        (5, False, {HITS: minutes(12, every=5)}, [HITS]),
        (5, True, {HITS: Data((*minutes(12, 20).lines, *minutes(40).lines), 720)}, []),
        (5, True, {HITS: Data((*minutes(12, 300).lines, *minutes(900).lines), 720)}, [HITS]),
        (5, True, {}, []),
        (5, False, {HITS: minutes(40, every=60)}, []),
        (12, True, {HITS: minutes(12)}, []),
        (5, False, {HITS: minutes(60, 70)}, [HITS]),
        (5, False, {HITS: minutes(61, 70)}, []),
        (5, False, {HITS: minutes(100, 200)}, [HITS]),
    ],
)
def test_only_a_steady_metric_is_late(wait, of_slo, found, late):
    queries = frozenset({HITS, ERRORS})
    assert list(find_late(Wait(None, 60 * wait, queries, queries if of_slo else frozenset()), found)) == late


def test_a_monitor_waits_for_its_delay_and_its_shortest_window():
    burn_rate = 'burn_rate("${slo:a}").over("30d").long_window("1h").short_window("5m") > 14'
    bodies = [
        {"type": "slo alert", "query": burn_rate, "options": {"evaluation_delay": 900}},
        {"type": "query alert", "query": f"sum(last_1h):{ERRORS}.as_count() > 3"},
        {"type": "query alert", "query": "avg(last_10m):avg:depth{*} by {host} > 3"},
        {"type": "query alert", "query": "avg(last_15m):avg:depth{*} > 3", "options": {"require_full_window": True}},
        {"type": "composite", "query": "1 && 2"},
        {"type": "slo alert", "query": burn_rate.replace("slo:a", "slo:elsewhere")},
    ]
    slo = Document(Kind.SLO, "a", {"query": {"numerator": f"{HITS} - {ERRORS}", "denominator": HITS}})
    waits = list_waits([slo, *(Document(Kind.MONITOR, "m", body) for body in bodies)])
    assert [(wait.seconds, wait.queries, wait.slo_queries) for wait in waits] == [
        (1200, {HITS, ERRORS}, {HITS, ERRORS}),
        (3600, {ERRORS}, {HITS, ERRORS}),
        (600, {"avg:depth{*}"}, set()),
        (300, {"avg:depth{*}"}, set()),
    ]


def test_a_query_is_counted_with_those_of_all_its_slos():
    slos = [Document(Kind.SLO, key, {"query": f"{HITS} - sum:{key}{{*}}"}) for key in "ab"]
    monitors = [alert("m", query=f"sum(last_5m):{HITS} > 1"), alert("n", query=f"sum(last_5m):{HITS} - {ERRORS} > 1")]
    assert [wait.slo_queries for wait in list_waits(slos + monitors)] == [{HITS, "sum:a{*}", "sum:b{*}"}] * 2
