"""Which monitors of a project a test can ask for, and what each needs."""

import json

import pytest

from sightline_core.diagnostics import Span
from sightline_core.errors import SightlineError
from sightline_datadog.documents import Document, Kind
from sightline_datadog.external_documents import ExternalDocument, not_checked
from sightline_testing.server import project
from sightline_testing.server.monitors import find_monitor, list_monitors, select_monitors
from sightline_testing.server.project import Declared, Skipped


def monitor(key="m", scope="*", **body):
    query = f"avg(last_5m):avg:jobs.age{{{scope}}} > 9"
    return Document(Kind.MONITOR, key, {"type": "query alert", "query": query} | body)


def composite(*keys):
    return monitor(type="composite", query=" && ".join(f"${{monitor:{key}}}" for key in keys))


def external(key="m", lacks=""):
    return ExternalDocument(Kind.MONITOR, key, monitor().body, resource=f"datadog_monitor.{key}", lacks=lacks)


def check(over):
    return monitor(type="service check", query=f'"db.up".over("{over}").by("*").last(2).count_by_status()')


def list_one(*documents, env="prod"):
    return list_monitors(Declared({"shop": documents}, ()), env)[0]


@pytest.mark.parametrize(
    ("scope", "env", "is_left_out"),
    [
        ("*", "prod", False),
        ("env:prod,host:a", "prod", False),
        ("env:prod", "Prod", False),
        ("env:prod,host:a", "prod-eu", True),
        ("env:prod*", "prod-eu", False),
        ("env:prod", "", True),
        ("env:none", "", False),
        ("environment:dev", "prod", False),
        ("!env:dev", "prod", False),
        ("!env:prod", "prod", True),
        ("NOT host:a", "prod", False),
        ("NOT (env:prod AND NOT host:a)", "prod", False),
        ("NOT (env:prod AND host:a)", "prod", False),
        ("NOT (env:prod OR host:a)", "prod", True),
        ("env IN (dev,prod)", "prod", False),
        ("env IN (dev,test)", "prod", True),
        ("env:dev OR host:a", "prod", False),
        ("env:dev OR env:test", "prod", True),
    ],
)
def test_a_monitor_of_another_env_is_left_out(scope, env, is_left_out):
    assert list_one(monitor(scope=scope), env=env).is_left_out == is_left_out


SCHEDULED = {"scheduling_options": {"custom_schedule": {"recurrences": []}}}
DEV, OTHER = monitor("dev", "env:dev"), "it is for env:dev, but the tests have env:prod"
OBSTACLES = {
    "none": ([monitor()], "", False),
    "a draft": ([monitor(draft_status="draft")], "it is a draft", True),
    "a published one": ([monitor(draft_status="published")], "", False),
    "a part is a draft": ([composite("a"), monitor("a", draft_status="draft")], "", False),
    "another env": ([DEV], OTHER, True),
    "a check of another env": ([check("env:dev")], OTHER, True),
    "all but this env": ([monitor(scope="!env:prod")], "it is for another env", True),
    "all parts are of another env": ([composite("dev"), DEV], OTHER, True),
    "one part is": ([composite("dev", "a"), DEV, monitor("a")], "", False),
    "a part is not declared": ([composite("gone", "a"), monitor("a")], "", False),
    "a query that does not parse": ([monitor(scope="env:dev{")], "", False),
    "a schedule": ([monitor(options=SCHEDULED)], "monitor m has a custom schedule", False),
    "a cumulative window": ([monitor(options={"scheduling_options": {"evaluation_window": {}}})], "", False),
    "a schedule in another env": ([monitor(scope="env:dev", options=SCHEDULED)], OTHER, True),
    "a part with a schedule": ([composite("a"), monitor("a", options=SCHEDULED)], "monitor a has a custom", False),
    "of Terraform": ([external()], "", False),
    "with unknown values": ([external(lacks="query")], "datadog_monitor.m has unknown or sensitive values", False),
}


@pytest.mark.parametrize(("documents", "start", "is_left_out"), OBSTACLES.values(), ids=list(OBSTACLES))
def test_why_a_monitor_cannot_be_evaluated(documents, start, is_left_out):
    found = list_one(*documents)
    assert (found.obstacle[: len(start) or None], found.is_left_out) == (start, is_left_out)


