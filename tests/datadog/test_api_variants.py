"""What Datadog's downloads and answers contain is accepted, and its forms of one value never differ."""

import json
from pathlib import Path
from typing import Any

import pytest

from sightline_core.diagnostics import has_errors
from sightline_datadog.checks import check
from sightline_datadog.document_files import read, write
from sightline_datadog.documents import Document, Kind
from sightline_datadog.importer.documents import ImportedObject, compose
from sightline_datadog.importer.json_exports import read_exported
from sightline_datadog.ownership import marked
from sightline_datadog.query import canonical, parse_metric_query, read_monitor_query
from sightline_datadog.sync.endpoints import ENDPOINTS
from tests.datadog.organisation import Organisation
from tests.datadog.recordings import creates, folder
from tests.datadog.test_plan import list_changes, planned, push

LOAD: dict[str, Any] = {
    "name": "load is high",
    "type": "query alert",
    "query": "avg(last_5m):avg:system.load.1{*} by {host} > 4",
    "options": {"thresholds": {"critical": 4}},
}
NOTE = {"definition": {"type": "note", "content": "x"}}
BOARD: dict[str, Any] = {"title": "b", "layout_type": "ordered", "widgets": [NOTE]}


@pytest.mark.slow
@pytest.mark.parametrize("kind", [kind for kind in ENDPOINTS if kind not in {Kind.GATE, Kind.GATE_RULE}])
def test_every_answer_is_accepted_and_imported(kind: Kind, tmp_path: Path) -> None:
    """`check` takes what Datadog answered to each recorded create, also after an import; nothing of it is sent back."""
    found = [each.came for each in creates(kind)]
    for number, came in enumerate(found):
        path = tmp_path / f"{kind}.{number}.json"
        path.write_text(json.dumps(came))
        (document,), findings, _ = read([path])
        assert not has_errors([*findings, *check([document])]), came
        assert not {"created_at", "modified_at", "creator", "org_id", "id"} & marked(document, "shop").keys()
        write(tmp_path / "out", compose([ImportedObject(kind, {"id": "1", **came})]))
    documents, findings, _ = read([tmp_path / "out"]) if found else ([], [], {})
    assert not has_errors([*findings, *check(documents)])


def test_real_dashboards_have_no_false_warnings() -> None:
    """Fields that the specification lacks are in many downloads: only a misspelt field is reported."""
    for body in folder("dashboards"):
        found = [each.message for each in check([Document(Kind.DASHBOARD, "d", body)]) if each.code == "DDC017"]
        assert not [each for each in found if "unknown field" in each]
    misspelt = {"definition": {"type": "note", "content": "x", "background_colour": "red"}}
    assert [each.code for each in check([Document(Kind.DASHBOARD, "d", {**BOARD, "widgets": [misspelt]})])] == [
        "DDC017"
    ]


def found_in(monitor: dict[str, Any]) -> list[tuple[str, str]]:
    return [(each.code, each.severity.name) for each in check([Document(Kind.MONITOR, "m", monitor)])]


@pytest.mark.parametrize("source", ["logs", "events"])
def test_searches_have_calendar_windows_too(source: str) -> None:
    """Datadog's answers have `.current("1d")` beside the start of the day."""
    monitor = {
        "name": "m",
        "type": {"logs": "log alert", "events": "event-v2 alert"}[source],
        "query": f'{source}("*").index("main").rollup("count").current("1d") > 5',
        "options": {
            "thresholds": {"critical": 5},
            "scheduling_options": {"evaluation_window": {"day_starts": "06:00"}},
        },
    }
    assert found_in(monitor) == []
    assert found_in({**monitor, "options": {"thresholds": {"critical": 5}}}) == [("DDC023", "ERROR")]
    assert found_in({**monitor, "query": monitor["query"].replace("current", "last")}) == [("DDC023", "ERROR")]


def test_formulas_over_new_data_sources_are_kept() -> None:
    """Datadog has more sources of events than its specification lists. An import keeps their queries whole."""
    variable = {
        "name": "a",
        "data_source": "llm_observability",
        "indexes": ["llmobs"],
        "search": {"query": "@status:error"},
        "compute": {"aggregation": "count"},
        "storage": "hot",
    }
    monitor = {
        "name": "m",
        "type": "llm-observability alert",
        "query": 'formula("a").last("5m") > 1',
        "options": {"thresholds": {"critical": 1}, "variables": [variable]},
    }
    assert found_in(monitor) == []
    (imported,) = compose([ImportedObject(Kind.MONITOR, {"id": "1", **monitor})])
    assert imported.body["options"]["variables"] == [variable]
    for wrong in ({**variable, "data_source": "log"}, {**variable, "compute": {}}, {**variable, "serach": {}}):
        assert len(found_in({**monitor, "options": {"thresholds": {"critical": 1}, "variables": [wrong]}})) == 1


