"""`sightline plan` and `push`, and the pushes of the areas inside a project."""

import json
import re
import shutil
from pathlib import Path

import pytest

from tests.project.files import (
    PARTS,
    PROBE,
    SLO,
    TWO_ENVIRONMENTS,
    read_objects,
    write,
    write_board,
    write_monitor,
    write_parts,
    write_project,
)
from tests.slo.backend import Said
from tests.support.check_pages import EXAMPLES

pytestmark = pytest.mark.usefixtures("api")
OLD_PUSHES = ("slo push slos", "datadog push monitors", "dashboards push --dir boards")
THREE_NAMES = (
    "slos: {path: slos, project: a}\nmonitors: {path: monitors, project: b}\ndashboards: {path: boards, project: c}\n"
)


def list_changes(result):
    return [(change["action"], change["key"]) for change in result.data["changes"]]


def test_objects_of_three_names_move_without_a_change(cli, backend):
    write_parts()
    for command, name in zip(OLD_PUSHES, "abc", strict=True):
        cli(f"{command} --project {name}")
    before = read_objects(backend)
    write_project()
    assert cli("plan --json", 1).codes.count("PRJ006") == 3
    write_project(THREE_NAMES)
    assert cli("push --json").data["counts"] == {"create": 0, "update": 0, "delete": 0, "keep": 6}
    assert read_objects(backend) == before
    assert "--project" in cli("plan --out plan.json", 2).text


@pytest.mark.slow
def test_pushing_staging_leaves_prod_untouched(cli, backend):
    write_parts()
    write_project(TWO_ENVIRONMENTS + PARTS)
    assert "--env staging or --env prod" in cli("push", 2).text
    cli("push --env prod")
    prod = read_objects(backend)
    cli("push --env staging")
    cli("slo plan slos --project billing-staging")
    Path("monitors/monitor.queue.json").unlink()
    assert list_changes(cli("push --env staging --json")) == [("delete", "queue")]
    after = read_objects(backend)
    assert {key: after.pop(key) for key in prod} == prod
    assert "env:staging" in str(after)
    assert "env:prod" not in str(after)


@pytest.mark.slow
def test_the_push_of_an_area_deletes_only_what_no_part_declares(cli, backend, monkeypatch):
    write_parts()
    write_monitor("old")
    write("monitors/dashboard.raw.json", json.dumps({"title": "Raw", "layout_type": "ordered", "widgets": []}))
    write_project()
    cli("push")
    before = read_objects(backend)
    for command in OLD_PUSHES:
        assert "destroy" not in cli(f"{command} --project billing").text
    Path("monitors/monitor.old.json").write_text("{")
    assert "nothing is deleted" in cli("slo push slos --project billing").text
    cli("push", 1)
    assert read_objects(backend) == before
    Path("monitors/monitor.old.json").unlink()
    monkeypatch.chdir("..")
    assert list_changes(cli("slo push repo/slos --project billing --json")) == [("delete", "old")]


def test_the_object_of_a_broken_part_is_not_taken_over_by_its_title(cli, backend):
    write_monitor("theirs", folder="a", name="Queue")
    write_monitor("other", folder="b")
    write_project("monitors: [a, b]")
    cli("push")
    before = read_objects(backend)
    write("a/monitor.theirs.json", "{")
    write_monitor("mine", "avg:mine{*}", folder="b", name="Queue")
    assert "was theirs" in cli("datadog push b --project billing", 1).text
    assert read_objects(backend) == before


def test_dashboards_of_another_repository_stay(cli):
    write_board("theirs", "../other")
    cli("dashboards push --dir ../other --project billing")
    write_board()
    write_project("dashboards: boards")
    assert list_changes(cli("push --json")) == [("create", "overview")]
    write_board("theirs")
    assert cli("push --json", 1).codes == ["DASH005"]


@pytest.mark.slow
def test_an_empty_part_does_not_empty_its_name(cli):
    write_parts()
    write_project(THREE_NAMES)
    cli("push")
    Path("monitors/monitor.queue.json").unlink()
    assert "--allow-empty" in cli("push", 3).text
    assert list_changes(cli("push --allow-empty --json")) == [("delete", "queue")]


