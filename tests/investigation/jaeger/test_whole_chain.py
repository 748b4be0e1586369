"""From a fault in the shop to its page, its cause and its recovery, with real servers and without the local backend."""

import json
import os
import subprocess
import time
import urllib.request
from contextlib import ExitStack

import pytest
from werkzeug import Response

from sightline_core.project.model import PrometheusServer
from sightline_demo import stack
from sightline_demo.context import command
from sightline_demo.json_client import Api
from sightline_demo.supervisor import ProcessSpec
from sightline_investigation.model import Window
from sightline_investigation.sources.jaeger.api import JaegerApi
from tests.e2e.shop import shop
from tests.investigation.jaeger.recorded import RecordedJaeger, list_traces, read_recording
from tests.support.mock_server import MockServer
from tests.support.paths import SIGHTLINE
from tests.support.servers.alertmanager import Alertmanager
from tests.support.servers.fixtures import require
from tests.support.servers.jaeger import Jaeger
from tests.support.servers.prometheus import Prometheus
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.real_servers, pytest.mark.built_server]

HEALTHY_S = 100
SPEC = """\
version: sightline/v1
service: storefront
slos:
  - name: buying
    objective: 99
    sli: {http: {method: POST}}
    windows:  # short, so that the recovery takes a minute
      - {name: fast, severity: page, long: 2m, short: 1m, burn_rate: 5}
      - {name: medium, severity: page, long: 4m, short: 1m, burn_rate: 3}
    suppress: [{code: SLO048, reason: Alertmanager routes the pages}]
"""
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith(("DD_", "SIGHTLINE_"))}


