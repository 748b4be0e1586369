"""Two queries of an SLI, and how they are put together."""

import promql_parser
import pytest

from sightline_slo.backends.prometheus.rules import groups
from tests.slo.native.texts import codes, compiled, slo

ALL = 'sum(rate(a{x="1, 2",y=~"b"}[{{.window}}]))'


def sli(error, total, part="error_query"):
    return f"events: {{prometheus: {{{part}: '{error}', total_query: '{total}'}}}}"


@pytest.mark.parametrize("part", ["error_query", "good_query"])
@pytest.mark.parametrize(
    ("one", "same"),
    [
        (ALL, True),
        ('sum( rate(a{y=~"b", x="1, 2"}[{{ .window }}]) )', True),
        ('sum(rate(a{x="1,2",y=~"b"}[{{.window}}]))', False),
        ('sum(rate(a{x="1, 2",y=~"c"}[{{.window}}]))', False),
    ],
)
def test_equal_queries_are_an_error(part, one, same):
    """They would make every event bad, or none."""
    assert codes(slo(sli(one, ALL, part))) == (["SLO039"] if same else ["SLO047"])


def test_equal_metrics_are_an_error_too():
    """Also if the queries are made by us."""
    kpi = "kpi: {bad: {metric: shop.payments.attempted}, total: {metric: shop.payments.attempted}}"
    assert set(codes(slo(kpi))) == {"SLO039"}


def test_a_comment_at_the_end_of_a_query_stays_one():
    """It does not hide the parenthesis after it, which would cost the whole file."""
    made = compiled(
        slo('events: {prometheus: {error_query: "sum(rate(b[{{.window}}])) # bad", total_query: "sum(a) # all"}}')
    )
    for group in groups(made.slos[0]):
        for rule in group["rules"]:
            promql_parser.parse(rule["expr"])


KEPT = "sum {0} (rate(a{1}[{{{{.window}}}}]))"


@pytest.mark.parametrize(
    ("bad", "total", "found"),
    [
        (("by (job)", '{code="5"}'), ("by (job)", ""), []),
        (("by (code)", '{code=~"5.."}'), ("by (code)", ""), ["SLO033"]),
        (("without (pod)", '{code=~"5.."}'), ("without (pod)", ""), ["SLO033"]),
        (("without (pod, code)", '{code=~"5.."}'), ("without (pod, code)", ""), []),
        (("without (pod)", '{le="0.5"}'), ("without (pod)", ""), ["SLO033"]),
        (("by (code)", '{code=~"5..",job="x"}'), ("by (code)", '{code!="404",job="x"}'), []),
        (("by (job, code)", ""), ("by (job)", '{x="y"}'), ["SLO033"]),
    ],
)
def test_a_label_that_selects_the_errors_does_not_group_them(bad, total, found):
    """Each group would only have errors, or no total to be compared with."""
    one, two = (KEPT.format(*each) for each in (bad, total))
    assert codes(slo(sli(one, two))) == found
    assert codes(slo(f"raw: {{error_ratio_query: '{one} / ({two} > 0)'}}")) == found


def test_a_ratio_with_a_number_has_no_labels_to_compare():
    """Percentages become ratios like this."""
    assert codes(slo("raw: {error_ratio_query: 'sum by (job) (rate(a[{{.window}}])) / 100'}")) == []