def test_nothing_is_deleted_after_a_failure_under_another_name(cli, api, backend):
    for key, folder in (("kept", "a"), ("moved", "a"), ("other", "b")):
        write_monitor(key, folder=folder)
    write_project("monitors: [{path: a, project: a}, {path: b, project: b}]")
    cli("push")
    Path("a/monitor.moved.json").rename("b/monitor.moved.json")
    api.before = lambda _, *request: (
        Said(400, {"errors": ["no"]}, {}) if request == ("POST", "/api/v1/monitor") else None
    )
    cli("push", 1)
    assert len(backend.monitors()) == 3


@pytest.mark.slow
def test_gates_and_journeys_are_what_their_commands_write(cli):
    write("slos/billing.yaml", SLO)
    write("journeys/probes.yaml", PROBE)
    for command in ("slo compile slos", "slo gates slos --env prod", "journeys monitors --dir journeys --env prod"):
        cli(f"{command} --out build")
    created = cli("datadog push build --project gated --json").data["counts"]["create"]
    write_project("environments: {prod: {project: gated}}\nslos: slos\ngates: {}\njourneys: journeys")
    assert cli("plan --json").data["counts"]["keep"] == created
    cli("datadog snapshot --project gated --out snapshot.json")
    cli("plan --snapshot snapshot.json")


def test_two_names_that_need_one_metric_both_keep_their_tags(cli, backend):
    path, attributes = "/api/v2/metrics/app.latency/tags", {"metric_type": "distribution", "tags": ["host"]}
    backend.call("POST", path, {"data": {"type": "manage_tags", "id": "app.latency", "attributes": attributes}})
    for name in "ab":
        query = f"app.latency{{{name}:x}}.as_count()"
        sli = {"events": {"datadog": {"good_query": f"count(v: v<1):{query}", "total_query": f"count:{query}"}}}
        write(f"{name}.yaml", re.sub("sli: .*", f"sli: {json.dumps(sli)}", SLO))
    write_project("slos: [{path: a.yaml, project: a}, {path: b.yaml, project: b}]")
    cli("push")
    assert sorted(backend.call("GET", path)["data"]["attributes"]["tags"]) == ["a", "b", "host"]


@pytest.mark.slow
def test_a_reference_to_a_moved_name_suggests_the_new_one_instead_of_a_similar_one(cli):
    write("slos/billing.yaml", SLO.replace("availability", "uptime"))
    write("slos/admin.yaml", SLO.replace("availability", "availability2"))
    write_project()
    write_monitor()
    write_board()
    cli("push")
    write_monitor(message="@ops /slo?slo_id=${slo:billing-availability}")
    write_project(PARTS + "moved: [{from: slo.billing-availability, to: slo.billing-uptime}]")
    for command in ("check", "datadog plan monitors --project billing"):
        assert "`moved` has renamed it: write `billing-uptime`" in cli(command, 1).text


@pytest.mark.slow
def test_a_monitor_that_datadog_refuses_stops_the_push(cli, backend, monkeypatch):
    write_parts()
    write_project()
    shutil.copytree(EXAMPLES / "DDP010/monitors", "monitors", dirs_exist_ok=True)
    cli("check")
    assert "DDP010" in cli("push --json", 1).codes
    assert read_objects(backend) == {}
    for name in ("DD_API_KEY", "DD_APP_KEY"):
        monkeypatch.setenv(name, "key")
    assert "DDP010" in cli("datadog plan monitors --project billing --allow-changes --json", 1).codes


@pytest.mark.slow
def test_only_changed_monitors_are_validated_and_no_verdict_is_a_warning(cli, api, backend):
    write_monitor()
    write_monitor("same")
    write_project("monitors: monitors")
    cli("push")
    write_monitor(message="@others")
    api.log.clear()
    api.before = lambda _, method, __: Said(403, {"errors": ["Forbidden"]}, {}) if method == "POST" else None
    assert "1 monitor not validated" in cli("plan --allow-changes").text
    (changed,) = (monitor["id"] for monitor in backend.monitors() if monitor["name"] == "queue")
    assert [path for method, path in api.log if method != "GET"] == [f"/api/v1/monitor/{changed}/validate"]
