"""Explanations: the report's tables, in words, in a chart, as JSON."""

import json
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest

from sightline_core.cli import run
from sightline_core.outputs.times import abbreviate_elapsed
from sightline_slo.evaluate.alert import burn_rate_alerts
from sightline_slo.evaluate.detection_times import detection_s, first_to_trigger, one_failure_fires_below, reset_s
from sightline_slo.explanation.model import explain
from sightline_slo.explanation.text import render
from sightline_slo.model import Backend, Severity
from tests.slo.builders import slo
from tests.slo.specs import SHOP

GOOGLE = "    windows: google\n"
MINUTE, HOUR = 60, 3600


@pytest.mark.parametrize(
    ("objective", "ratio", "severity", "window", "seconds"),
    [
        (99.9, 1.0, Severity.PAGE, "fast", 0.864 * MINUTE),
        (99.9, 0.1, Severity.PAGE, "fast", 8.64 * MINUTE),
        (99.9, 0.01, Severity.PAGE, "medium", 3.6 * HOUR),
        (99.9, 0.002, Severity.TICKET, "slowest", 36 * HOUR),
        (99, 1.0, Severity.PAGE, "fast", 8.64 * MINUTE),
        (99, 0.1, Severity.PAGE, "medium", 3.6 * HOUR),
        (99.99, 1.0, Severity.PAGE, "fast", 5.184),
        (99.99, 0.1, Severity.PAGE, "fast", 51.84),
        (99.99, 0.01, Severity.PAGE, "fast", 8.64 * MINUTE),
        (99.99, 0.002, Severity.PAGE, "fast", 43.2 * MINUTE),
    ],
)
def test_detection_times_are_those_of_the_workbooks_table(
    objective: float, ratio: float, severity: Severity, window: str, seconds: float
) -> None:
    """The table of the SRE workbook's windows, cell by cell."""
    alerts = burn_rate_alerts(slo(objective=objective, windows=GOOGLE), Backend.PROMETHEUS)
    found = first_to_trigger([alert for alert in alerts if alert.severity is severity], ratio)
    assert found is not None
    assert found[0].name == window
    assert found[1] == pytest.approx(seconds)


def test_an_undetected_fault_has_no_detection_time() -> None:
    """99 % allows one in a hundred: at that ratio nothing pages, ever."""
    for alert in burn_rate_alerts(slo(objective=99, windows=GOOGLE), Backend.PROMETHEUS)[:2]:
        assert detection_s(alert, 0.01) is None
        assert reset_s(alert, 0.01) is None


def test_the_budget_that_is_gone_at_detection_is_what_the_windows_say() -> None:
    """Two percent for the fast window whatever fails, five for the medium."""
    made = slo(objective=99.9)
    shares = {"fast": 0.02, "medium": 0.05, "slow": 0.1}
    for alert in burn_rate_alerts(made, Backend.DATADOG):
        for ratio in (1.0, 0.1):
            seconds = detection_s(alert, ratio)
            assert seconds is not None
            assert ratio * seconds / (made.budget * made.period_s) == pytest.approx(shares[alert.name])


def test_one_failure_fires_below_the_traffic_of_the_report() -> None:
    """69 requests an hour at 99.9 %, 694 at 99.99 %, 7 at 99 %; never with two failures asked for."""
    for objective, per_hour in ((99.9, 69), (99.99, 694), (99, 7)):
        below = one_failure_fires_below(burn_rate_alerts(slo(objective=objective), Backend.DATADOG)[0])
        assert below == pytest.approx(per_hour, rel=0.01)
    guarded = slo(objective=99.9, more="    guard: {min_failures: 2}\n")
    assert one_failure_fires_below(burn_rate_alerts(guarded, Backend.DATADOG)[0]) is None


def test_the_text_says_budget_alerts_tables_and_low_traffic() -> None:
    """Within its width, complete without colour."""
    text = render(explain(slo(objective=99.9), Backend.DATADOG, 1000), 80)
    budget = "0.1 % of events, or a complete outage of 43.2 min. At 1000 events/h, 720 of 720,000 events may fail."
    assert budget in " ".join(text.split())
    words = "A page if more than 1.44 % of events failed in the last 1 h, and in the last 5 min. This is a burn rate"
    assert words in " ".join(text.split())
    assert "below 69.4 events/h, a single error triggers it" in text
    assert "100 %   52 s (fast)" in text
    assert max(len(line) for line in text.splitlines()) <= 80
    chart = text[text.index("Detection time by error ratio") :]
    assert chart.count("●") > 40
    assert chart.count("○") > 40


def test_an_slo_without_alerts_is_explained_too() -> None:
    """Its budget, and that nothing watches it."""
    off = "    alerting: {page_alert: {disable: true}, ticket_alert: {disable: true}}\n    suppress:\n"
    off += "      - {code: SLO016, reason: nobody is to be told of this one}\n"
    assert "All alerts are disabled." in render(explain(slo(more=off), Backend.DATADOG), 80)
    accepted = "    suppress: [{code: SLO012, reason: it is only a report}]\n"
    assert "No alert can fire" in render(explain(slo(objective=50, more=accepted), Backend.DATADOG), 80)


def test_the_chart_is_svg_that_says_its_numbers_in_words_too(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """Well-formed, titled, described, one line a severity."""
    file = tmp_path / "chart.svg"
    assert run(["slo", "explain", "storefront-browsing", str(SHOP), "--svg", str(file)]) == 0
    capsys.readouterr()
    root = ET.fromstring(file.read_text())  # noqa: S314 - our own file
    space = "{http://www.w3.org/2000/svg}"
    assert root.findtext(f"{space}title") == "storefront-browsing: detection time by error ratio"
    assert "10 % errors: page after 43.2 min" in (root.findtext(f"{space}desc") or "")
    assert {each.get("class") for each in root.iter(f"{space}path")} == {"page line", "ticket line"}


def test_json_holds_the_same_numbers(capsys: pytest.CaptureFixture[str]) -> None:
    """In seconds and shares."""
    assert run(["slo", "explain", "storefront-b*sing", str(SHOP), "--json", "--backend", "prometheus"]) == 0
    (data,) = json.loads(capsys.readouterr().out)["data"]
    assert data["backend"] == "prometheus"
    assert data["budget_minutes"] == pytest.approx(216)
    everything = data["detection"][0]
    assert everything["error_ratio"] == 1
    assert everything["page"]["detection_s"] == pytest.approx(259.2)


@pytest.mark.slow
def test_one_chart_is_of_one_slo(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """A pattern that names several is refused; a key that is not there is answered with the nearest."""
    assert run(["slo", "explain", "*", str(SHOP), "--svg", str(tmp_path / "x.svg")]) == 2
    assert "--svg supports only one SLO" in capsys.readouterr().err
    assert run(["slo", "explain", "journeys-buyinh", str(SHOP)]) == 2
    assert "did you mean `journeys-buying`?" in capsys.readouterr().err


def test_times_are_spelled_as_people_say_them() -> None:
    """Two digits after all, and no zero that says nothing."""
    assert [abbreviate_elapsed(each) for each in (5, 60, 90, 480, 3600, 5400, 7200, 86400, 300000)] == [
        "5 s", "60 s", "90 s", "8 min", "1 h", "90 min", "2 h", "24 h", "3.5 d",
    ]  # fmt: skip
