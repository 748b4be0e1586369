"""An import takes each field or names it, and `check` refuses a formula that lost its queries."""

from typing import Any

import pytest

from sightline_datadog.checks import check
from sightline_datadog.documents import Document, Kind
from sightline_datadog.importer.documents import compose
from sightline_datadog.importer.json_exports import read_exported
from tests.datadog.terraform import read_terraform

MONITOR = {"name": "slow", "type": "log alert", "query": 'formula("slow * 2").last("5m") > 1', "message": "look"}
BLOCK = {
    "name": "slow",
    "data_source": "logs",
    "compute": [{"aggregation": "count", "interval": 0}],
    "search": [{"query": ""}],
    "group_by": [],
}
QUERY = {"name": "slow", "data_source": "logs", "compute": {"aggregation": "count"}, "search": {"query": ""}}
RULE = {"rrule": "FREQ=DAILY", "timezone": "UTC"}


def imported(resource_type: str, attributes: dict[str, Any]) -> tuple[Document, list[str]]:
    resource = {"mode": "managed", "type": resource_type, "name": "a", "instances": [{"attributes": attributes}]}
    found, messages = read_terraform({"resources": [resource]})
    return compose(found, messages.append)[0], messages


def test_a_draft_with_a_formula_is_imported_whole() -> None:
    """With its queries and assets."""
    fields = {**MONITOR, "draft_status": "draft", "assets": [{"category": "runbook", "name": "a", "url": "/b"}]}
    document, messages = imported("datadog_monitor", {**fields, "variables": [{"event_query": [BLOCK]}]})
    assert document.body == {**fields, "options": {"variables": [QUERY]}}
    assert (messages, check([document])) == ([], [])


@pytest.mark.parametrize(
    ("attributes", "options"),
    [
        ({"enable_samples": True, "timeout_h": 0}, {"enable_samples": True}),
        ({"new_host_delay": 0, "include_tags": False}, {"new_host_delay": 0, "include_tags": False}),
        (
            {"monitor_thresholds": [{"warning": "0", "ok": "", "critical_query": "q"}]},
            {"thresholds": {"warning": 0, "critical_query": "q"}},
        ),
        (
            {"scheduling_options": [{"evaluation_window": [{"hour_starts": 0, "month_starts": 0}]}]},
            {"scheduling_options": {"evaluation_window": {"hour_starts": 0}}},
        ),
        (
            {"scheduling_options": [{"custom_schedule": [{"recurrence": [RULE]}]}]},
            {"scheduling_options": {"custom_schedule": {"recurrences": [RULE]}}, "require_full_window": False},
        ),
        ({"on_missing_data": "resolve", "no_data_timeframe": 10}, {"on_missing_data": "resolve"}),
        (
            {"variables": [{"aggregate_filtered_query": [{"base_metrics_query": [], "base_event_query": [BLOCK]}]}]},
            {"variables": [{"base_query": QUERY}]},
        ),
    ],
)
def test_options_are_imported_as_the_provider_sends_them(attributes: dict[str, Any], options: dict[str, Any]) -> None:
    """A zero is kept where it has a meaning."""
    document, messages = imported("datadog_monitor", MONITOR | attributes)
    assert (document.body["options"], messages) == (options, [])


@pytest.mark.parametrize(
    ("resource_type", "attributes", "named"),
    [
        ("datadog_monitor", {**MONITOR, "newer": False, "unset": None}, "newer"),
        (
            "datadog_monitor",
            {**MONITOR, "variables": [{"event_query": [{**BLOCK, "newer": 1}]}]},
            "variables.event_query.newer",
        ),
        (
            "datadog_service_level_objective",
            {"thresholds": [{"timeframe": "7d", "target": 99, "newer": 1}]},
            "thresholds.newer",
        ),
        (
            "datadog_synthetics_test",
            {"type": "api", "request_basicauth": [{"password": "s"}]},
            "request_basicauth.password",
        ),
        ("datadog_dashboard_json", {"dashboard": "{}", "dashboard_lists": [1]}, "dashboard_lists"),
    ],
)
def test_other_attributes_are_named(resource_type: str, attributes: dict[str, Any], named: str) -> None:
    """At any depth, and without their values."""
    assert imported(resource_type, attributes)[1] == [f"{resource_type}.a: attributes not imported: {named}"]


def test_other_parts_of_an_export_are_named() -> None:
    """Entries of a list, and lists of other objects."""
    messages: list[str] = []
    assert len(list(read_exported({"monitors": [MONITOR, {"id": 2}], "notebooks": [{"id": 3}]}, messages.append))) == 1
    assert messages == ["not imported, because they are not supported objects: .monitors[1], .notebooks"]


@pytest.mark.parametrize(
    ("options", "name"),
    [
        ({}, "slow"),
        ({"variables": [{**QUERY, "name": "fast"}]}, "slow"),
        ({"variables": [QUERY], "thresholds": {"critical_query": 'formula("abs(usual)").last("1d")'}}, "usual"),
    ],
)
def test_a_formula_with_an_undefined_name_is_refused(options: dict[str, Any], name: str) -> None:
    """In the query, and in a threshold."""
    (finding,) = check([Document(Kind.MONITOR, "a", {**MONITOR, "options": options})])
    assert finding.is_error
    assert finding.message == f"monitor a: unknown query `{name}` in the formula"
