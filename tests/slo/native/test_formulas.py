"""Each query that is sent has one metric, and the arithmetic of a spec keeps its meaning in SLOs and monitors."""

import json

import pytest

from sightline_datadog.documents import Kind
from sightline_datadog.normalise.comparison import compared
from sightline_datadog.normalise.slo import derive_query
from sightline_slo.backends import terraform
from sightline_slo.backends.datadog.documents import body
from sightline_slo.compiler import compile_specs
from tests.slo.testing.sent import compile_slo, expand, read_monitors, write_slo, write_spec


@pytest.mark.parametrize(
    ("queries", "good", "total", "failures"),
    [
        ({"bad": "errors"}, "total - bad", "total", "errors"),
        ({"good": "ok"}, "good", "total", "hits - ok"),
        ({"good": "hits - errors"}, "total - bad", "total", "errors"),
        ({"good": "hits - (a + b)"}, "total - (bad1 + bad2)", "total", "a + b"),
        ({"good": "hits - a - b"}, "total - good1 - good2", "total", "hits - (hits - a - b)"),
        ({"good": "hits - 1"}, "total - 1", "total", "hits - (hits - 1)"),
        ({"good": "a + b"}, "good1 + good2", "total", "hits - (a + b)"),
        ({"bad": "a + b"}, "total - (bad1 + bad2)", "total", "a + b"),
        ({"bad": "((a) + (b))"}, "total - (bad1 + bad2)", "total", "a + b"),
        ({"bad": "a - b"}, "total - (bad1 - bad2)", "total", "a - b"),
        ({"bad": "10 * a"}, "total - 10 * bad1", "total", "10 * a"),
        ({"bad": "default_zero(a) + b"}, "total - (default_zero(bad1) + bad2)", "total", "default_zero(a) + b"),
        ({"bad": "b", "total": "a + b"}, "total1 + total2 - bad", "total1 + total2", "b"),
        ({"good": "a + b", "total": "a + b + c"}, "total1 + total2", "total1 + total2 + total3", "a + b + c - (a + b)"),
    ],
)
def test_arithmetic_is_in_the_formulas(queries, good, total, failures):
    slo = compile_slo(**queries, guard={"min_failures": 5})
    count = body(slo)["sli_specification"]["count"]
    assert (count["good_events_formula"]["formula"], count["total_events_formula"]["formula"]) == (good, total)
    assert [query["query"].count("{") for query in count["queries"]] == [1] * len(count["queries"])
    assert read_monitors(slo)["page-fast-failures"]["query"] == f"sum(last_1h):{expand(failures)} >= 5"


def test_datadog_derives_the_right_numerator_from_a_sum():
    count = body(compile_slo(bad="a + b"))["sli_specification"]["count"]
    assert derive_query(count)["numerator"] == expand("hits - (a + b)")


@pytest.mark.parametrize(
    "good",
    [
        "sum:ok{a:1,  b:2}.as_count( )",
        "default_zero( sum:ok{*}.as_count() )",
        "timeshift(sum:ok{*}.as_count(), -60)",
        "(sum:ok{*}.as_count())",
    ],
)
def test_a_query_without_arithmetic_is_sent_as_it_is_written(good):
    """Another spelling would be a change in every plan after an upgrade."""
    slo = compile_slo(good=good, guard={"min_failures": 5})
    queries = body(slo)["sli_specification"]["count"]["queries"]
    assert [(query["name"], query["query"]) for query in queries] == [("good", good), ("total", expand("hits"))]
    assert read_monitors(slo)["page-fast-failures"]["query"] == f"sum(last_1h):{expand('hits')} - {good} >= 5"


def test_a_time_slice_has_its_arithmetic_in_the_formula():
    sli = {"time_slice": {"datadog": "100 * max:used{*} / max:size{*}", "comparator": "<", "threshold": 90}}
    assert body(compile_slo(sli=sli))["sli_specification"]["time_slice"]["query"] == {
        "formulas": [{"formula": "100 * value1 / value2"}],
        "queries": [
            {"data_source": "metrics", "name": "value1", "query": "max:used{*}"},
            {"data_source": "metrics", "name": "value2", "query": "max:size{*}"},
        ],
    }


@pytest.mark.parametrize(
    ("numerator", "named", "changes"),
    [("a + b", False, False), ("((a) + (b))", False, False), ("a - b", False, True), ("a + b", True, True)],
)
def test_an_existing_slo_is_updated_only_if_it_counts_otherwise_or_computes_in_a_query(numerator, named, changes):
    document = body(compile_slo(good="a + b"))
    remote = {key: value for key, value in document.items() if key != "sli_specification"}
    remote["query"] = {"numerator": expand(numerator), "denominator": expand("hits")}
    if named:
        queries = [{"data_source": "metrics", "name": name, "query": text} for name, text in remote["query"].items()]
        formulas = {"good_events_formula": {"formula": "numerator"}, "total_events_formula": {"formula": "denominator"}}
        remote["sli_specification"] = {"count": {**formulas, "queries": queries}}
    pair = compared(Kind.SLO, remote, document)
    assert (pair.before != pair.after) is changes


def test_terraform_gets_the_defaults_of_the_api():
    own = {"page-fast": {"options": {"notify_no_data": True}}}
    slos = write_slo(guard={"min_failures": 5}), write_slo(name="plain", monitors=own)
    text = terraform.OUTPUT.text(compile_specs({"a.yaml": write_spec(*slos)}).specs)
    resources = json.loads(text)["resource"]["datadog_monitor"]
    assert {resource["require_full_window"] for resource in resources.values()} == {False}
    timeframes = {name: resource.get("no_data_timeframe") for name, resource in resources.items()}
    assert {name: minutes for name, minutes in timeframes.items() if minutes} == {"pay-plain-page-fast": 120}