def sightline(folder, *arguments):
    done = subprocess.run(
        [SIGHTLINE, *arguments], cwd=folder, env=ENVIRONMENT, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def send_to(jaeger, prometheus, monkeypatch):
    """Let the shop start without the backend, and send its telemetry to these servers."""
    specs = stack.specs
    settings = stack.telemetry_env

    def choose_settings(context, name):
        own = {key: value for key, value in settings(context, name).items() if key != "SIGHTLINE_OTLP_URL"}
        return own | {
            "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT": f"{jaeger.otlp_url}/v1/traces",
            "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT": f"{prometheus.url}/api/v1/otlp/v1/metrics",
            "OTEL_METRIC_EXPORT_INTERVAL": "5000",
        }

    monkeypatch.setattr(stack, "specs", lambda context: [spec for spec in specs(context) if spec.name != stack.BACKEND])
    monkeypatch.setattr(stack, "telemetry_env", choose_settings)


def start_customers(running):
    target = running.context.ports.url("storefront")
    load = command("load", "run", "--target", target, "--users", "8", "--rate", "3", "--for", "20m", "--as", "customer")
    load += ["--ledger", str(running.folder / "ledger.jsonl")]
    running.context.supervisor.start(ProcessSpec("load", load, running.context.env, running.folder / "logs/load.out"))


@pytest.mark.e2e
@pytest.mark.long
@pytest.mark.timeout(900)
def test_a_fault_gives_one_page_its_cause_and_its_recovery(tmp_path, monkeypatch):
    require("jaeger", "prometheus", "alertmanager")
    project = tmp_path / "project"
    project.mkdir()
    messages = []
    with ExitStack() as servers:
        jaeger = servers.enter_context(Jaeger(tmp_path / "jaeger"))
        prometheus = Prometheus(
            tmp_path / "prometheus",
            3,
            rule_files=[project / "rules/demo/*.yaml"],
            flags=["--rules.alert.resend-delay=10s"],
        )
        init = [
            "init",
            "--service",
            "storefront",
            "--env",
            "demo",
            "--prometheus",
            prometheus.url,
            "--jaeger",
            jaeger.url,
        ]
        sightline(project, *init, "--alertmanager", "http://alertmanager.invalid")
        (project / "slos/storefront.yaml").write_text(SPEC)
        sightline(project, "render", "--out", "rules")
        routes = sightline(project, "render", "--format", "alertmanager")
        alertmanager = servers.enter_context(
            Alertmanager(tmp_path / "alertmanager", routes, {"group_wait": "20s", "group_interval": "5s"})
        )
        file = project / "sightline.yaml"
        file.write_text(file.read_text().replace("http://alertmanager.invalid", alertmanager.url))
        prometheus.alertmanager = alertmanager.url
        servers.enter_context(prometheus)
        send_to(jaeger, prometheus, monkeypatch)
        running = servers.enter_context(shop(tmp_path / "shop", "otel"))
        start_customers(running)
        chat = servers.enter_context(MockServer(lambda request: messages.append(request.get_json()) or Response()))
        watch = [SIGHTLINE, "investigate", "--watch", "--notify", chat.url, "--interval", "5s"]
        watcher = servers.enter_context(subprocess.Popen(watch, cwd=project, env=ENVIRONMENT))
        servers.callback(watcher.terminate)
        began = time.time()
        wait_until(lambda: time.time() > began + HEALTHY_S, "a healthy time", deadline_s=2 * HEALTHY_S)
        assert "ok   traces: found for 1 of 1 service" in sightline(project, "doctor")

        running.fault("payments", "failing_payment", ratio=0.7)
        (page,) = alertmanager.wait_for_notifications("pager")
        wait_until(lambda: messages, "the cause", deadline_s=240)
        advice = page["commonAnnotations"]["investigate"]
        assert advice == "sightline investigate --slo storefront-buying"
        assert sightline(project, *advice.split()[1:]).startswith("Likely cause: Errors in payments")
        admin = Api(running.context.ports.url("payments"), {"authorization": f"Bearer {running.context.admin_token}"})
        admin.send("DELETE", "/admin/faults/failing_payment", None)
        wait_until(lambda: len(messages) > 1, "the recovery", deadline_s=240)
        wait_until(lambda: alertmanager.list_notifications("pager")[-1]["status"] == "resolved", "the page's end")

        opened, recovered = messages
        assert (opened["kind"], opened["cause"]["service"], opened["cause"]["confidence"]) == (
            "opened",
            "payments",
            "likely",
        )
        assert opened["summary"]["impact"].startswith("Failed requests of storefront-buying rose from 0 % to ")
        assert (recovered["kind"], recovered["incident"]) == ("recovered", opened["incident"])
        assert len({each["groupKey"] for each in alertmanager.list_notifications("pager")}) == 1
        example = opened["cause"]["trace"]
        assert example["link"] == f"{jaeger.url}/trace/{example['trace_id']}?uiFind={example['span_id']}"
        with urllib.request.urlopen(f"{jaeger.url}/api/v3/traces/{example['trace_id']}") as answer:  # noqa: S310
            assert example["span_id"].encode() in answer.read()
        # To renew `recorded.json.zst`, compress this file, without the paths of your checkout.
        whole = Window(int(began * 1000), opened["at"])
        (tmp_path / "recorded.json").write_bytes(JaegerApi(PrometheusServer(jaeger.url)).search("orders", whole, 1000))


def test_the_recorded_jaeger_answers_like_the_real_one(tmp_path):
    require("jaeger")
    traces = list_traces(read_recording())
    with Jaeger(tmp_path) as real, RecordedJaeger(traces) as recorded:
        for trace in traces:
            real.send({"resourceSpans": trace.groups})
        first = traces[0].start
        searches = [
            ("orders", Window(first, first + 30_000), 1000),
            ("payments", Window(first, first + 60_000), 3),
            ("orders", Window(1, 2), 5),
            ("nobody", Window(first, first + 60_000), 5),
        ]
        answers = []
        for url in (real.url, recorded.url):
            api = JaegerApi(PrometheusServer(url))
            found = [api.search(*search) for search in searches]
            answers.append(
                [
                    api.list_services(),
                    *(each and {trace.id for trace in list_traces(json.loads(each))} for each in found),
                ]
            )
    assert answers[0] == answers[1]
    assert [len(each or ()) for each in answers[0][2:]] == [3, 0, 0]
