"""The risk by which a report sorts a change."""

from sightline_core.plan.diff import FieldChange
from sightline_datadog.sync.printer import as_data
from sightline_datadog.sync.risk import Risk, risk
from tests.datadog.sync.builders import change, plan_of
from tests.support.tables import table

HANDLE, QUERY = {"message": "Down. @ops"}, FieldChange("query", "a", "b")


def reworded(before, after, note=""):
    return "update monitor a", {"message": after}, [FieldChange("message", before, after, note)]


@table(
    ("text", "body", "fields", "expected"),
    {
        "unchanged": ("keep monitor a", HANDLE, [], "none"),
        "deleted": ("delete monitor a", HANDLE, [], "delete"),
        "a new handle": ("create monitor a", HANDLE, [], "paging"),
        "a test with a handle": ("update synthetics a", HANDLE, [QUERY], "paging"),
        "a page": ("update monitor a", {"tags": ["severity:page"]}, [QUERY], "paging"),
        "a ticket without a handle": ("update monitor a", {"tags": ["severity:ticket"]}, [QUERY], "change"),
        "an address is no handle": ("create monitor a", {"message": "Ask ann@example.com"}, [], "new"),
        "a quiet test": ("create synthetics a", {}, [], "new"),
        "a downtime": ("create downtime a", {}, [], "paging"),
        "a rule": ("update notification_rule a", {}, [QUERY], "paging"),
        "a dashboard": ("update dashboard a", HANDLE, [QUERY], "change"),
        "an SLO": ("update slo a", {"tags": ["severity:page"]}, [QUERY], "budget"),
        "a correction": ("update slo_correction a", {}, [QUERY], "budget"),
        "a new SLO": ("create slo a", {}, [], "new"),
        "new words": (*reworded("Down {{host.name}} @ops", "Broken {{host.name}} @ops"), "change"),
        "another handle": (*reworded("@ops", "@dev"), "paging"),
        "a handle goes": (*reworded("@ops", "Down"), "paging"),
        "a variable comes, without handles": (*reworded("Down", "Down {{value}}"), "change"),
        "a handle leaves its condition": (
            *reworded("{{#is_alert}}@ops {{/is_alert}}", "{{#is_alert}}{{/is_alert}}@ops"),
            "paging",
        ),
        "a summarised message": (*reworded("@ops", "@ops", "long"), "paging"),
        "new words and a query": (
            "update monitor a",
            HANDLE,
            [FieldChange("message", "@ops", "Down. @ops"), QUERY],
            "paging",
        ),
        "the paging tag goes": ("update monitor a", {}, [FieldChange("tags", "severity:page", None)], "paging"),
        "it goes with others": ("update monitor a", {}, [FieldChange("tags", ["a", "severity:page"], [])], "paging"),
        "another tag goes": ("update monitor a", {}, [FieldChange("tags", "severity:pager", None)], "change"),
        "both in other fields": (
            "update monitor a",
            {},
            [FieldChange("query", "@id", ""), FieldChange("name", "severity:page", "")],
            "change",
        ),
    },
)
def test_the_risk_of_a_change(text, body, fields, expected):
    assert risk(change(text, "1", body, fields=tuple(fields))) == expected


def test_the_highest_risk_comes_first():
    assert list(Risk) == ["delete", "paging", "budget", "change", "new", "none"]


def test_json_counts_risks_and_names_unknown_fields_once():
    made = plan_of(
        change("update slo a", "1", unknown=("x",), project="more"),
        change("keep slo b", "2", unknown=("x", "y")),
        change("create monitor c"),
        change("unmanaged monitor d", "3"),
    )
    data = as_data(made)
    assert [(entry["key"], entry.get("project")) for entry in data["changes"]] == [("a", "more"), ("c", None)]
    assert (data["risks"], data["unknown"]) == ({"budget": 1, "new": 1}, {"slo": ["x", "y"]})
    assert (data["counts"], data["left"][0]["key"]) == ({"create": 1, "update": 1, "delete": 0, "keep": 1}, "d")