@pytest.mark.parametrize("tag", ["Managed by Terraform", "*", "1st", "team:"])
def test_monitors_keep_unusual_tags(tag: str) -> None:
    """They are in Datadog's answers, so they are a warning, and a plan shows no difference after a push."""
    monitor = {**LOAD, "tags": [tag]}
    assert found_in(monitor) == [("DDC014", "WARNING")]
    there, document = there_after(Kind.MONITOR, monitor)
    assert list_changes(planned(there, [document])) == []


def there_after(kind: Kind, body: dict[str, Any], **by_hand: Any) -> tuple[Organisation, Document]:
    """Push a document, then change its object by hand."""
    there, document = Organisation(), Document(kind, "x", body)
    push(there, [document])
    (made,) = there.objects[kind].values()
    made.update(by_hand)
    return there, document


def test_a_draft_is_published() -> None:
    """A draft notifies nobody, so it is drift, unless the document says so."""
    there, document = there_after(Kind.MONITOR, LOAD, draft_status="draft")
    (change,) = planned(there, [document]).changes
    assert [str(field) for field in change.fields] == ['draft_status: "draft" → "published"']
    push(there, [document])
    assert there.objects[Kind.MONITOR]["1"]["draft_status"] == "published"
    draft = Document(Kind.MONITOR, "x", {**LOAD, "draft_status": "draft"})
    assert list_changes(planned(there, [draft])) == ["update monitor x"]
    push(there, [draft])
    assert planned(there, [draft]).empty


@pytest.mark.parametrize(
    ("kind", "body", "by_hand"),
    [
        (Kind.MONITOR, LOAD, {"restricted_roles": ["r"], "assets": [{"name": "runbook"}]}),
        (Kind.DASHBOARD, BOARD, {"restricted_roles": ["r"]}),
        (
            Kind.SYNTHETICS,
            {"type": "api", "name": "s", "config": {}, "options": {"tick_every": 60}},
            {"options": {"tick_every": 60, "restricted_roles": ["r"]}},
        ),
    ],
)
def test_who_may_edit_stays(kind: Kind, body: dict[str, Any], by_hand: dict[str, Any]) -> None:
    """Roles that were set by hand are neither a difference nor lost by the next update."""
    there, document = there_after(kind, body, **by_hand)
    assert planned(there, [document]).empty
    name = "title" if kind is Kind.DASHBOARD else "name"
    push(there, [Document(kind, "x", {**body, name: "new"})])
    (made,) = there.objects[kind].values()
    assert made[name] == "new"
    assert "r" in (made.get("restricted_roles") or made["options"]["restricted_roles"])


def test_roles_of_the_document_are_compared() -> None:
    """An empty list removes them."""
    there, _ = there_after(Kind.MONITOR, LOAD, restricted_roles=["r"])
    for roles in ([], ["s"]):
        document = Document(Kind.MONITOR, "x", {**LOAD, "restricted_roles": roles})
        assert list_changes(planned(there, [document])) == ["update monitor x"]
        push(there, [document])
        assert planned(there, [document]).empty


COUNT = {
    "good_events_formula": {"formula": "good"},
    "total_events_formula": {"formula": "all"},
    "queries": [
        {"data_source": "metrics", "name": "good", "query": "sum:a{status:ok}.as_count()"},
        {"data_source": "metrics", "name": "all", "query": "sum:a{*}.as_count()"},
    ],
}
ORDERS: dict[str, Any] = {"name": "o", "type": "metric", "thresholds": [{"timeframe": "7d", "target": 99.5}]}


def test_a_count_specification_that_comes_back_as_a_query() -> None:
    """Datadog may answer with the older `query` alone. Another query is still a change."""
    same = {"numerator": "sum:a{status:ok}.as_count()", "denominator": "sum:a{*}.as_count()"}
    for query, changed in ((same, False), ({**same, "numerator": "sum:b{*}.as_count()"}, True)):
        there, document = there_after(Kind.SLO, {**ORDERS, "sli_specification": {"count": COUNT}}, query=query)
        (made,) = there.objects[Kind.SLO].values()
        del made["sli_specification"]
        assert bool(list_changes(planned(there, [document]))) is changed


