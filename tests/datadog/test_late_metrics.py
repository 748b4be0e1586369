"""`check` warns of a monitor whose window ends before the points of a cloud metric arrive."""

import pytest

from sightline_datadog.checks import check
from tests.datadog.refusals import monitor


@pytest.mark.parametrize(
    ("query", "options", "warns"),
    [
        ("avg(last_5m):avg:aws.rds.cpu{*}", {}, True),
        ("avg(last_10m):avg:own{*} / avg:aws.rds.cpu{*}", {}, True),
        ("avg(last_5m):avg:gcp.gce.cpu{*}", {}, True),
        ("avg(last_10m):avg:gcp.gce.cpu{*}", {}, False),
        ("avg(last_15m):avg:aws.rds.cpu{*}", {}, False),
        ("avg(last_5m):avg:aws.rds.cpu{*}", {"evaluation_delay": 900}, False),
        ("avg(last_5m):avg:aws.rds.cpu{*}", {"evaluation_delay": 0}, False),
        ("avg(last_5m):avg:aws.lambda.enhanced.duration{*}", {}, False),
        ("avg(last_1m):avg:system.cpu{*}", {}, False),
    ],
)
def test_a_short_window_on_a_late_metric_is_a_warning(query, options, warns):
    findings = check([monitor(f"{query} > 1", **options)])
    assert [(finding.code, finding.is_error) for finding in findings] == [("DDC048", False)] * warns
