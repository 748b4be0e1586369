"""Values of attributes in queries: any text selects the series that has it, and no other."""

import promql_parser
import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from sightline_datadog.evaluate.tag_filters import by_key, matches
from sightline_datadog.names import normalize_tag
from sightline_datadog.query import parse_metric_query, tree
from sightline_slo.model import Backend
from sightline_slo.telemetry.metrics import METRICS
from sightline_slo.telemetry.queries import Selection
from tests.slo.native.texts import compiled, slo

FAILED = METRICS["shop.payments.failed"]
KPI = (
    "kpi: {{bad: {{metric: shop.payments.failed, where: {{failure_class: {!r}}}}},"
    " total: {{metric: shop.payments.attempted}}}}"
)


def selection(value):
    return Selection(FAILED, {"service": "pay", "failure_class": value})


@given(st.text(min_size=1, max_size=60).filter(lambda text: normalize_tag(f"a:{text}") != "a:"))
@example("card,system")
@example("card OR system")
@example("R&D")
@example("a) OR (b")
@example("5*")
@example("{x}")
def test_a_datadog_query_asks_for_the_value_as_it_is_stored(value):
    """Datadog rewrites tags at intake; in a query `,`, `OR` and `*` have a meaning."""
    expression, problems = parse_metric_query(selection(value).datadog())
    assert not problems
    (query,) = tree.queries(expression)
    stored = normalize_tag(f"failure_class:{value}")
    assert matches(query.where, by_key(["service:pay", stored]))
    assert not matches(query.where, by_key(["service:pay", f"{stored}x"]))
    assert not matches(query.where, by_key([stored]))


@given(st.text(max_size=20))
@example('a"b\\c\nd')
def test_promql_asks_for_the_value_itself(value):
    """Prometheus stores any text."""
    parsed = promql_parser.parse(selection(value).prometheus().replace("{{.window}}", "5m"))
    found = {matcher.name: matcher.value for matcher in parsed.expr.args[0].vector_selector.matchers.matchers}
    assert found == {"job": "pay", "failure_class": value}


@pytest.mark.parametrize("value", ["&", "???"])
def test_a_value_that_datadog_does_not_store_is_an_error(value):
    """Nothing would ever match it."""
    (finding,) = compiled(slo(KPI.format(value)), Backend.DATADOG).findings
    assert finding.is_error
    assert "failure_class" in finding.message


def test_an_owner_becomes_a_tag_as_datadog_stores_it():
    """`plan` would refuse any other form."""
    made = compiled(slo(more="    owner: R&D Payments\n"), Backend.DATADOG)
    assert made.findings == ()
    assert all("owner:r_d_payments" in document.body["tags"] for document in made.documents if "tags" in document.body)


def test_an_owner_without_letters_and_digits_is_an_error():
    """Its tag would have no value, which Datadog refuses."""
    (finding,) = compiled(slo(more="    owner: '&'\n"), Backend.DATADOG).findings
    assert finding.code == "SLO017"


@pytest.mark.parametrize(
    ("tags", "stored"),
    [
        ("team:R&D", ["write `team:r_d`"]),
        ("team IN (a, R&D)", ["write `team:r_d`"]),
        ("NOT team:a__b", ["write `team:a_b`"]),
        ("team:Payments,env:prod,host:10.0.0.1,!x:y", []),
        ("team:R*D", []),
        ("*", []),
    ],
)
def test_a_tag_that_no_series_can_have_is_reported(tags, stored):
    """In queries of the user, whose text is sent as it is. Case does not matter to Datadog."""
    queries = f"error_query: 'sum:a{{{tags}}}.as_count()', total_query: 'sum:b{{*}}.as_count()'"
    found = compiled(slo(f"events: {{datadog: {{{queries}}}}}"), Backend.DATADOG).findings
    assert [each.help for each in found] == stored
