"""What objects refer to or leave out: the parts of a composite, a dashboard's address, a time zone."""

import json


def test_a_composite_of_unknown_monitors_is_refused(backend):
    body = json.dumps({"name": "both", "type": "composite", "query": "7 && 8"})
    for path in ("/api/v1/monitor", "/api/v1/monitor/validate"):
        response = backend.send("api", "POST", path, body)
        assert (response.status, response.json()) == (400, {"errors": ["Some monitor IDs are invalid"]})


def test_the_url_of_a_dashboard_leads_to_its_page(backend):
    board = backend.api("POST", "/api/v1/dashboard", {"title": "Shop", "layout_type": "ordered", "widgets": []})
    assert backend.send("api", "GET", board["url"]).headers["location"] == f"/#/dashboards/{board['id']}"


def test_a_recurring_downtime_is_in_utc_by_default(backend):
    schedule = {"recurrences": [{"rrule": "FREQ=DAILY", "duration": "1h", "start": "2030-01-01T02:00"}]}
    attributes = {"scope": "env:prod", "monitor_identifier": {"monitor_tags": ["*"]}, "schedule": schedule}
    created = backend.api("POST", "/api/v2/downtime", {"data": {"type": "downtime", "attributes": attributes}})
    assert created["data"]["attributes"]["schedule"]["timezone"] == "UTC"
