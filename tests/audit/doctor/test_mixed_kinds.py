"""SLOs that count the calls of a service together with the requests that it serves."""

from sightline_audit.doctor.mixed_kinds import check_span_kinds
from tests.audit.doctor.builders import NOW, QUERY, answer_queries, assert_verdicts
from tests.datadog.sync.builders import Api, declared
from tests.support.tables import table

HITS = "sum:trace.web.hits{service:a}"


def counting(query, kind="slo"):
    return declared(f"{kind} a", query={"numerator": "sum:trace.other.errors{*}", "denominator": query})


def check(documents, total=10, period_s=3600, **by_kind):
    def find(query):
        counts = {f"span.kind:{kind}": count for kind, count in by_kind.items()} if " by " in query else {"": total}
        return {tag: [(NOW - 120, count / 2), (NOW - 60, count / 2)] for tag, count in counts.items() if HITS in query}

    api = Api({QUERY: answer_queries(find)})
    return list(check_span_kinds(api, documents, NOW - period_s, NOW)), api


@table(
    ("spans", "verdicts"),
    {
        "both": ({"server": 2, "client": 8}, [f"warning: {HITS} counts 8 outgoing calls beside 2 served requests"]),
        "served spans without a kind": ({"client": 5, "producer": 4}, ["warning: 9 outgoing calls beside 1 served"]),
        "only served": ({"server": 6, "consumer": 4}, []),
        "only outgoing": ({"client": 10}, []),
    },
)
def test_only_a_mixture_is_a_warning(spans, verdicts):
    documents = [counting("sum:trace.idle.hits{*}"), counting(HITS), counting("sum:trace.rest.hits{*}")]
    assert_verdicts(check(documents, **spans)[0], verdicts)


@table(
    ("document", "asked"),
    {
        "hits": (counting(f"{HITS}.as_count()"), True),
        "by status": (counting("sum:trace.web.hits.by_http_status{service:a}"), True),
        "a percentile": (declared("slo a", query="p99:trace.web{service:a}"), True),
        "a duration": (declared("slo a", query="sum:trace.web.duration{service:a}"), True),
        "the kind is chosen": (counting("sum:trace.web.hits{service:a,!span.kind:client}"), False),
        "no trace metric": (counting("sum:my.trace.web.hits{service:a}"), False),
        "no SLO": (counting(HITS, "dashboard"), False),
    },
)
def test_which_queries_are_checked(document, asked):
    both = f"{HITS}.as_count().rollup(sum, 360),{HITS} by {{span.kind}}.as_count().rollup(sum, 360)"
    assert [query["query"] for query in check([document])[1].queries] == [both] * asked


def test_a_short_period_has_steps_of_a_minute():
    assert check([counting(HITS)], period_s=300)[1].queries[0]["query"].endswith("rollup(sum, 60)")


def test_a_refused_query_is_not_green():
    assert_verdicts(check([counting("sum:trace.refused.hits{*}")])[0], ["unknown: not all SLOs were checked"])
