"""What `status` and `gate` say about the age of an SLO's events."""

from types import SimpleNamespace

import pytest

from sightline_datadog.series import Data, Empty, Failed
from sightline_datadog.transport_protocol import Answer
from sightline_slo.status.datadog_ages import describe_age, with_ages
from sightline_slo.status.model import SloStatus, State


@pytest.mark.parametrize(
    ("totals", "said"),
    [
        ([Data((), 20 * 60)], ""),
        ([Data((), 60), Empty(), Data((), 80_000)], ""),
        ([Data((), 3 * 3600), Empty()], "no events in the last 3 hours"),
        ([Empty()], "no events in the last day"),
        ([Data((), 60), Failed("no", Answer(500, None, {}))], "the age of its events is unknown"),
    ],
)
def test_one_recent_metric_of_the_total_is_enough(totals, said):
    assert describe_age(totals).partition(",")[0] == said


def test_after_a_rate_limit_nothing_more_is_asked():
    answers = iter([Answer(429, {"errors": ["used up"]}, {})])
    statuses = {
        str(number): SloStatus("a", "", "", 1, 99, State.OK, 100, 100, total_query=f"sum:m{number}{{*}}")
        for number in range(40)
    }
    checked = with_ages(statuses, SimpleNamespace(request=lambda *_, **__: next(answers)), 0)
    assert ["used up" in status.warnings[0] for status in checked.values()] == [True] * 40
