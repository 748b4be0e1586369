"""`sightline journeys serve` as real processes, with a real site, database, browser and backend."""

import json
import os
import re
import signal
import socket
import subprocess
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
import urllib3
from werkzeug import Response

from sightline_core.cli import run
from sightline_synthetics.schedule.database import Storage, parse_url
from sightline_synthetics.schedule.slot_table import Ledger
from sightline_synthetics.schedule.slots import Slot
from sightline_synthetics.schedule.state_folder import own_state
from tests.support.mock_server import MockServer, raw_path
from tests.support.paths import SIGHTLINE
from tests.support.waiting import DEADLINE_S, wait_until

if TYPE_CHECKING:
    from tests.support.intakes import LocalBackend

HELD = "{name: held, every: 1d, budget: 100s, http: {url: /held}}"
JOURNEY = """\
from playwright.sync_api import expect
from sightline_synthetics.journeys import journey

@journey("home", every="1d")
def home(page):
    page.goto("/home")
    expect(page.locator("h1")).to_have_text("Shop")
"""


@dataclass
class Process:
    popen: subprocess.Popen[bytes]
    out: Path
    err: Path

    def wait_until_said(self, text: str) -> None:
        def has_said() -> bool:
            ended = self.popen.poll() is not None
            said = self.out.read_text() + self.err.read_text()
            assert text in said or not ended, said
            return text in said

        wait_until(has_said)

    def stop(self, number: int = signal.SIGTERM) -> int:
        self.popen.send_signal(number)
        return self.popen.wait(DEADLINE_S)


@dataclass
class Stage:
    """A directory of checks, and a site whose `/held` answers after `release`."""

    folder: Path
    stack: ExitStack
    environ: dict[str, str]
    url: str = ""
    hits: Counter[str] = field(default_factory=Counter)
    release: threading.Event = field(default_factory=threading.Event)
    started: int = 0

    def write_probes(self, *probes: str) -> None:
        text = "version: sightline/v1\nprobes:\n" + "".join(f"  - {probe}\n" for probe in probes)
        (self.folder / "in/probes.yaml").write_text(text)

    def serve(self, state: str, *more: str) -> Process:
        self.started += 1
        out, err = (self.folder / f"{self.started}.{name}" for name in ("out", "err"))
        command = [SIGHTLINE, "journeys", "serve", "--dir=in", f"--target={self.url}", f"--state={state}", *more]
        with out.open("wb") as stdout, err.open("wb") as stderr:
            popen = subprocess.Popen(command, cwd=self.folder, env=self.environ, stdout=stdout, stderr=stderr)
        self.stack.enter_context(popen)
        self.stack.callback(popen.kill)
        return Process(popen, out, err)

    def slots(self, name: str, database: str = "") -> list[Slot]:
        with closing(Storage(parse_url(database, self.folder / "a"))) as storage:
            return Ledger(storage).list_slots(journeys=[name])


@pytest.fixture
def stage(tmp_path: Path) -> Iterator[Stage]:
    def respond(request):
        made.hits[raw_path(request)] += 1
        if request.path == "/held":
            made.release.wait()
        return Response("<h1>Shop</h1>", content_type="text/html")

    (tmp_path / "in").mkdir()
    with ExitStack() as stack:
        away = stack.enter_context(socket.socket())
        away.bind(("127.0.0.1", 0))
        environ = {name: value for name, value in os.environ.items() if not name.startswith("SIGHTLINE_")}
        environ |= {"DD_HOST": f"http://127.0.0.1:{away.getsockname()[1]}", "SIGHTLINE_TELEMETRY": "none"}
        server = stack.enter_context(MockServer(respond, method="GET"))
        made = Stage(tmp_path, stack, environ, server.url)
        stack.callback(made.release.set)
        yield made


def ask(method: str, url: str, **options: Any) -> int:
    with urllib3.PoolManager(retries=False, timeout=DEADLINE_S) as http:
        return http.request(method, url, **options).status


