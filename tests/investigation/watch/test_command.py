"""`sightline investigate --watch` as a process."""

import json
import os
import re
import signal
import socket
import subprocess
import sys
import time
from collections import Counter
from contextlib import contextmanager
from functools import partial
from pathlib import Path

import pytest
import urllib3
import yaml
from werkzeug import Response

from sightline_core.cli import run
from sightline_local.store.arrow_batches import SpanColumns
from tests.investigation.watch.conftest import add_monitor, store_faults, wait_for_alerts
from tests.local.kit import add_span, running
from tests.slo.backend import Proxy, Said
from tests.support.mock_server import MockServer
from tests.support.waiting import DEADLINE_S, wait_until

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:'imghdr' is deprecated")]
ROOT = Path(__file__).parents[3]


@contextmanager
def watching(folder, *options, **variables):
    command = [sys.executable, "-c", "from sightline_core.cli import main; main()", "investigate", "--watch"]
    with (folder / "out").open("a") as out, (folder / "err").open("a") as err:
        environ = {**os.environ, **variables}
        process = subprocess.Popen(
            [*command, "--interval", "1s", *options], cwd=folder, env=environ, stdout=out, stderr=err
        )
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def test_it_prints_the_incidents_of_its_project_once(backend, tmp_path, monkeypatch, capsys):
    (tmp_path / "sightline.yaml").write_text("version: sightline/project/v1\nname: shop\nslos: slos\n")
    (tmp_path / "slos").mkdir()
    monkeypatch.delenv("SIGHTLINE_NO_PROJECT")
    options = ("--source", "local", "--listen", "127.0.0.1:0")
    for starts in (1, 2):
        with watching(tmp_path, *options, DD_HOST=backend.addresses["api"]) as process:
            wait_until(lambda starts=starts: (tmp_path / "err").read_text().count("watching the paging") == starts)
            health = (tmp_path / "err").read_text().rpartition("is at ")[2].split()[0]
            wait_until(
                lambda url=health: (
                    "Details" in (tmp_path / "out").read_text() and urllib3.request("GET", url).status == 200
                )
            )
            monkeypatch.chdir(tmp_path)
            assert run(["investigate", "--watch"]) == 2
            assert "the state folder is in use" in capsys.readouterr().err
            process.terminate()
            assert process.wait(DEADLINE_S) == 0
    assert (tmp_path / "err").read_text().count("resuming 1 open incident") == 1
    lines = (tmp_path / "out").read_text().splitlines()
    assert lines[0].startswith("Likely cause: Errors in bank (prod, incident ")
    labels = ["Impact", "Cause", "Action", "Error", "Example trace", "Details", "Cause", ""]
    assert [line.partition(":")[0] for line in lines[1:]] == labels
    assert run(["investigate", "--watch"]) == 2
    assert "the state is that of another server" in capsys.readouterr().err
    assert run(["investigate", "--watch", "--env", "prd"]) == 2
    assert "unknown environment" in capsys.readouterr().err


