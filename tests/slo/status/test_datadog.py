"""How Datadog's answers become statuses, burn rates and histories."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from sightline_core.errors import SightlineError
from sightline_datadog.monitors import COMBINED_PAGE, GUARD_PARTS, WINDOW_PART
from sightline_datadog.transport_protocol import Answer
from sightline_slo.status import datadog
from sightline_slo.status.datadog_history import with_history
from sightline_slo.status.model import Alert, SloStatus, State

NOW, HOUR = 1_800_000_000, 3600


def search(slos, monitors=(), project=None, total=None):
    def request(_method, path, query):
        if path == "/api/v1/monitor":
            return Answer(200, list(monitors), {})
        start = 100 * int(dict(query)["page[number]"])
        page = [{"data": {"id": str(at), "attributes": {"name": "Up", **slo}}} for at, slo in enumerate(slos)]
        body = {"data": {"attributes": {"slos": page[start : start + 100]}}, "meta": {"pagination": {"total": total}}}
        return Answer(200, body, {})

    return list(datadog.read(SimpleNamespace(request=request), project).values())


def overall(timeframe="30d", state="ok", left=50, **more):
    return {
        "timeframe": timeframe,
        "target": 99,
        "state": state,
        "status": 99.5,
        "error_budget_remaining": left,
        **more,
    }


def owned(project="shop", **slo):
    return {"all_tags": [f"sightline_project:{project}", "sightline_key:pay-up", "service:pay"], **slo}


BOTH = [overall("30d", "breached", -1), overall("7d", "warning", 5)]
FIGURES = {
    "its own timeframe": ({"timeframe": "30d", "overall_status": BOTH}, (30, State.BREACHED, -1, "")),
    "else the shortest": ({"overall_status": BOTH}, (7, State.WARNING, 5, "")),
    "that has a state": (
        {"overall_status": [overall("custom"), overall()], "thresholds": [{"timeframe": "7d"}]},
        (30, State.OK, 50, ""),
    ),
    "not computed yet": ({"thresholds": [{"timeframe": "7d"}]}, (7, State.NO_DATA, None, "")),
    "figures beside an error": (
        {"overall_status": [overall(error="timed out")]},
        (30, State.NO_DATA, None, "timed out"),
    ),
    "no events are no error": (
        {"overall_status": [overall(state="no_data", left=None, error="The denominator is zero valued")]},
        (30, State.NO_DATA, None, ""),
    ),
    "late good events in ours": (owned(overall_status=[overall(left=130)]), (30, State.OK, 100, "")),
    "ours as it is": (owned(overall_status=[overall()]), (30, State.OK, 50, "")),
    "another's as it is": ({"overall_status": [overall(left=130)]}, (30, State.OK, 130, "")),
}


@pytest.mark.parametrize(("slo", "expected"), FIGURES.values(), ids=list(FIGURES))
def test_the_figures_of_an_slo(slo, expected):
    (status,) = search([slo])
    assert (status.period_s / 86400, status.state, status.budget_remaining, status.error) == expected


def test_a_project_gets_only_its_own_slos():
    own = owned(overall_status=[overall()], slo_type="metric", query={"denominator": "sum:a{env:prod}"})
    (status,) = search([owned("shop-dev"), {}, own], project="shop")
    assert (status.key, status.project, status.service, status.env) == ("pay-up", "shop", "pay", "prod")
    assert (status.objective, status.sli, status.kind, status.total_query) == (99, 99.5, "metric", "sum:a{env:prod}")


def test_all_pages_are_read_and_a_short_answer_is_an_error():
    assert len(search([{}] * 101, total=101)) == 101
    with pytest.raises(SightlineError, match="cannot search SLOs"):
        search([{}] * 101, total=102)


def test_an_slo_has_the_monitors_that_name_it():
    rows = [("0", "Alert", []), ("0", "Warn", ["severity:ticket"]), ("0", "Unknown", []), ("1", "Alert", [])]
    monitors = [
        {"id": at, "name": state, "type": "slo alert", "overall_state": state, "tags": tags}
        | {"query": f'error_budget("{slo}").over("30d") > 75'}
        for at, (slo, state, tags) in enumerate(rows)
    ]
    (status,) = search([{}], monitors)
    assert status.firing == (Alert("Alert", "page"),)
    assert status.alerts[1:] == (Alert("Warn", "ticket", "Warn"), Alert("Unknown", "page", "Unknown"))
    assert status.warnings == ("alerts are not evaluated (Unknown): Unknown",)


@pytest.mark.parametrize(
    ("key", "tags", "slo", "counts"),
    [
        ("pay-up-fast", [WINDOW_PART], "0", True),
        ("pay-up-page", [COMBINED_PAGE], "0", False),
        ("pay-up-guard", [min(GUARD_PARTS)], "0", False),
        ("pay-up-traffic", [], None, True),
        ("pay-upload-traffic", [], None, False),
        ("pay-up-other", [], None, False),
    ],
)
def test_which_generated_monitors_are_its_alerts(key, tags, slo, counts):
    monitor = {
        "id": 1,
        "name": key,
        "overall_state": "Alert",
        "tags": [*tags, "sightline_project:shop", f"sightline_key:{key}"],
    }
    if slo:
        monitor |= {"type": "slo alert", "query": f'error_budget("{slo}").over("30d") > 75'}
    assert [alert.name for alert in search([owned()], [monitor])[0].firing] == [key] * counts


STATUS = SloStatus("a", "", "", 2 * HOUR, 90.0, State.OK, 99, 50)
METRIC = {"type": "metric", "query": {"numerator": "sum:good{*}.as_count()", "denominator": "sum:all{*}.as_count()"}}


def read_history(body=METRIC, status=STATUS, *, counts=None, history=None, correction=None, errors=()):
    """`counts` has the points of each metric by their age in minutes, and `history` is what `/history` says."""

    def request(_method, path, query=()):
        given = dict(query)
        if path.endswith("/history"):
            return Answer(200, {"data": {"overall": history or {}}, "errors": [{"error": it} for it in errors]}, {})
        if path.endswith("/correction"):
            return Answer(200, {"data": [{"id": "c", "attributes": correction}] if correction else []}, {})
        if path.endswith("/slo"):
            return Answer(200, {"data": [{"id": "x", "name": "Up", "tags": ["team:pay"], **body}]}, {})
        series = [
            {
                "query_index": index,
                "pointlist": [
                    [at * 1000, count] for age, count in points.items() if (at := NOW - 60 * age) >= int(given["from"])
                ],
            }
            for index, text in enumerate(given["query"].split(","))
            for name, points in (counts or {}).items()
            if f":{name}{{" in text
        ]
        return Answer(200, {"series": series}, {})

    return with_history({"x": status}, SimpleNamespace(request=request), NOW, str)["x"]


def correct(minutes, **target):
    return {"start": NOW - 60 * minutes, "end": NOW, "category": "Other", **target}


FAILING = {"good": {90: 100, 30: 80}, "all": {90: 100, 30: 100}}
SLICES, EMPTY = {"type": "time_slice"}, replace(STATUS, kind="time_slice", budget_remaining=None)
RATES = {
    "a fifth failed in the last hour": ({"counts": FAILING}, 2, ""),
    "good events in another interval": ({"counts": {"good": {20: 80}, "all": {30: 100}}}, 2, ""),
    "no events": ({}, None, ""),
    "no total": ({"counts": {"good": {30: 80}}}, None, "good or bad events were counted"),
    "only zeros": ({"counts": {"good": {30: 0}}}, None, ""),
    "no budget": ({"counts": FAILING, "status": replace(STATUS, objective=100)}, None, ""),
    "the hour is corrected": ({"counts": FAILING, "correction": correct(60, slo_id="x")}, 0, ""),
    "by its tags": ({"counts": FAILING, "correction": correct(60, slo_query="team:pay")}, 0, ""),
    "of another SLO": ({"counts": FAILING, "correction": correct(60, slo_id="y")}, 2, ""),
    "of other tags": ({"counts": FAILING, "correction": correct(60, slo_query="team:web")}, 2, ""),
    "a part is, so Datadog computes": (
        {"counts": FAILING, "correction": correct(10, slo_id="x"), "history": {"sli_value": 95}},
        0.5,
        "",
    ),
    "slices": ({"body": SLICES, "history": {"sli_value": 70}}, 3, ""),
    "an SLI above 100": ({"body": SLICES, "history": {"sli_value": 101}}, 0, ""),
    "slices without data": ({"body": SLICES, "status": EMPTY, "history": {"sli_value": 100}}, None, ""),
    "slices that are all up": (
        {"body": SLICES, "status": replace(STATUS, kind="time_slice"), "history": {"sli_value": 100}},
        0,
        "",
    ),
    "events without a budget yet": (
        {"counts": {"good": {30: 9}, "all": {30: 9}}, "status": replace(EMPTY, kind="metric")},
        0,
        "",
    ),
    "such slices that are down": ({"body": SLICES, "status": EMPTY, "history": {"sli_value": 70}}, 3, ""),
    "an error of the answer": ({"body": SLICES, "errors": ["timed out"]}, None, "timed out"),
    "of the SLI": ({"body": SLICES, "history": {"sli_value": 70, "errors": [{"error_message": "bad"}]}}, None, "bad"),
    "no events are none": ({"body": SLICES, "errors": ["The denominator is zero valued"]}, None, ""),
}


@pytest.mark.parametrize(("given", "rate", "error"), RATES.values(), ids=list(RATES))
def test_the_burn_rate(given, rate, error):
    status = read_history(**given)
    assert (status.burn_rate, status.error[: len(error) or None]) == (pytest.approx(rate), error)
    assert status.note.startswith("no burn rate") == (rate is None)


def test_the_history_of_the_budget():
    """The budget is 20 of 200 events, or 12 of 120 minutes. A monitor's state 2 is no data, and no downtime."""
    assert dict(read_history(counts=FAILING).history) == pytest.approx({NOW - 5400: 100, NOW - 1800: 0})
    changes = {"history": [[NOW - 60 * age, state] for age, state in ((120, 0), (63, 1), (54, 2), (6, 1))]}
    for kind in ("monitor", "time_slice"):
        history = read_history({"type": kind}, history=changes).history
        assert dict(history) == pytest.approx({NOW - 2 * HOUR: 75, NOW - HOUR: -25})
    assert read_history(SLICES, EMPTY, history=changes).history == ()