@pytest.mark.parametrize(
    ("sent", "came"),
    [
        ({"start": "2030-01-01T01:00"}, {"start": "2030-01-01T01:00:00"}),
        ({"duration": "2h"}, {"duration": "120m"}),
        ({"rrule": "FREQ=DAILY;INTERVAL=1"}, {"rrule": "RRULE:INTERVAL=1;FREQ=daily"}),
    ],
)
def test_the_same_time_never_differs(sent: dict[str, str], came: dict[str, str]) -> None:
    """Times, durations and rules of recurring downtimes have several forms."""
    rule = {"rrule": "FREQ=DAILY", "duration": "1h", "start": "2030-01-01T01:00"}
    body = {"scope": "env:prod", "monitor_identifier": {"monitor_tags": ["*"]}}
    document = {**body, "schedule": {"timezone": "UTC", "recurrences": [{**rule, **sent}]}}
    there, made = there_after(Kind.DOWNTIME, document, schedule={"recurrences": [{**rule, **came}], "timezone": "UTC"})
    assert planned(there, [made]).empty


@pytest.mark.parametrize(
    ("status", "expected_changes"),
    [("scheduled", ["update downtime x"]), ("active", ["create downtime x", "delete downtime x"])],
)
def test_a_downtime_in_progress_is_replaced_to_begin_later(status: str, expected_changes: list[str]) -> None:
    """Datadog refuses to change its start; all else is an update."""
    schedule = {"start": "2030-01-01T01:00:00Z", "end": "2030-01-02T01:00:00Z"}
    body = {"scope": "env:prod", "monitor_identifier": {"monitor_tags": ["*"]}, "schedule": schedule}
    there, document = there_after(Kind.DOWNTIME, body, status=status)
    later = Document(Kind.DOWNTIME, "x", {**body, "schedule": {**schedule, "start": "2030-01-01T02:00:00Z"}})
    longer = Document(Kind.DOWNTIME, "x", {**body, "schedule": {**schedule, "end": "2030-01-03T01:00:00Z"}})
    assert planned(there, [document]).empty
    assert list_changes(planned(there, [longer])) == ["update downtime x"]
    assert list_changes(planned(there, [later])) == expected_changes


@pytest.mark.parametrize(("stored", "changed"), [("ManagedBy:Ann", False), ("managedby:ann", False), ("a:b", True)])
def test_tags_keep_their_capitals(stored: str, changed: bool) -> None:  # noqa: FBT001 - a parameter of the test
    """Monitors keep them and other kinds may not: neither is a change, and an import keeps what is stored."""
    there, document = there_after(Kind.MONITOR, {**LOAD, "tags": ["ManagedBy:Ann"]})
    (made,) = there.objects[Kind.MONITOR].values()
    made["tags"] = [stored if tag == "ManagedBy:Ann" else tag for tag in made["tags"]]
    assert bool(list_changes(planned(there, [document]))) is changed
    assert check([document]) == []
    (imported,) = compose([ImportedObject(Kind.MONITOR, made)])
    assert imported.body["tags"] == [stored]


def test_a_dragged_column_has_a_number_as_its_width() -> None:
    """In lists of events, beside the widths that the specification has."""
    columns = [{"field": "id", "width": 45}, {"field": "title", "width": "auto"}]
    query = {"query_string": "", "data_source": "incidents_stream"}
    request = {"response_format": "event_list", "query": query, "columns": columns}
    body = {**BOARD, "widgets": [{"definition": {"type": "list_stream", "requests": [request]}}]}
    assert check([Document(Kind.DASHBOARD, "d", body)]) == []


def test_an_import_names_what_it_drops_by_its_kind() -> None:
    """`synthetics` is one already."""
    said: list[str] = []
    body = {"type": "api", "name": "t", "config": {}, "locations": [], "overall_state": 1, "serverside": 2}
    compose([ImportedObject(Kind.SYNTHETICS, {"id": "1", **body})], said.append)
    assert said
    assert "fields of synthetics tests not imported" in said[0]


def test_variables_may_have_a_tag_for_each_data_source() -> None:
    """Datadog's specification lacks the field. It is sent and compared like the others."""
    variable = {"name": "ring", "prefix": "ring", "data_source_mappings": {"metrics": "ring", "spans": "@ring"}}
    there, document = there_after(Kind.DASHBOARD, {**BOARD, "template_variables": [variable]})
    assert check([document]) == []
    (made,) = there.objects[Kind.DASHBOARD].values()
    assert made["template_variables"][0]["data_source_mappings"] == variable["data_source_mappings"]
    other = {**variable, "data_source_mappings": {"metrics": "rings"}}
    changed = Document(Kind.DASHBOARD, "x", {**BOARD, "template_variables": [other]})
    assert list_changes(planned(there, [changed])) == ["update dashboard x"]


