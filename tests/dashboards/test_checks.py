"""The checks accept what Datadog accepts, and find mistakes."""

import json
from typing import Any

import pytest

from sightline_dashboards import checks
from sightline_dashboards.widgets import Widget, note, slo, timeseries, toplist, value
from sightline_datadog.documents import Document, Kind
from sightline_datadog.schema.loader import FILE, WIDGET
from tests.dashboards.files import build_body
from tests.datadog.recordings import creates, folder

QUERIES = {"a": "sum:a{*}.as_count()"}
LOGS = {"data_source": "logs", "search": {"query": "status:warn"}, "compute": {"aggregation": "count"}}
TYPES = json.loads(FILE.read_text())["types"]


def find(body: dict[str, Any]) -> list[str]:
    findings = checks.run([Document(Kind.DASHBOARD, "k", body)])
    return [f"{finding.severity} {finding.code} {finding.message}" for finding in findings]


@pytest.mark.parametrize(
    "formula",
    [
        "a / 2.5e6",
        "-abs(a)",
        "top(a, 5, 'mean', 'desc')",
        "anomalies(a, 'agile', 3, direction='both')",
        "timeshift(a, -60)",
    ],
)
def test_numbers_and_arguments_are_not_queries(formula: str) -> None:
    """Only the names of queries must be declared."""
    assert find(build_body(value("v", QUERIES, formula))) == []


@pytest.mark.parametrize("name", ["podName", "zone3", "k8s-cluster", "http.route"])
def test_variables_have_any_name(name: str) -> None:
    """A dollar sign in a note is text."""
    chart = timeseries("t", {"a": f"avg:a{{tag:${name}.value}}"})
    assert find(build_body(chart, note("Costs $money"), variables=(name,))) == []


def test_other_data_sources_and_units() -> None:
    """Queries of logs have no metric query and no aggregator; units are those of the specification."""
    widgets = [timeseries("t", {"a": LOGS}, unit="s"), value("v", {"a": LOGS}, "a", unit="EUR"), slo("s", "x")]
    assert find(build_body(*widgets, toplist("l", QUERIES, "a", unit="vans"))) == []


@pytest.mark.parametrize(
    ("body", "start"),
    [
        (build_body(timeseries("t", QUERIES, width=14)), "error DASH001 dashboard k: `t`"),
        (build_body(timeseries("t", QUERIES, width=3)), "warning DASH001"),
        (build_body(value("v", QUERIES, "a / c")), "error DASH002 dashboard k: `v`"),
        (build_body(value("v", QUERIES, "a /")), "error DASH002"),
        (build_body(value("v", QUERIES, "percentile(a, 'p50', { * })")), "warning DASH002"),
        (build_body(value("v", {"a": "sum:a{"}, "a")), "error DASH002"),
        (build_body(value("v", {"a": "sum:a{$env}"}, "a")), "error DASH003"),
        (build_body(note("$environment"), variables=("env",)), "warning DASH003"),
    ],
)
def test_each_mistake_gives_one_finding(body: dict[str, Any], start: str) -> None:
    """What breaks a widget is an error; what only looks bad, or cannot be judged, is a warning."""
    (finding,) = find(body)
    assert finding.startswith(start)


def test_each_overlapping_widget_is_reported_once() -> None:
    """Not each pair, also in a group."""
    body = build_body(*(value(f"v{number}", QUERIES, "a") for number in range(10)))
    for widget in body["widgets"][0]["definition"]["widgets"]:
        widget["layout"] |= {"x": 0, "y": 0}
    assert len(find(body)) == 9
    assert find(body)[0].endswith("`v0` and `v1` overlap")


def generate(node: Any, variant: int, field: str = "", depth: int = 0) -> Any:
    """Return a value of the specification with all optional fields; `variant` chooses among alternatives."""
    while isinstance(node, str):
        node = TYPES[node]
    if among := node.get("among"):
        return among[variant % len(among)]
    if node["is"] == "either":
        return generate(node["members"][variant % len(node["members"])], variant, field, depth)
    if node["is"] == "list":
        return [] if field == "widgets" else [generate(node["of"], variant, field, depth + 1)]
    if node["is"] == "object":
        names = node.get("has", ()) if depth < 6 else node.get("needs", ())
        return {name: generate(node["has"][name], variant, name, depth + 1) for name in names}
    text = "avg:a{*}" if field in {"q", "query"} else "a"
    return {"text": text, "flag": True, "mapping": {}, "anything": {}}.get(node["is"], node.get("least", 1))


@pytest.mark.slow
@pytest.mark.parametrize("name", TYPES[WIDGET]["members"])
def test_every_widget_of_the_specification(name: str) -> None:
    """With every field and every data source, it has no error, and the mistake beside it is still found."""
    wrong = Widget(value("v", QUERIES, "b").definition, 2, 2)
    for variant in range(len(TYPES["v1.FormulaAndFunctionQueryDefinition"]["members"])):
        body = build_body(wrong)
        body["widgets"].append({"definition": generate(name, variant)})
        errors = [finding for finding in find(body) if finding.startswith("error")]
        assert errors == ["error DASH002 dashboard k: `v`: unknown query `b` in the formula"]


@pytest.mark.slow
def test_real_dashboards() -> None:
    """The only error is a real mistake: a query filters by a variable that its dashboard lacks."""
    bodies = [*folder("dashboards"), *(create.sent for create in creates(Kind.DASHBOARD))]
    assert len(bodies) > 100
    errors = [finding for body in bodies for finding in find(body) if finding.startswith("error")]
    assert [error.rpartition(": ")[2] for error in errors] == ["unknown template variable `device`"]
