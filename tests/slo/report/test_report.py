"""`sightline slo report` on months that are planted in the local backend."""

import json
import time
from types import SimpleNamespace

import pytest

from sightline_core.cli import run
from sightline_slo.report.model import Month
from tests.slo.backend import Backend, Proxy, Said
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

HOUR, DAY = 3600, 86400
NOW = int(time.time())
MONTH = Month.around(NOW, NOW).before
OUTAGE = MONTH.start + 9 * DAY + 14 * HOUR
CORRECTION = (MONTH.start + 19 * DAY + 2 * HOUR + 1800, MONTH.start + 19 * DAY + 4 * HOUR + 1800)
GAP = (MONTH.start + 4 * DAY, MONTH.start + 7 * DAY)
MEAN = "<script>alert(1)</script> | [x](y) `*"


def count_failures(second):
    """Of 1,000 requests in half an hour: an outage, one that outlasts its correction, and others around the month."""
    if OUTAGE <= second < OUTAGE + 3 * HOUR:
        return 400
    if CORRECTION[0] <= second < CORRECTION[1]:
        return 1000
    if second == CORRECTION[1]:
        return 300
    return 900 if second in {MONTH.start - 1800, MONTH.end} else 1


def plant(backend, metric, values, kind=1):
    points = [{"timestamp": second, "value": value} for second, value in values.items() if second < NOW]
    backend.call("POST", "/api/v2/series", {"series": [{"metric": metric, "type": kind, "points": points}]})
    query = f"/api/v1/query?query=sum:{metric}%7B*%7D.rollup(sum,{DAY})&from={MONTH.before.start}&to={NOW}"
    wait_until(lambda: backend.call("GET", query)["series"], metric)


def create(backend, name, tags, target=99.5, **fields):
    body = {"name": name, "tags": tags, "thresholds": [{"timeframe": "30d", "target": target}], **fields}
    return backend.call("POST", "/api/v1/slo", body)["data"][0]["id"]


def correct(backend, slo_id):
    attributes = {"slo_id": slo_id, "category": "Deployment", "start": CORRECTION[0], "end": CORRECTION[1]}
    backend.call("POST", "/api/v1/slo/correction", {"data": {"type": "correction", "attributes": attributes}})


def count(metric):
    total = f"sum:{metric}.all{{*}}.as_count()"
    query = {"numerator": f"{total} - sum:{metric}.failed{{*}}.as_count()", "denominator": total}
    return {"type": "metric", "query": query}


def slices(*metrics, threshold=100):
    named = dict(zip("ab", metrics, strict=False))
    query = {
        "formulas": [{"formula": " + ".join(named)}],
        "queries": [{"data_source": "metrics", "name": name, "query": f"avg:{named[name]}{{*}}"} for name in named],
    }
    specification = {"time_slice": {"comparator": "<", "threshold": threshold, "query": query}}
    return {"type": "time_slice", "sli_specification": specification}


def plant_months(backend):
    seconds = range(MONTH.before.start, MONTH.end + HOUR, 1800)
    plant(backend, "pay.all", dict.fromkeys(seconds, 1000))
    plant(backend, "pay.failed", {second: count_failures(second) for second in seconds})
    young = [second for second in seconds if second >= MONTH.start and not GAP[0] <= second < GAP[1]]
    plant(backend, "cart.all", dict.fromkeys(young, 50))
    plant(
        backend,
        "depth",
        {second: 500 if second in {OUTAGE, CORRECTION[0], CORRECTION[1]} else 5 for second in young},
        kind=3,
    )
    checkout = ["team:checkout"]
    for name, target in (("payments-success", 99.5), ("payments-strict", 99.8)):
        correct(backend, create(backend, name, [*checkout, "service:payments"], target, **count("pay")))
    create(backend, "cart-success", [*checkout, "service:cart"], **count("cart"))
    correct(backend, create(backend, "queue-short", ["team:warehouse", "service:queue"], 99.9, **slices("depth")))
    create(backend, "queue-silent", ["team:warehouse", "service:queue"], **slices("nothing"))
    create(backend, MEAN, [], **count("nothing"))
    monitor = {"name": "Depth", "type": "metric alert", "query": "avg(last_5m):avg:nothing{*} > 5", "message": "x"}
    monitor_ids = [backend.call("POST", "/api/v1/monitor", monitor)["id"]]
    create(backend, "queue-up", ["team:warehouse", "service:queue"], type="monitor", monitor_ids=monitor_ids)


