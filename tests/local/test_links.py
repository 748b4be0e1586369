"""Links in the forms of Datadog's app lead to the console, and a webhook gets links and recipients that it can use."""

import json
from urllib.parse import parse_qsl, urlsplit

import pytest

from sightline_datadog.evaluate.states import GroupState, Notification, Occasion, State
from sightline_local.evaluator.webhook_payload import render_notification
from sightline_local.web.links import find_page
from tests.local import examples
from tests.local.kit import running
from tests.support.socket_server import RawHandler, serve_handler
from tests.support.waiting import wait_until

TRACE = "6b39" * 8
PAGES = {
    "/slo?slo_id=ab12": "/#/slos/ab12",
    "/slo/manage?slo_id=ab12&tab=status": "/#/slos/ab12",
    "/slo/manage?query=team:a": "/#/slos",
    "/slo/ab12/edit": "/#/slos/ab12",
    "/slo?slo_id=//a.test/%0d%0a?x": "/#/slos/%2F%2Fa.test%2F%0D%0A%3Fx",
    "/monitors/7?group=a&from_ts=1000&to_ts=2000": "/#/monitors/7?from=1000&to=2000",
    "/monitors/7/edit": "/#/monitors/7",
    "/monitors/manage?q=a": "/#/monitors",
    "/dashboard/a-b-c/title?from_ts=1&to_ts=2&live=true": "/#/dashboards/a-b-c",
    "/dashboard/a-b-c?tpl_var_env%5B0%5D=prod&tpl_var_team=a": "/#/dashboards/a-b-c?var-env=prod&var-team=a",
    "/dashboard/lists": "/#/dashboards",
    "/apm/trace/1000000000000000?spanID=255": "/#/traces/00038d7ea4c68000?span=00000000000000ff",
    f"/apm/trace/{TRACE}": f"/#/traces/{TRACE}",
    "/apm/traces?query=env%3Aa%20b&start=1&end=2&paused=true": "/#/traces?from=1&to=2&q=env%3Aa+b",
    "/apm/services/web/operations/flask.request/resources?env=prod": "/#/services/web?env=prod",
    "/logs?query=status%3Aerror": "/#/logs?q=status%3Aerror",
    "/event/event?id=3": "/#/events?id=3",
    "/synthetics/tests": "/#/journeys",
    "/ci/deployment-gates/evaluations?query=a": "/#/monitors",
    "/notebook/1": None,
    "//a.test/logs": None,
}


def test_addresses_of_datadog_have_their_pages():
    found = {url: find_page(url.partition("?")[0], dict(parse_qsl(urlsplit(url).query))) for url in PAGES}
    assert found == PAGES


def render(message, rules=(), before=State.OK, after=State.ALERT):
    monitor = {**examples.monitor(), "id": 7, "message": message, "tags": ["team:a"]}
    event = Notification(0, ("env:prod",), before, after, Occasion.TRANSITION, GroupState(after, 0, 0, "", {}))
    return render_notification(monitor, event, rules=rules)


def test_a_webhook_gets_absolute_links():
    data = render("[a](/slo?slo_id=1) [b](https://b.test/x) [c](//c.test) (/tmp)").as_data("http://h:1")
    assert data["body"] == "[a](http://h:1/slo?slo_id=1) [b](https://b.test/x) [c](//c.test) (/tmp)"
    assert data["link"] == "http://h:1/monitors/7"


def test_recipients_depend_on_the_transition_and_on_rules():
    conditional = {
        "conditions": [{"scope": "transition_type:is_alert", "recipients": ["pager"]}],
        "fallback_recipients": ["chat"],
    }
    rules = [
        {"filter": {"tags": ["team:a", "env:prod"]}, "conditional_recipients": conditional},
        {"filter": {"scope": "team:a AND NOT env:prod"}, "recipients": ["other"]},
        {"filter": {"scope": "env:*"}, "recipients": ["all-envs"]},
    ]
    message = "{{#is_alert}}@pager{{/is_alert}}"
    assert render(message).recipients == ["@pager"]
    assert render(message, (), State.ALERT, State.OK).recipients == []
    assert render(message, rules).recipients == ["@pager", "@all-envs"]
    assert render(message, rules, State.ALERT, State.OK).recipients == ["@chat", "@all-envs"]
    owners = {"filter": {"tags": ["team:a"]}, "dynamic_recipients": {"type": "team", "fallback_recipients": ["rest"]}}
    assert render(message, [owners]).recipients == ["@pager", "@rest"]


@pytest.mark.slow
def test_only_addressed_notifications_arrive_and_their_links_open_with_the_cookie(tmp_path):
    received = []

    class Handler(RawHandler):
        def do_POST(self):
            received.append(json.loads(self.read_body()))
            self.wfile.write(b"HTTP/1.1 204 No Content\r\n\r\n")

    options = {"webhook_only_addressed": True, "evaluate_every_s": 0.1, "api_key": "k"}
    with serve_handler(Handler) as url, running(tmp_path, webhook=url, **options) as backend:

        def send(method, path, body=None):
            return backend.send("api", method, path, json.dumps(body) if body else b"", cookie="sightline_key=k")

        rule = {"name": "r", "filter": {"tags": ["team:routed"]}, "recipients": ["slack-a"]}
        assert send("POST", "/api/v2/monitor/notification_rule", {"data": {"attributes": rule}}).status == 200
        backend.store.metrics.add(backend.store.index.intern("hits", "count", ()), backend.backend.now_s() - 20, 99)
        backend.store.flush()
        for name, message in (("nobody", "Only a state."), ("routed", "A page."), ("handle", "A page. @here")):
            send("POST", "/api/v1/monitor", examples.monitor(name=name, message=message, tags=[f"team:{name}"]))
        wait_until(lambda: any(post["title"].endswith("handle") for post in received))
        assert [post["recipients"] for post in received] == [["@slack-a"], ["@here"]]
        path = received[0]["link"].removeprefix(backend.addresses["api"])
        assert send("GET", path).headers["location"] == f"/#/monitors/{received[0]['alert_id']}"
        assert backend.send("api", "GET", path).status == 403
        backend.backend.objects.put("synthetics", "a-b-c", {"monitor_id": 5})
        others = {"/synthetics/details/a-b-c": "/#/monitors/5", "/synthetics/details/x": "/#/not-found"}
        for link, page in (PAGES | others).items():
            assert send("GET", link).headers.get("location") == page, link