def test_a_monitor_brings_what_its_query_needs_with_ids_of_its_scope():
    query = 'error_budget("${slo:up}").over("30d") > 75'
    budget = monitor(
        type="slo alert", query=query, message="See ${monitor:linked}.", tags=None, options={"timeout_h": 2}
    )
    slo = Document(Kind.SLO, "up", {"type": "monitor", "monitor_ids": ["${monitor:a}", "${monitor:a}"]})
    documents = [budget, slo, monitor("a", tags=["team:a"]), monitor("linked"), Document(Kind.DASHBOARD, "d", {})]
    monitors = list_monitors(Declared({"shop": documents, "mail": documents}, ()), "prod")
    assert [found.names[1] for found in monitors] == [
        f"{scope}:{key}" for scope in ("shop", "mail") for key in ("m", "a", "linked")
    ]
    assert len({body["id"] for found in monitors for _, body in found.objects}) == 8
    assert [(kind, body["key"]) for kind, body in monitors[3].objects] == [
        ("monitor", "m"),
        ("slo", "up"),
        ("monitor", "a"),
    ]
    own, of_slo, part = (body for _, body in monitors[3].objects)
    assert (own["id"], own["query"]) == (monitors[3].id, query.replace("${slo:up}", of_slo["id"]))
    assert (own["tags"], part["tags"], own["options"]["timeout_h"]) == ([], ["team:a"], 2)
    assert part["options"]["notify_no_data"] is False


def test_what_may_be_a_monitor_and_was_not_read_is_an_obstacle():
    messages = [
        "datadog_monitor.a: not checked: no body",
        "datadog_dashboard.b: not checked: no body",
        "it is incomplete",
    ]
    skipped = [Skipped(not_checked(message, Span("plan.json", 1, 1, 1, 2))) for message in messages]
    monitors = select_monitors(list_monitors(Declared({}, skipped), "prod"), ["*"], [])
    assert {found.names[0]: found.obstacle for found in monitors} == {
        "datadog_monitor.a": messages[0],
        "plan.json": messages[2],
    }


SHOP = [monitor("errors"), monitor("errors-eu"), monitor("slow"), monitor("lag", "env:dev"), DEV]
MONITORS = list_monitors(
    Declared({"shop": SHOP, "mail": [monitor("slow"), monitor("lag"), external("disk"), DEV]}, ()), "prod"
)


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("errors", "shop:errors"),
        ("mail:slow", "mail:slow"),
        ("datadog_monitor.disk", "mail:disk"),
        ("lag", "mail:lag"),
        ("dev", "shop:dev"),
    ],
)
def test_a_name_finds_one_monitor(name, expected):
    assert find_monitor(MONITORS, name).names[1] == expected


@pytest.mark.parametrize(
    ("monitors", "name", "message", "fix"),
    [
        (MONITORS, "slow", "several monitors", "use `shop:slow` or `mail:slow`"),
        (MONITORS, "error", "unknown monitor", "did you mean `errors`?"),
        (MONITORS[:1], "zzz", "unknown monitor", "the project has errors"),
        ([], "zzz", "unknown monitor", "the project has no monitors"),
    ],
)
def test_or_says_what_there_is(monitors, name, message, fix):
    with pytest.raises(SightlineError, match=message) as raised:
        find_monitor(monitors, name)
    assert raised.value.help == fix


@pytest.mark.parametrize(
    ("select", "ignore", "expected"),
    [
        ("*", "", "shop:errors shop:errors-eu shop:slow mail:slow mail:lag mail:disk"),
        ("errors", "", "shop:errors"),
        ("errors* disk", "", "shop:errors shop:errors-eu mail:disk"),
        ("*", "s*", "shop:errors shop:errors-eu mail:lag mail:disk"),
        ("mail*", "", "mail:slow mail:lag mail:disk"),
        ("shop:*", "errors slow", "shop:errors-eu"),
        ("mail:*", "datadog_monitor.* dev", "mail:slow mail:lag"),
    ],
)
def test_a_selection(select, ignore, expected):
    assert [found.names[1] for found in select_monitors(MONITORS, select.split(), ignore.split())] == expected.split()


@pytest.mark.parametrize(
    ("monitors", "select", "ignore", "message"),
    [
        (MONITORS, "errors Slow", "", "unknown monitor `Slow`"),
        (MONITORS, "*", "gone*", "unknown monitor `gone"),
        (MONITORS, "errors", "err*", "no monitor is selected"),
        (MONITORS, "dev", "", "no monitor is selected"),
        ([], "*", "", "no monitor is selected"),
    ],
)
def test_a_selection_of_nothing_is_an_error(monitors, select, ignore, message):
    with pytest.raises(SightlineError, match=message):
        select_monitors(monitors, select.split(), ignore.split())


@pytest.mark.parametrize(
    ("scope", "env"),
    [
        ("env IN (production,prod-eu)", "production"),
        ("env IN (staging,prod)", "prod"),
        ("env:live AND NOT host:a", "live"),
        ("env:live*", "live"),
        ("env:live* OR env:test", "test"),
        ("!env:dev", ""),
        ("env:*,environment:dev", ""),
    ],
)
def test_without_a_variable_the_env_is_that_of_the_queries(tmp_path, scope, env):
    (tmp_path / "sightline.yaml").write_text("version: sightline/project/v1\nname: shop\nmonitors: jobs.yaml\n")
    (tmp_path / "jobs.yaml").write_text(
        json.dumps({"kind": "monitor", "key": "a", "name": "A", **monitor(scope=scope).body})
    )
    assert project.TestedProject(project.load_project(tmp_path, "sightline.yaml"), None).env == env
