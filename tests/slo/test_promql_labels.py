"""What a query's text says about the labels of its result."""

import pytest

from sightline_slo.promql.labels import LabelValues, find_label
from sightline_slo.promql.tree import parse_query

NEVER, SAME, UNKNOWN, DIFFERENT = LabelValues


@pytest.mark.parametrize(
    ("query", "carried"),
    [
        ("sum(rate(a[5m]))", NEVER),
        ("sum by (job) (rate(a[5m]))", NEVER),
        ("sum by (service) (rate(a[5m]))", DIFFERENT),
        ('sum by (service) (rate(a{service="x"}[5m]))', SAME),
        ('sum by (service) (rate(a{service=~"x|y"}[5m]))', DIFFERENT),
        ("sum without (instance) (rate(a[5m]))", DIFFERENT),
        ("sum without (service) (rate(a[5m]))", NEVER),
        ("rate(a[5m])", UNKNOWN),
        ('1 - avg_over_time(up{service!="x"}[5m])', DIFFERENT),
        ("sum by (service) (a) / sum by (service) (b)", DIFFERENT),
        ("sum by (service, x) (a) / on (x) sum by (x) (b)", NEVER),
        ("sum by (service, x) (a) / on (x) group_left sum by (x) (b)", DIFFERENT),
        ("sum by (x) (a) * on (x) group_left (service) b", DIFFERENT),
        ("sum by (service) (a) / ignoring (service) sum(b)", NEVER),
        ("sum(a) or sum by (service) (b)", DIFFERENT),
        ("sum(a) unless b", NEVER),
        ("topk(3, a)", UNKNOWN),
        ('count_values("service", a)', DIFFERENT),
        ('label_replace(sum(a), "service", "x", "", "")', DIFFERENT),
        ('absent(a{service="x"})', SAME),
        ("max_over_time(sum by (service) (a)[1h:1m])", DIFFERENT),
        ("vector(1)", NEVER),
    ],
)
def test_a_query_tells_whether_its_series_differ_in_a_label(query, carried):
    """As far as the text shows it."""
    assert find_label(parse_query(query), "service") is carried