@pytest.mark.slow
def test_kill_and_restart_double_nothing(
    stage: Stage, local_backend: LocalBackend, capsys: pytest.CaptureFixture[str]
) -> None:
    """A result that the killed process had only spooled arrives once; an edit applies; a broken file stops nothing."""
    stage.write_probes(HELD, "{name: quick, every: 1d, http: {url: /quick}}")
    first = stage.serve("a")
    wait_until(lambda: stage.hits["/held"] and stage.slots("quick") and stage.slots("quick")[0].run_id)
    assert first.stop(signal.SIGKILL) == -signal.SIGKILL

    stage.environ["DD_HOST"] = local_backend.api
    second = stage.serve("a")
    second.wait_until_said("interrupted  its runner was killed")
    (stage.folder / "in/broken.py").write_text("import (")
    stage.write_probes(HELD, *(f"{{name: {name}, every: 1d, http: {{url: /{name}}}}}" for name in ("quick", "added")))
    second.wait_until_said("added            passed")
    assert second.stop() == 0
    assert "SYN001" in second.err.read_text()
    assert stage.hits == {"/held": 1, "/quick": 1, "/added": 1}
    runs = "sum:sightline.journey.runs{*}.as_count()"
    wait_until(lambda: local_backend.sum_points(runs) == 2)

    assert run(["journeys", "slots", f"--state={stage.folder / 'a'}", "--json"]) == 0
    found = {slot["journey"]: (slot["state"], slot["cause"]) for slot in json.loads(capsys.readouterr().out)["data"]}
    assert found == {"held": ("interrupted", None), "quick": ("ran", "passed"), "added": ("ran", "passed")}
    assert run(["journeys", "slots", f"--state={stage.folder / 'a'}", "--only=interrupted"]) == 0
    assert re.fullmatch(r"DUE .*\n\S+Z +held +local +interrupted .* its runner was killed\n", capsys.readouterr().out)


@pytest.mark.costly
@pytest.mark.slow
def test_two_runners_share_slots_and_beats(stage: Stage, postgres_url: str) -> None:
    """When one is killed, the other goes on; a beat that one has received counts for both."""
    stage.write_probes(
        *(f"{{name: p{number}, every: 10s, http: {{url: /p{number}}}}}" for number in range(10)),
        "{name: backup, every: 1d, heartbeat: {period: 1d, token_secret: BACKUP_TOKEN}}",
    )
    stage.environ |= {"SIGHTLINE_JOURNEYS_DATABASE": postgres_url, "BACKUP_TOKEN": "planted"}
    one, other = (stage.serve(name, "--listen=127.0.0.1:0", "--json") for name in "ab")
    for process in (one, other):
        process.wait_until_said("serving 11 probes")
    url = re.findall(r"listening on (\S+)", one.err.read_text())[0]
    assert [ask("GET", url + path) for path in ("/healthz", "/heartbeats/p1", "/heartbeats/backup")] == [200, 404, 401]
    assert ask("GET", f"{url}/heartbeats/backup?token=planted") == 200
    assert ask("POST", f"{url}/heartbeats/backup", body=b"done", headers={"Authorization": "Bearer planted"}) == 200
    wait_until(lambda: stage.hits.total() >= 13)
    one.stop(signal.SIGKILL)
    before = stage.hits.total()
    wait_until(lambda: stage.hits.total() >= before + 3)
    assert other.stop(signal.SIGINT) == 130

    printed = [json.loads(line) for process in (one, other) for line in process.out.read_text().splitlines()]
    assert max(Counter((slot["journey"], slot["time"]) for slot in printed).values()) == 1
    for number in range(10):
        slots = stage.slots(f"p{number}", postgres_url)
        assert [slot.time for slot in slots] == list(range(slots[0].time, slots[-1].time + 1, 10))
        states = Counter(slot.state.value for slot in slots)
        assert states["ran"] <= stage.hits[f"/p{number}"] <= states["ran"] + states["running"]
    assert "planted" not in one.err.read_text()


@pytest.mark.slow
def test_a_runner_that_cannot_get_beats_does_not_judge_the_job(stage: Stage) -> None:
    stage.write_probes("{name: backup, every: 1d, heartbeat: {period: 1d}}")
    process = stage.serve("a")
    process.wait_until_said("nothing receives the beats")
    assert process.stop() == 0
    assert stage.slots("backup")[0].cause == "script_error"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("grace", "then", "code", "state"),
    [("100s", "answer", 0, "ran"), ("0.1s", "wait", 0, "interrupted"), ("100s", "signal", 130, "running")],
)
def test_a_stop_waits_for_runs_within_limits(stage: Stage, grace: str, then: str, code: int, state: str) -> None:
    stage.write_probes(HELD)
    process = stage.serve("a", f"--grace-period={grace}")
    wait_until(lambda: stage.hits["/held"])
    process.popen.terminate()
    process.wait_until_said("stopping: waiting up to")
    if then == "answer":
        stage.release.set()
    elif then == "signal":
        process.popen.terminate()
    assert process.popen.wait(DEADLINE_S) == code
    assert [slot.state for slot in stage.slots("held")] == [state]