def test_sigterm_ends_a_poll_of_an_api_that_hangs(tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.settimeout(DEADLINE_S)
        host = f"http://127.0.0.1:{silent.getsockname()[1]}"
        # The local source would wait for two minutes.
        with watching(tmp_path, "--source", "local", DD_HOST=host) as process, silent.accept()[0]:
            process.terminate()
            assert process.wait(DEADLINE_S) == 0
    assert "Traceback" not in (tmp_path / "err").read_text()


@pytest.mark.parametrize(
    ("arguments", "error"),
    [
        ("--event", "need --watch"),
        ("--test-message", "there is no receiver"),
        ("--test-message --service web", "investigates nothing"),
        ("--watch --service web", "explains whatever fires"),
        ("--watch --interval 0s", "shorter than 1 s"),
        ("--watch --listen 4290", "invalid address"),
        ("--watch --notify secret", "URL 1 of --notify"),
        ("--watch --state damaged", "cannot read the state"),
        ("--watch", "Datadog refused the keys"),
    ],
)
def test_what_cannot_work_is_refused_at_the_start(backend, tmp_path, monkeypatch, capsys, *, arguments, error):
    (tmp_path / "damaged").mkdir()
    (tmp_path / "damaged/incidents.json").write_text('{"version": 2}')
    monkeypatch.chdir(tmp_path)
    with Proxy(backend.addresses["api"], lambda *_: Said(403, {"errors": ["Forbidden"]}, {})) as proxy:
        monkeypatch.setenv("DD_HOST", proxy.address)
        assert run(["investigate", *arguments.split()]) == 2
    assert error in capsys.readouterr().err
    assert (tmp_path / "damaged/incidents.json").read_text() == '{"version": 2}'


@pytest.mark.long
@pytest.mark.timeout(1500)
def test_200_alerts_with_200_causes_survive_kill_9_and_a_failing_receiver(tmp_path):
    """The receiver fails for some requests, and kills the watcher while it answers others."""
    received, tries, processes = [], Counter(), []

    def receive(request):
        tries["all"] += 1
        if tries["all"] % 40 == 7:
            return Response("", 503)
        received.append(request.json)
        if len(received) % 45 == 20:
            tries["killed"] += 1
            processes[-1].send_signal(signal.SIGKILL)
        return Response()

    def list_alerts():
        return {alert["name"] for message in received for alert in message["alerts"]}

    with running(tmp_path / "data", evaluate_every_s=5) as backend, MockServer(receive) as server:
        spans, onset = SpanColumns(), int(time.time()) // 30 * 30 - 120
        for number in range(200):
            for at in range(onset - 420, onset + 1200, 10):
                add_span(spans, trace_lo=len(spans) + 1, env="prod", service=f"s{number}", at=at, error=at >= onset)
        backend.store.offer_spans(spans)
        backend.store.flush()
        for number in range(200):
            add_monitor(backend, f"s{number}", f"s{number}", "severity:page")
        wait_for_alerts(backend)
        with Proxy(backend.addresses["api"]) as proxy:
            while len(list_alerts()) < 200:
                with watching(tmp_path, DD_HOST=proxy.address, SIGHTLINE_NOTIFY_URL=f"{server.url}/secret") as process:
                    processes.append(process)
                    wait_until(lambda: processes[-1].poll() is not None or len(list_alerts()) == 200, deadline_s=600)
                    assert process.poll() in {None, -signal.SIGKILL}, (tmp_path / "err").read_text()
    assert tries["killed"] >= 3
    assert len(received) - len({message["id"] for message in received}) <= tries["killed"]
    assert all(message["cause"]["service"] == message["alerts"][0]["name"] for message in received)
    assert proxy.log.count(("POST", "/api/v2/spans/events/search")) == 100
    assert "secret" not in (tmp_path / "err").read_text() + (tmp_path / ".run/watch/incidents.json").read_text()
    print(json.dumps({"messages": len(received), **tries, "requests": Counter(path for _, path in proxy.log)}))  # noqa: T201


def read_deployed_commands():
    service = yaml.safe_load((ROOT / "docker-compose.yml").read_text())["services"]["watcher"]
    deployment = next(yaml.safe_load_all(read_manifests()))
    (container,) = deployment["spec"]["template"]["spec"]["containers"]
    return [service["command"], container["command"] + container["args"]]


def read_manifests():
    text = (ROOT / "docs/incidents/on-call.md").read_text()
    return text[text.index("apiVersion: apps/v1") :].partition("```")[0]


def test_the_deployment_of_the_guide_is_a_restricted_pod(tmp_path, capsys):
    (tmp_path / "watcher.yaml").write_text(read_manifests())
    assert run(["kube", "check", str(tmp_path)]) == 0, capsys.readouterr()


@pytest.mark.costly
@pytest.mark.parametrize("command", read_deployed_commands(), ids=["compose", "guide"])
def test_the_deployed_commands_explain_a_page_of_a_backend_with_a_key(tmp_path, command):
    text = " ".join(command[3:]).replace("/data", str(tmp_path))
    options = [*re.sub(r"[0-9.]+:4291", "127.0.0.1:0", text).split(), "--source=local"]
    with running(tmp_path / "backend", evaluate_every_s=1, api_key="key") as backend:
        backend.send = partial(backend.send, DD_API_KEY="key", DD_APPLICATION_KEY="key")
        store_faults(backend.store, int(time.time()) - 180)
        add_monitor(backend, "web", "web", "severity:page", "sightline_project:billing-prod")
        with watching(tmp_path, *options, DD_HOST=backend.addresses["api"], DD_API_KEY="key", DD_APP_KEY="key"):
            wait_until(lambda: "Likely cause: Errors in bank" in (tmp_path / "out").read_text())