def test_tabs_keep_their_ids() -> None:
    """Datadog requires them, and so does `check`."""
    tabs = [{"id": "5b153b9e-f858-5650-9ad0-34d241bfd781", "name": "Overview", "widget_ids": [101]}]
    (found,) = read_exported({**BOARD, "widgets": [{"id": 101, **NOTE}], "tabs": tabs})
    (document,) = compose([found])
    assert document.body["tabs"] == [{**tabs[0], "widget_ids": ["@1"]}]
    assert check([document]) == []


def test_the_monitor_of_a_synthetics_test_is_left_to_it() -> None:
    """Datadog creates it with the test: an import leaves it out and says so, `check` refuses it."""
    body = {"name": "[Synthetics] home", "type": "synthetics alert", "query": "no_query"}
    said: list[str] = []
    assert compose(list(read_exported(body)), said.append) == []
    assert said == ["monitor `[Synthetics] home` not imported: its synthetics test creates it"]
    (finding,) = check([Document(Kind.MONITOR, "m", body)])
    assert "a synthetics test creates its monitor" in finding.message


def test_queries_in_other_spellings() -> None:
    """Groups after the threshold, and a space after the colon of a tag."""
    query, _ = read_monitor_query("query alert", "avg(last_15m):avg:db.usage{*} > 0.9 by {host, env}")
    assert canonical(query) == "avg(last_15m):avg:db.usage{*} by {host,env} > 0.9"  # type: ignore[arg-type]
    found, _ = parse_metric_query("sum:aws.cost{service: ec2, a: AND b:c} by {account}")
    assert canonical(found) == "sum:aws.cost{service:ec2,a: AND b:c} by {account}"  # type: ignore[arg-type]


RULE = {"rrule": "FREQ=DAILY", "duration": "1h", "start": "2030-01-01T01:00"}
ONE_BAD_RULE = [{"rrule": "FREQ=DAILY;DTSTART=20300101"}, {"duration": "1x"}, {"start": "tomorrow"}]


@pytest.mark.parametrize(
    ("kind", "body"),
    [
        *((Kind.DOWNTIME, {"scope": "a:b", "schedule": {"recurrences": [{**RULE, **each}]}}) for each in ONE_BAD_RULE),
        (Kind.DOWNTIME, {"scope": "a:b", "schedule": {"recurrences": [RULE], "timezone": "Mars"}}),
        (Kind.DOWNTIME, {"scope": "a:b", "schedule": {"recurrences": [RULE] * 6}}),
        (Kind.DOWNTIME, {"scope": "", "schedule": {"start": None}}),
        (Kind.MONITOR, {**LOAD, "name": ""}),
        (Kind.NOTIFICATION_RULE, {"name": "r", "recipients": ["slack-x"]}),
        (Kind.POWERPACK, {"name": "p", "group_widget": NOTE}),
        (Kind.SLO, ORDERS),
        (Kind.DASHBOARD, {**BOARD, "template_variables": [{"name": "a", "default": "*", "defaults": ["*"]}]}),
    ],
)
def test_what_a_push_would_refuse_is_found_offline(kind: Kind, body: dict[str, Any]) -> None:
    """Each has one fault, for which the API returns an error."""
    identifier = {"monitor_identifier": {"monitor_tags": ["*"]}} if kind is Kind.DOWNTIME else {}
    findings = check([Document(kind, "x", {**identifier, **body})])
    assert len([finding for finding in findings if finding.is_error]) == 1


@pytest.mark.parametrize(
    ("kind", "body", "came"),
    [
        (Kind.MONITOR, {**LOAD, "options": {}}, {"options": {"thresholds": {"critical": 4.0}}}),
        (
            Kind.MONITOR,
            {**LOAD, "options": {"renotify_interval": 60, "renotify_statuses": ["alert", "warn"]}},
            {"options": {"renotify_interval": 60, "renotify_statuses": ["warn", "alert"]}},
        ),
        (
            Kind.DASHBOARD,
            {**BOARD, "pause_auto_refresh": True, "template_variables": [{"name": "a", "default": "*"}]},
            {"template_variables": [{"name": "a", "defaults": ["*"]}]},
        ),
        (
            Kind.NOTIFICATION_RULE,
            {"name": "r", "filter": {"tags": ["a:b"]}, "recipients": ["a", "b"]},
            {"recipients": ["b", "a"]},
        ),
    ],
)
def test_derived_and_reordered_values_never_differ(kind: Kind, body: dict[str, Any], came: dict[str, Any]) -> None:
    """Datadog takes the threshold from the query, and returns some lists in another order."""
    there, document = there_after(kind, body, **came)
    if kind is Kind.DASHBOARD:
        next(iter(there.objects[kind].values())).pop("pause_auto_refresh")
    assert planned(there, [document]).empty