@pytest.fixture(scope="module")
def planted(tmp_path_factory):
    backend = Backend.start(tmp_path_factory.mktemp("backend"), evaluate_every="1s")
    try:
        plant_months(backend)
        yield backend
    finally:
        backend.stop()


@pytest.fixture
def api(planted, monkeypatch):
    with Proxy(planted.address) as proxy:
        monkeypatch.setenv("DD_HOST", proxy.address)
        yield proxy


@pytest.fixture
def report(api, capsys):  # noqa: ARG001 - it sets DD_HOST
    def call(*options, code=0):
        result = run(["slo", "report", *options])
        out, err = capsys.readouterr()
        assert result == code, out + err
        slos = json.loads(out)["data"]["slos"] if "--json" in options else ()
        return SimpleNamespace(out=out, err=err, slos={slo["key"]: slo for slo in slos})

    return call


@pytest.mark.costly
def test_the_attainment_is_the_count_of_the_month_without_its_correction(report):
    """The correction begins and ends within hours, and the minutes next to the month have failures of their own."""
    seconds = [second for second in range(MONTH.start, MONTH.end, 1800) if second not in range(*CORRECTION)]
    failed, total = sum(map(count_failures, seconds)), 1000 * len(seconds)
    slos = report("--json").slos
    month = slos["payments-success"]["month"]
    assert month["attainment"] == pytest.approx(100 - 100 * failed / total, abs=1e-9)
    assert month["budget_used"] == pytest.approx(100 * failed / (0.005 * total))
    assert month["history"][-1] == [MONTH.end, pytest.approx(100 - month["budget_used"])]
    assert (month["verdict"], month["coverage"], month["corrections"]) == ("met", 100, [list(CORRECTION)])
    assert slos["payments-strict"]["month"]["verdict"] == "missed"
    (outage,) = month["worst_periods"]
    assert (outage["start"], outage["end"], outage["attainment"]) == (OUTAGE, OUTAGE + 3 * HOUR, pytest.approx(60))
    assert outage["budget_used"] == pytest.approx(100 * 2400 / (0.005 * total))
    assert month["used_beside_corrections"] == pytest.approx(100 * 301 / (0.005 * total))
    before = range(MONTH.before.start, MONTH.start, 1800)
    expected = 100 - sum(map(count_failures, before)) / len(before) / 10
    assert slos["payments-success"]["month_before"]["attainment"] == pytest.approx(expected, abs=1e-9)


def test_missing_data_is_never_good(report):
    """Datadog itself gives time slices without data 100 %."""
    slos = report("--json").slos
    for key in ("queue-silent", "queue-up", MEAN):
        for month in (slos[key]["month"], slos[key]["month_before"]):
            assert (month["verdict"], month["attainment"], month["budget_used"]) == ("no data", None, None)
    for key in ("cart-success", "queue-short"):
        assert (slos[key]["month"]["verdict"], slos[key]["month"]["gaps"]) == ("met with gaps", [list(GAP)])
        assert slos[key]["month_before"]["verdict"] == "no data"
        assert "was created on" in slos[key]["month"]["notes"][0]
    assert slos["queue-short"]["month"]["attainment"] == pytest.approx(100 - 100 * 600 / (MONTH.end - MONTH.start))
    assert slos["queue-short"]["month"]["worst_periods"][1]["start"] == CORRECTION[1] - 1800


@pytest.mark.costly
def test_a_term_that_has_stopped_is_a_gap_and_rare_failures_are_not(report, planted):
    """The other term has data for the whole month."""
    stop = MONTH.start + 10 * DAY
    plant(planted, "eu.all", dict.fromkeys(range(MONTH.before.start, stop, HOUR), 200))
    plant(planted, "rare.failed", dict.fromkeys(range(MONTH.before.start, stop, HOUR), 1))
    good = "sum:pay.all{*}.as_count()"
    both = f"{good} + sum:eu.all{{*}}.as_count()"
    with_failures = f"{good} + sum:rare.failed{{*}}.as_count()"
    ids = [
        create(planted, "both", [], type="metric", query={"numerator": both, "denominator": both}),
        create(planted, "rare", [], type="metric", query={"numerator": good, "denominator": with_failures}),
        create(planted, "sliced", [], **slices("pay.all", "eu.all", threshold=9999)),
    ]
    try:
        slos = report("--json").slos
        markdown = report().out
    finally:
        for slo_id in ids:
            planted.call("DELETE", f"/api/v1/slo/{slo_id}")
    for key in ("both", "sliced"):
        assert (slos[key]["month"]["verdict"], slos[key]["month"]["gaps"]) == ("met with gaps", [[stop, MONTH.end]])
        assert slos[key]["month_before"]["verdict"] == "met"
    assert (slos["rare"]["month"]["verdict"], slos["rare"]["month"]["stopped_terms"]) == ("met", [])
    assert "- `sum:eu.all{*}.as_count()` has no data for " in markdown
    assert "There is no data" not in markdown.partition("`both`:")[2].split("\n\n")[1]


