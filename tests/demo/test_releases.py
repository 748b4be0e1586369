"""A release with real processes in place of the catalog and of `sightline canary`, which the tests control."""

import json
import secrets
from dataclasses import dataclass, replace
from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_demo import ports, stack
from sightline_demo.context import RunContext
from sightline_demo.environment import build_environment
from sightline_demo.options import Options
from sightline_demo.playground import releases as module
from sightline_demo.playground.releases import Release, Releases, read_result
from sightline_demo.supervisor import Completed, Supervisor, find_run_processes
from tests.demo.test_playground import DEMO, playground
from tests.support.mock_server import MockServer, json_response
from tests.support.tables import table
from tests.support.waiting import wait_until

SLOW = ("PUT", "/admin/faults/slow_query", {"delay_ms": 400})
ROUTED = ("PUT", "/admin/faults/catalog_canary", {"ratio": 0.2})
UNROUTED = ("DELETE", "/admin/faults/catalog_canary", None)


def list_specs(folder, chosen, run_id, *, playground):
    options = Options(
        "otel",
        fault=False,
        at_least_s=0,
        stay=False,
        free_ports=True,
        seed=1,
        rate=1,
        folder=folder,
        playground=playground,
    )
    env = build_environment({"PATH": "/usr/bin:/bin"}, run_id)
    context = RunContext(options, None, Supervisor(run_id, None), None, chosen, env, "token", "key", None, None)
    return {spec.name: spec for spec in stack.specs(context)}


@dataclass
class Rollout:
    releases: Releases
    server: MockServer
    script: Path
    run_id: str

    def answer(self, script):
        """Let `sightline canary` do this from now on."""
        draft = self.script.with_suffix(".draft")
        draft.write_text(script)
        draft.replace(self.script)

    def judge(self, verdict, code):
        self.answer(f"""echo '{{"data": {{"verdict": "{verdict}", "call": "'"$DD_HOST $*"'"}}}}'; exit {code}""")

    def start(self, kind):
        self.releases.switch(kind, on=True)
        wait_until(lambda: self.releases.latest.result)

    def wait_for_end(self):
        wait_until(lambda: not self.releases.latest.is_running)
        assert find_run_processes(self.run_id) == []
        return self.releases.latest

    def list_switches(self):
        requests = [request for request in self.server.requests if request.method != "GET"]
        return [(request.method, request.path, request.get_json(silent=True)) for request in requests]


@pytest.fixture
def rollout(tmp_path, monkeypatch):
    script = tmp_path / "canary.sh"
    monkeypatch.setattr(module, "module", lambda _: ["sleep", "600"])
    monkeypatch.setattr(module, "command", lambda *arguments: ["sh", str(script), *arguments])
    monkeypatch.setattr(module, "EVERY_S", 0.01)
    monkeypatch.setattr(module, "DRAIN_S", 0)
    run_id = secrets.token_hex(8)
    with MockServer(lambda _: json_response({})) as server:
        chosen = ports.Ports(dict.fromkeys(ports.DEFAULTS, server.port), ())
        releases = Releases(list_specs(tmp_path, chosen, run_id, playground=True)["backend"].env)
        made = Rollout(releases, server, script, run_id)
        made.judge("too_little_data", 3)
        yield made
        releases.clear()


def test_the_new_version_differs_only_in_its_port_and_only_the_demo_has_one(tmp_path):
    chosen = ports.choose(free=True)
    specs = list_specs(tmp_path, chosen, "run", playground=True)
    settings = json.loads(specs["backend"].env[stack.CANARY_VARIABLE])
    stable = specs["catalog"].env
    assert {**specs["redis"].env, **settings} == {**stable, "SIGHTLINE_PORT": str(chosen["catalog_canary"])}
    assert specs["storefront"].env["SIGHTLINE_CATALOG_CANARY_URL"] == chosen.url("catalog_canary")
    others = list_specs(tmp_path, chosen, "run", playground=False).values()
    assert [name for spec in others for name in spec.env if "CANARY" in name] == []


