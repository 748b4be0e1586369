"""Text in Prometheus' alerting rules, whose labels and annotations are templates."""

import pytest

from sightline_slo.backends.prometheus.rules import groups
from sightline_slo.model import Backend
from tests.slo.native.texts import compiled, slo

RAW = "raw: {error_ratio_query: 'avg(avg_over_time(broken[{{.window}}]))'}"
OWNED = "    owner: 'Team {{beta}}'\n"


def alerts_of(made):
    return [rule for group in groups(made.slos[0]) for rule in group["rules"] if "alert" in rule]


def test_owner_labels_and_name_are_text():
    """In recording rules they have no escapes, because these are no templates."""
    made = compiled(slo(more=f"{OWNED}    alerting: {{name: 'Sale {{{{ $value }}}}'}}\n"), Backend.PROMETHEUS)
    assert made.findings == ()
    for rule in alerts_of(made):
        assert rule["labels"]["owner"] == 'Team {{"{{"}}beta}}'
        assert rule["annotations"]["title"].startswith('Sale {{"{{"}} $value }}: ')
        assert rule["alert"] == "Sale {{ $value }}"
    assert groups(made.slos[0])[0]["rules"][0]["labels"]["owner"] == "Team {{beta}}"


@pytest.mark.parametrize("where", ["annotations: {summary", "labels: {area"])
def test_templates_of_the_user_stay_templates_if_they_are_valid(where):
    """One that is not would cost the whole file."""
    good, bad = (
        compiled(slo(RAW, more=f"    alerting: {{{where}: '{text}'}}}}\n"), Backend.PROMETHEUS)
        for text in ("{{ $value }}", "{{ value of }}")
    )
    assert "{{ $value }}" in str(alerts_of(good))
    assert not good.broken
    (finding,) = [each for each in bad.findings if each.is_error]
    assert "function `of` is not defined" in finding.message


@pytest.mark.slow
def test_templates_of_datadog_only_matter_to_prometheus():
    """Without it, they are fine."""
    text = slo(more="    alerting: {notify: ['@a'], annotations: {summary: '{{#is_alert}}x{{/is_alert}}'}}\n")
    assert compiled(text, Backend.DATADOG).findings == ()
    assert compiled(text, Backend.PROMETHEUS).broken
