"""What somebody's SLO becomes: a spec without errors, and a warning for what a push would change."""

import pytest

from sightline_datadog.documents import Kind
from sightline_datadog.sync.remote import RemoteObject
from sightline_slo.compiler import compile_specs
from sightline_slo.importer.datadog import read
from sightline_slo.importer.spec_writer import documents

QUERY = {"numerator": "sum:ok{*}.as_count()", "denominator": "sum:all{*}.as_count()"}


def imported(**fields):
    """Import one SLO, and check that its spec has no errors."""
    body = {"type": "metric", "thresholds": [{"timeframe": "30d", "target": 99.5}], "query": QUERY, **fields}
    (one,) = read([RemoteObject(Kind.SLO, "abc", "Home page", body, None)], None, "imported")
    result = compile_specs(documents([one]))
    assert not result.broken, result.findings
    return one, result


def test_tags_that_a_spec_cannot_have_are_named():
    """A label has one value, and some are those of the alerts; letters of any language are kept."""
    tags = ["service:pay_api", "team:a", "team:b", "severity:high", "bare", "city:köln"]
    one, _ = imported(tags=tags)
    assert (one.service, one.slo["service_tag"], one.slo["title"]) == ("pay-api", "pay_api", "Home page")
    assert one.slo["labels"] == {"team": "a", "city": "köln"}
    assert one.notes == (
        "Home page: tag `team:b` not imported: a label has one value, `a`",
        "Home page: tag `severity:high` not imported: `severity` is reserved",
        "Home page: tag `bare` without a value not imported",
    )


def test_an_slo_of_logs_is_left_out():
    """A spec has queries of metrics only; the other SLOs are imported all the same."""
    logs = {"data_source": "logs", "name": "a", "compute": {"aggregation": "count"}, "search": {"query": "*"}}
    count = {"good_events_formula": {"formula": "a"}, "total_events_formula": {"formula": "a"}, "queries": [logs]}
    body = {"type": "metric", "thresholds": [], "sli_specification": {"count": count}}
    (one,) = read([RemoteObject(Kind.SLO, "abc", "Home page", body, None)], None, "imported")
    assert one.notes == ("Home page: not imported, because its queries are for logs instead of metrics",)
    assert documents([one]) == {}


GROUPED = [
    {"data_source": "metrics", "name": "query1", "query": "sum:bad{*} by {env,route}.as_count()"},
    {"data_source": "metrics", "name": "query2", "query": "sum:all{*} by {env,route}.as_count()"},
]
COUNT = {"good_events_formula": {"formula": "query2 - query1"}, "total_events_formula": {"formula": "query2"}}
SLICE = {"comparator": "<", "threshold": 5, "query": {"formulas": [{"formula": "query1"}], "queries": GROUPED}}


@pytest.mark.parametrize(
    "fields",
    [
        {"sli_specification": {"count": {**COUNT, "queries": GROUPED}}},
        {"type": "time_slice", "sli_specification": {"time_slice": SLICE}},
    ],
)
def test_groups_stay(fields):
    """The spec names them, too."""
    one, result = imported(**fields)
    assert one.slo["by"] == ["env", "route"]
    assert result.slos[0].by == ("env", "route")
