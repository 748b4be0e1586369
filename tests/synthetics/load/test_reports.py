"""The reports agree with each other, and users' text stays text in them and in headers."""

import csv
import json
from html.parser import HTMLParser
from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_core.outputs import log
from sightline_synthetics.load.measurements import Tally
from sightline_synthetics.load.report import as_json, as_text
from sightline_synthetics.load.report_files import require_folder, write_reports
from sightline_synthetics.load.request_headers import RunHeaders
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.verdict import Run, Worker, evaluate
from sightline_synthetics.load.visit_ledger import Totals
from sightline_telemetry.load_runs import read_run_id

ODD = '=1+1,"</td><script>x</script>\n::error::\x1b[2J##[error]'


def test_the_report_has_revenue_by_currency_and_all_reasons() -> None:
    """Text and JSON have the same values."""
    tally = Tally()
    for number in range(1000):
        tally.add_request(0, "GET", "/", 80, error="status 500" * (number < 5))
    totals = Totals(visits=3, orders=2, revenue={"EUR": 1999}, declined={"expired_card": 1})
    run = Run(LoadSettings(ledger="/book", max_p95_ms=79), tally, bought=totals)
    text, data = as_text(run, evaluate(run)), as_json(run, evaluate(run))
    assert "2 orders (19.99 EUR), 1 declined, 0 failed, 0 unknown" in text
    assert "failed     all requests: p95 80 ms, limit 79 ms, set by --max-p95" in text
    assert (data["held"], data["reasons"]) == (False, ["all requests: p95 80 ms, limit 79 ms, set by --max-p95"])
    assert (data["seed"], data["traffic"], data["ledger"]) == (1, "customer", "/book")
    assert data["bought"]["revenue"] == {"EUR": 1999}
    released = {"requests": 1000, "failures": 5, "p50_ms": 80, "p95_ms": 80, "p99_ms": 80, "fail_ratio": 0.005}
    assert data["requests"].items() >= released.items()


def test_odd_text_stays_text_in_each_report(tmp_path: Path) -> None:
    """As the name of an endpoint, an error, a worker, a target and a run."""
    tally = Tally()
    tally.add_visit(0)
    tally.add_request(1.5, "GET", ODD, 12.5, error=ODD, trace=ODD)
    tally.exceptions.add(ODD, ODD)
    settings = LoadSettings(rate=3, run_id=ODD, report=str(tmp_path), thresholds=("*: max < 1ms",))
    run = Run(settings, tally, ODD, seconds=2, workers=(Worker(ODD, lost=ODD),))
    write_reports(run, evaluate(run))

    tags: set[str] = set()
    texts: list[str] = []
    page = HTMLParser()
    vars(page).update(handle_starttag=lambda tag, _: tags.add(tag), handle_data=texts.append)
    page.feed((tmp_path / "report.html").read_text())
    assert "script" not in tags
    assert {log.visible(ODD), "12.50", "failed"} <= set(texts)
    [row] = csv.DictReader((tmp_path / "endpoints.csv").read_text().splitlines())
    assert (row["name"], row["p95_ms"]) == ("'" + log.visible(ODD), "12.5")
    assert (tmp_path / "timeline.csv").read_text().split()[1:] == [
        "0,3.0,1.0,0,0,,,0,",
        "1,3.0,0.0,1,1,12.5,12.5,0,12.5",
    ]
    assert json.loads((tmp_path / "report.json").read_text())["data"]["endpoints"][0]["name"] == ODD
    text = as_text(run, evaluate(run))
    assert not log.has_commands(text)
    assert "\x1b" not in text


def test_an_unusable_folder_is_an_error(tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    with pytest.raises(SightlineError, match="cannot write the reports"):
        require_folder(LoadSettings(report=str(tmp_path / "file" / "below")))


def test_a_service_reads_the_run_id_that_was_sent() -> None:
    """Beside the request's own baggage and trace, whatever the ID has in it."""
    own = "00-" + "a" * 32 + "-" + "b" * 16 + "-01"
    headers = {"baggage": "tenant=acme", "traceparent": own}
    assert RunHeaders("PR 7, größe=1;x", ("https://shop.test",)).apply("https://shop.test:443/a", headers) == "a" * 32
    assert read_run_id(headers["baggage"]) == "PR 7, größe=1;x"
    assert headers["baggage"].startswith("tenant=acme,")
    assert headers["baggage"].isascii()


@pytest.mark.parametrize(
    "baggage", ["x.sightline.load.run=a", "sightline.load.run=a%0Ab", "sightline.load.run=" + "a" * 101]
)
def test_a_service_ignores_other_baggage(baggage: str) -> None:
    assert read_run_id(baggage) == ""


@pytest.mark.parametrize(
    "url", ["http://shop.test/", "https://shop.test.evil.test/", "https://shop.test:8443", "http://["]
)
def test_only_the_target_is_marked(url: str) -> None:
    headers: dict[str, str] = {}
    assert (RunHeaders("run", ("https://shop.test",), "token").apply(url, headers), headers) == ("", {})


def test_a_passing_run_shows_its_thresholds_and_late_visits(tmp_path: Path) -> None:
    tally = Tally()
    tally.add_visit(0, 0.001)
    tally.add_visit(0, 0.07)
    tally.add_request(0, "GET", "/", 80)
    run = Run(LoadSettings(rate=2, thresholds=("/: max < 1s",), report=str(tmp_path)), tally)
    write_reports(run, evaluate(run))
    text = as_text(run, evaluate(run))
    assert "passed     p95 <= 1500 ms: 80 ms for all requests\npassed     /: max < 1s: 80 ms for /\n" in text
    for shown in (text, (tmp_path / "report.html").read_text(), (tmp_path / "report.json").read_text()):
        assert "1 of 2 visits started late, by up to 70 ms" in shown
    assert next(csv.DictReader((tmp_path / "timeline.csv").read_text().split()))["late_visits"] == "1"