def test_a_month_in_progress_says_so(report, planted):
    """The monitor has been evaluated without data, which the backend counts as uptime."""
    path = f"/api/v1/slo/{next(slo['id'] for slo in planted.slos() if slo['type'] == 'monitor')}/history"

    def read_sli():
        history = planted.call("GET", f"{path}?from_ts={MONTH.end}&to_ts={int(time.time())}")
        return history["data"]["overall"]["sli_value"]

    wait_until(lambda: read_sli() is not None)
    current = Month.around(NOW, NOW).name
    assert "The month is in progress" in report("--month", current).out
    slos = report("--month", current, "--json").slos
    assert slos["queue-up"]["month"]["verdict"] == "no data"
    assert MONTH.end < slos["queue-silent"]["month"]["gaps"][-1][1] <= time.time()


@pytest.mark.parametrize(
    ("part", "said", "failed"),
    [
        (f"/history?from_ts={MONTH.before.start}", Said(400, {"errors": ["broken"]}, {}), ["month_before"]),
        ("sum%3Acart", Said(200, {"status": "error", "error": "broken", "series": []}, {}), ["month", "month_before"]),
        (
            "/history",
            Said(200, {"data": {"overall": {"sli_value": 100}}, "errors": [{"error": "broken"}]}, {}),
            ["month", "month_before"],
        ),
    ],
)
def test_a_failed_request_is_shown_and_fails_the_command(report, api, part, said, failed):
    api.before = lambda _number, _method, path: said if part in path else None
    result = report("--json", code=2)
    cart = result.slos["cart-success"]
    assert [name for name in ("month", "month_before") if cart[name]["verdict"] == "not read"] == failed
    assert cart[failed[0]]["attainment"] is None
    assert "broken" in result.err
    assert len(result.slos) == 7


def test_it_stops_asking_a_server_that_keeps_failing(report, api):
    api.before = lambda _number, _method, path: (
        Said(403, {"errors": ["no"]}, {}) if "/query" in path or "/history" in path else None
    )
    assert "7 not read" in report(code=2).out
    assert sum(path.endswith(("/query", "/history")) for _, path in api.log) == 3


def test_markdown_is_by_team_and_keeps_text_as_text(report):
    lines = report().out.splitlines()
    assert [line for line in lines if line.startswith("## ")] == [
        "## Team `checkout`",
        "## Team `warehouse`",
        "## Without a team",
    ]
    assert any("`` <script>alert(1)</script> \\| [x](y) `* ``" in line for line in lines)
    assert any(line.startswith("- There is no data for 3 d from ") for line in lines)


@pytest.mark.parametrize(
    ("options", "code", "words"),
    [
        (["--month", "2026-13"], 2, "--month"),
        (["--month", "2999-01"], 2, "use a month from"),
        (["--month", "0001-01"], 2, "use a month from"),
        (["--prometheus", "http://127.0.0.1:1"], 2, "no response from Prometheus"),
        (["--project", "nobody"], 3, "No SLOs"),
        (["--project", "nobody", "-o", f"{__file__}/report.md"], 2, "report.md"),
    ],
)
def test_what_cannot_be_reported_is_said(report, options, code, words):
    assert words in report(*options, code=code).err


@pytest.mark.costly
@pytest.mark.browser
def test_the_page_needs_nothing_and_fits(report, chromium, tmp_path):
    report("-o", str(tmp_path / "report.html"))
    with chromium.new_page() as view:
        events = []
        for name in ("request", "console", "dialog"):
            view.on(name, lambda _event, name=name: events.append(name))
        view.goto((tmp_path / "report.html").as_uri())
        assert events == ["request"]
        for width in (390, 1030, 1280):
            view.set_viewport_size({"width": width, "height": 900})
            view.screenshot(path=tmp_path / f"report-{width}.png", full_page=True)
            assert view.evaluate("document.documentElement.scrollWidth") <= width
        assert view.locator("h3").last.text_content() == MEAN
        assert [view.locator(name).count() for name in ("svg", "path.gap", "path.corrected")] == [4, 2, 3]