@pytest.mark.costly
@pytest.mark.slow
def test_metrics_by_telemetry_are_counted_once(stage: Stage, local_backend: LocalBackend) -> None:
    stage.write_probes(*(f"{{name: {name}, every: 1d, http: {{url: /}}}}" for name in ("quick", "paused")))
    window = "{name: always, at: 00:00, duration: 2d, journeys: [paused]}"
    (stage.folder / "in/maintenance.yaml").write_text(f"version: sightline/v1\nwindows: [{window}]\n")
    stage.environ |= {
        "DD_HOST": local_backend.api,
        "SIGHTLINE_TELEMETRY": "otel",
        "SIGHTLINE_OTLP_URL": local_backend.otlp,
    }
    process = stage.serve("a", "--metrics=telemetry")
    process.wait_until_said("passed")
    assert process.stop() == 0
    queries = [f"sum:sightline.journey.{name}{{*}}.as_count()" for name in ("runs", "skipped")]
    wait_until(lambda: all(map(local_backend.sum_points, queries)))
    assert [local_backend.sum_points(query) for query in queries] == [1, 1]


@pytest.mark.costly
@pytest.mark.browser
def test_a_journey_runs_after_its_window_is_removed(stage: Stage) -> None:
    """The files are links that are swapped, as in a ConfigMap; the journey is renamed, so that it is due at once."""
    found = Path(__file__).parents[3] / ".tools/chromium"
    browser = os.environ.get("SIGHTLINE_CHROMIUM") or (found.read_text().strip() if found.is_file() else "")
    stage.environ["SIGHTLINE_CHROMIUM"] = browser
    window = "version: sightline/v1\nwindows: [{name: always, at: 00:00, duration: 2d}]\n"
    versions = {"..1": (JOURNEY, window), "..2": (JOURNEY.replace('"home"', '"start"'), "version: sightline/v1\n")}
    folder = stage.folder / "in"
    for version, texts in versions.items():
        (folder / version).mkdir()
        for name, text in zip(("home.py", "maintenance.yaml"), texts, strict=True):
            (folder / version / name).write_text(text)
    (folder / "..data").symlink_to("..1")
    for name in ("home.py", "maintenance.yaml"):
        (folder / name).symlink_to(f"..data/{name}")
    process = stage.serve("a")
    process.wait_until_said("home             maintenance  always")
    (folder / "..next").symlink_to("..2")
    (folder / "..next").replace(folder / "..data")
    process.wait_until_said("Z start ")
    assert process.stop() == 0
    assert ([slot.cause for slot in stage.slots("start")], stage.hits["/home"]) == (["passed"], 1)


@pytest.mark.parametrize(
    ("option", "code", "said"),
    [
        ("--database=postgresql://me:planted@127.0.0.1:{port}/db?password=planted", 2, "cannot use the database"),
        ("--database=postgresql://me:p@planted@127.0.0.1:{port}/db", 2, "URL of the database"),
        ("--database=postgresql://me:planted", 2, "URL of the database"),
        ("--database=mysql://me:planted@127.0.0.1:{port}/db", 2, "URL of the database"),
        ("--metrics=telemetry", 2, "no metrics would be sent"),
        ("--listen=4290", 2, "HOST:PORT"),
        ("--location=EU West", 2, "lower-case"),
        ("--state={folder}/taken", 2, "the state directory is in use"),
        ("hom", 2, "did you mean `home`"),
        ("home", 2, "no target for `home`"),
        ("--target=http://127.0.0.1:{port}", 2, "SIGHTLINE_CHROMIUM"),
        ("--tag=other", 3, "nothing to schedule"),
    ],
)
def test_what_cannot_start_says_why(
    *,
    option: str,
    code: int,
    said: str,
    tmp_path: Path,
    capsys: pytest.CaptureFixture[str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    if said == "cannot use the database":
        pytest.importorskip("psycopg", reason="needs the extra `postgres`")
    (tmp_path / "home.py").write_text(JOURNEY)
    monkeypatch.setenv("SIGHTLINE_TELEMETRY", "none")
    monkeypatch.setenv("SIGHTLINE_CHROMIUM", str(tmp_path / "none"))
    monkeypatch.delenv("SIGHTLINE_TARGET", raising=False)
    with socket.socket() as away, own_state(tmp_path / "taken"):
        away.bind(("127.0.0.1", 0))
        given = option.format(port=away.getsockname()[1], folder=tmp_path)
        assert run(["journeys", "serve", f"--dir={tmp_path}", f"--state={tmp_path / 'state'}", given]) == code
    err = capsys.readouterr().err
    assert said in err
    assert "planted" not in err
