"""`alerting.combine` against the local backend: turned on and off, refused, muted, imported and investigated."""

import re
import shlex
from pathlib import Path

import pytest

from tests.project.files import SLO, TWO_ENVIRONMENTS, read_objects, write, write_project
from tests.project.test_changes import add_downtime, find_page, push_slo
from tests.slo.backend import Said

pytestmark = [pytest.mark.usefixtures("api"), pytest.mark.slow]
COMBINED = SLO.replace('["@ops"]', '["@ops"], combine: true')
GUARD = "    guard: {min_failures: 5, min_events: 50}\n"
GUARDS = pytest.mark.parametrize("guard", ["", GUARD], ids=["plain", "guarded"])
WINDOWS = ["(page, 1h/5m)", "(page, 6h/30m)"]


def list_pages(backend):
    """Return how the names of the monitors end that page somebody."""
    pages = [body for body in backend.monitors() if "severity:page" in body["tags"] and "@ops" in body["message"]]
    return sorted(body["name"].partition(" budget ")[2] for body in pages)


def refuse(api, method, path="/api/v1/monitor"):
    def answer(_number, asked, asked_path):
        return (
            Said(400, {"errors": ["not supported"]}, {}) if asked == method and re.fullmatch(path, asked_path) else None
        )

    api.before = answer


@pytest.mark.costly
@GUARDS
def test_on_and_off_keeps_ids_and_gates_and_pages_after_every_write(cli, api, backend, guard):
    parts = "slos: slos\ngates: {env: prod}\n"
    push_slo(cli, SLO + guard, parts)
    before = read_objects(backend)
    seen = []
    api.after = lambda _number: seen.append(list_pages(backend))
    turned_on = push_slo(cli, COMBINED + guard, parts)
    assert list_pages(backend) == ["(page)"]
    assert before.keys() < read_objects(backend).keys()
    assert {outcome["kind"] for outcome in turned_on.data["outcomes"]} == {"monitor"}
    assert "DDP009" not in turned_on.codes
    assert cli("plan --json").data["empty"]
    push_slo(cli, SLO + guard, parts)
    assert list_pages(backend) == WINDOWS
    assert read_objects(backend).keys() == before.keys()
    assert all("(page)" in pages or pages == WINDOWS for pages in seen)


@GUARDS
def test_a_refused_composite_names_the_field_and_leaves_the_handles(cli, api, backend, guard):
    push_slo(cli, SLO + guard)
    refuse(api, "POST")
    errors = [outcome.get("error", "") for outcome in push_slo(cli, COMBINED + guard, code=1).data["outcomes"]]
    assert any("`alerting.combine`" in error and "not supported" in error for error in errors)
    assert list_pages(backend) == WINDOWS
    push_slo(cli, SLO + guard)
    assert list_pages(backend) == WINDOWS


def test_a_refusal_in_the_validation_names_the_field(cli, api, backend):
    push_slo(cli)
    refuse(api, "POST", "/api/v1/monitor/validate")
    write("slos/billing.yaml", COMBINED)
    assert "remove `alerting.combine`" in " ".join(cli("push", 1).text.split())
    assert list_pages(backend) == WINDOWS


def test_a_saved_plan_waits_for_the_composite_too(cli, api, backend):
    push_slo(cli)
    write("slos/billing.yaml", COMBINED)
    cli("slo plan slos --project billing --out saved.json", 1)
    refuse(api, "POST")
    cli("datadog apply saved.json", 1)
    assert list_pages(backend) == WINDOWS
    refuse(api, "none")
    cli("datadog apply saved.json")
    assert list_pages(backend) == ["(page)"]


def test_the_composite_stays_if_a_handle_cannot_return(cli, api, backend):
    push_slo(cli, COMBINED)
    refuse(api, "PUT", r"/api/v1/monitor/\d+")
    push_slo(cli, code=1)
    assert list_pages(backend) == ["(page)"]


@pytest.mark.parametrize(
    ("old", "new", "targets"),
    [(SLO, COMBINED, "--target monitor.*-page-fast"), (COMBINED, SLO, "--target monitor.*-page --target slo.*")],
    ids=["on", "off"],
)
def test_a_target_cannot_separate_the_page_from_its_windows(cli, backend, *, old, new, targets):
    push_slo(cli, old)
    before = list_pages(backend)
    assert "DDP013" in push_slo(cli, new, options=targets, code=1).codes
    assert list_pages(backend) == before
    push_slo(cli, new, options="--target monitor.billing-availability-page*")
    assert list_pages(backend) != before


def test_turning_it_off_for_many_slos_is_no_mass_deletion(cli):
    names = range(7)
    for text in (COMBINED, SLO):
        for name in names:
            spec = text.replace("availability", f"n{name}").replace("{notify", "{ticket_alert: {disable: true}, notify")
            write(f"slos/{name}.yaml", spec)
        write_project("slos: slos\n")
        counts = cli("push --json").data["counts"]
    assert counts["delete"] == len(names)