@pytest.mark.slow
@table(
    ("kind", "verdict", "code", "switches"),
    {"bad": ("bad", "worse", 1, [SLOW, ROUTED]), "good": ("good", "no_worse", 0, [ROUTED])},
)
def test_a_release_runs_until_its_verdict_which_stays(rollout, kind, verdict, code, switches):
    rollout.start(kind)
    assert rollout.releases.latest.is_running
    assert rollout.list_switches() == switches
    rollout.judge(verdict, code)
    ended = rollout.wait_for_end()
    call = f"http://127.0.0.1:{rollout.server.port} canary --service catalog --version 1.1.0 --project shop"
    assert ended.result == {"verdict": verdict, "call": f"{call} --warm-up 10s --json"}
    assert rollout.list_switches() == [*switches, UNROUTED]


@pytest.mark.slow
def test_one_release_runs_at_a_time_and_each_has_a_new_version(rollout):
    rollout.start("bad")
    rollout.releases.switch("bad", on=True)
    rollout.releases.switch("good", on=False)
    assert rollout.list_switches() == [SLOW, ROUTED]
    rollout.start("good")
    rollout.releases.switch("good", on=False)
    assert replace(rollout.wait_for_end(), result=None, seconds=0) == Release("good", "1.2.0")
    assert rollout.list_switches() == [SLOW, ROUTED, UNROUTED, ROUTED, UNROUTED]


@pytest.mark.slow
def test_an_error_of_the_command_ends_the_release_without_a_verdict(rollout):
    rollout.start("good")
    rollout.answer("echo 'no SLOs found' >&2; exit 2")
    ended = rollout.wait_for_end()
    assert ended.result is None
    assert "no SLOs found" in ended.error
    assert rollout.list_switches() == [ROUTED, UNROUTED]


@pytest.mark.slow
def test_a_release_ends_if_more_data_cannot_lead_to_a_verdict(rollout):
    rollout.answer("""echo '{"data": {"verdict": "too_little_data", "is_final": true}}'; exit 3""")
    rollout.start("good")
    assert rollout.wait_for_end().result["verdict"] == "too_little_data"


@pytest.mark.slow
def test_a_version_that_does_not_start_gets_no_traffic(rollout, monkeypatch):
    monkeypatch.setattr(module, "module", lambda _: ["sh", "-c", 'echo "$SIGHTLINE_VERSION is broken"; exit 1'])
    monkeypatch.setattr(Releases, "_is_ready", lambda _: False)
    rollout.releases.switch("bad", on=True)
    assert "1.1.0 is broken" in rollout.wait_for_end().error
    assert rollout.list_switches() == []


@table("done", {"crash": Completed(1, "", "Traceback"), "error": Completed(2, '{"data": null}', "")})
def test_a_failure_is_not_a_verdict(done):
    with pytest.raises(SightlineError, match=f"failed with exit code {done.code}"):
        read_result(done)


@pytest.mark.slow
def test_the_page_starts_a_release_and_starting_again_ends_it(rollout, tmp_path, monkeypatch):
    monkeypatch.setattr("sightline_demo.playground.routes.start_again", lambda *_: None)
    with playground(tmp_path / "data", releases=rollout.releases) as backend:
        assert backend.send("api", "POST", f"{DEMO}/releases/other", b'{"on": true}').status == 404
        backend.api("POST", f"{DEMO}/releases/bad", {"on": True})
        wait_until(lambda: rollout.releases.latest.result)
        shown = backend.api("GET", DEMO)["release"]
        assert (shown["kind"], shown["is_running"], shown["result"]["verdict"]) == ("bad", True, "too_little_data")
        backend.api("POST", f"{DEMO}/restart", {})
        assert rollout.list_switches() == [SLOW, ROUTED, UNROUTED]
        assert rollout.wait_for_end() == Release()