@GUARDS
def test_plan_warns_of_downtimes_that_mute_only_parts(cli, backend, guard):
    push_slo(cli, SLO + guard)
    add_downtime(backend, monitor_tags=["slo:billing-availability", "severity:page"])
    add_downtime(backend, monitor_tags=["severity:ticket"])
    early = add_downtime(backend, monitor_id=find_page(backend)["id"])
    write("slos/billing.yaml", COMBINED + guard)
    assert re.findall(r"warning\[\w+\]: \S+ \S+", cli("plan", 1).text) == [f"warning[DDP014]: downtime {early['id']}"]
    cli("push")
    add_downtime(backend, monitor_tags=["part:burn" if guard else "part:window"])
    assert cli("plan --json").codes == ["DDP014", "DDP014"]


@pytest.mark.parametrize(
    ("selector", "codes"),
    [
        ({"tags": ["severity:page"]}, ["DDP014"]),
        ({"scope": "severity:page AND NOT part:*"}, []),
        ({"scope": "service:billing AND (severity:low OR severity:page)"}, ["DDP014"]),
    ],
)
def test_plan_warns_of_a_notification_rule_that_makes_parts_notify(cli, backend, selector, codes):
    push_slo(cli, COMBINED)
    attributes = {"name": "Pages", "filter": selector, "recipients": ["pagerduty-ops"]}
    body = {"data": {"type": "monitor-notification-rule", "attributes": attributes}}
    backend.call("POST", "/api/v2/monitor/notification_rule", body)
    assert cli("plan --json").codes == codes


@GUARDS
def test_doctor_counts_one_page(cli, guard):
    push_slo(cli, COMBINED + guard)
    assert "2 of 2 alerts: pushed and not muted" in cli("doctor", None).text


@pytest.mark.parametrize(
    "more",
    [
        "",
        GUARD + "    expect_traffic: {within: 5m}\n",
        "    monitors: {page: {name: Up, priority: 2, options: {renotify_interval: 0}}, page-fast: {warning: 10}}\n",
        "    monitors: {page: {message: Call us, options: {renotify_interval: 30}}, page-fast: {name: Fast}}\n",
    ],
)
def test_an_import_pushes_the_same_again(cli, more):
    push_slo(cli, COMBINED.replace("combine:", "impact: 'Ask @ann: {{bills}} fail.', combine:") + more)
    Path("slos/billing.yaml").unlink()
    cli("slo import datadog -o slos")
    assert "combine: true" in Path("slos/billing.yaml").read_text()
    cli("plan")


@pytest.mark.parametrize(
    "alerting",
    [
        "budget_alert: {used: 90, severity: page}",
        "impact: Bills fail., page_alert: {disable: true}, ticket_alert: {disable: true}",
    ],
)
def test_an_import_keeps_the_impact_of_pages_on_budget_and_traffic(cli, alerting):
    """A generated impact is imported as a written one, which must not reach the page for missing traffic."""
    push_slo(cli, SLO.replace('["@ops"]', f'["@ops"], {alerting}') + "    expect_traffic: {within: 5m}\n")
    Path("slos/billing.yaml").unlink()
    cli("slo import datadog -o slos")
    cli("plan")


@pytest.mark.parametrize(("more", "reason"), [("", None), (" NOT part:window", "no monitor was found")])
def test_a_gate_of_the_local_backend_understands_the_search_of_an_inline_gate(cli, backend, more, reason):
    def post(path, kind, **attributes):
        return backend.call("POST", f"/api/v2/{path}", {"data": {"type": kind, "attributes": attributes}})["data"]["id"]

    push_slo(cli, COMBINED)
    place = {"service": "billing", "env": f"inline{len(more)}"}
    gate = post("deployment_gates", "deployment_gate", **place)
    options = {"query": f'severity:page NOT tag:"alerting.combine:true"{more}', "fail_on_no_groups_found": True}
    post(f"deployment_gates/{gate}/rules", "deployment_rule", name="pages", type="monitor", options=options)
    started = post("deployments/gates/evaluation", "deployment_gates_evaluation_request", **place)
    (rule,) = backend.call("GET", f"/api/v2/deployments/gates/evaluation/{started}")["data"]["attributes"]["rules"]
    assert rule.get("reason") == reason


def test_the_command_of_a_page_finds_its_own_environment_from_any_folder(cli, backend, tmp_path, monkeypatch):
    write("slos/billing.yaml", COMBINED)
    write_project(TWO_ENVIRONMENTS + "slos: slos\n")
    for env in ("staging", "prod"):
        cli(f"push --env {env}")
    monkeypatch.chdir(tmp_path)
    for env in ("staging", "prod"):
        (page,) = [body for body in backend.monitors() if f"in {env}:" in body["name"] and body["type"] == "composite"]
        (slo,) = [body for body in backend.slos() if body["name"].endswith(f"({env})")]
        assert f"(/slo?slo_id={slo['id']})" in page["message"]
        (line,) = re.findall(r"^sightline (.*)$", page["message"], re.MULTILINE)
        assert shlex.split(line) == line.split()
        for source in ("", "--source local"):
            assert cli(f"{line} {source} --json", 3).data["env"] == env
