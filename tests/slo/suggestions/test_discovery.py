"""Which spans `suggest` measures, in which environment, and what it does at a rate limit."""

import itertools
import json
import time
from pathlib import Path

import pytest

pytest.importorskip("starlette", reason="the extra `local` is not in this environment")

from sightline_core.cli import run
from sightline_datadog.settings import Target
from sightline_datadog.transport import ClientTransport
from sightline_slo.compiler import Options, compile_specs
from sightline_slo.model import Backend
from sightline_slo.suggestions.services import suggest
from tests.local.kit import running, total
from tests.slo.backend import Proxy, Said
from tests.slo.suggestions.test_command import send

pytestmark = pytest.mark.slow
PROJECT = """version: sightline/project/v1
name: shop
slos: slos
environments:
  staging: {}
  live: {vars: {env: prod}}
"""


@pytest.fixture(scope="module")
def backend(tmp_path_factory):
    with running(tmp_path_factory.mktemp("discovery")) as found:
        send(found, "go", 20, name="http.request")
        send(found, "go", 80, name="http.request", kind="client", resource="http.request")
        send(found, "spring", 20, name="servlet.request", resource="GET /orders/{id}")
        send(found, "spring", 60, name="servlet.request", resource="GET /shop/actuator/health")
        send(found, "spring", 5, name="servlet.request", resource="GET /shop/status")
        send(found, "spring", 200, name="spring.handler")
        send(found, "twirp", 20, name="twirp.Shop")
        send(found, "twirp", 40, name="kafka.consume", kind="consumer")
        send(found, "rabbit", 20, name="amqp.command", kind="consumer")
        send(found, "rabbit", 80, name="amqp.command", kind="producer")
        send(found, "cron", 20, name="billing.run", kind="internal")
        send(found, "cron", 10, name="billing.prepare", kind="internal")
        send(found, "cron", 80, name="jinja2.render", kind="internal")
        send(found, "cron", 80, name="http.request", kind="client")
        send(found, "old", 20, name="http.request", kind="")
        send(found, "old", 80, name="http.request", kind="client")
        send(found, "caller", 20, name="http.request", kind="client")
        for env, count in (("staging", 30), ("qa", 40)):
            send(found, "go", count, name="http.request", env=env)
        yield found


@pytest.fixture(scope="module")
def result(backend):
    with Proxy(backend.addresses["api"]) as proxy:
        found = suggest(ClientTransport(Target(proxy.address, "a", "b")), now=int(time.time()))
    assert proxy.log.count(("GET", "/api/v1/metrics")) == 1
    return found


@pytest.mark.parametrize(
    ("service", "operation", "warnings"),
    [
        ("go", "http.request", []),
        ("twirp", "twirp.Shop", ["not measured: kafka.consume"]),
        ("old", "http.request", ["check that http.request are the requests that it serves"]),
        ("rabbit", "amqp.command", []),
        ("cron", "billing.run", ["check that billing.run is its entry", "not measured: billing.prepare"]),
    ],
)
def test_only_served_requests_count(backend, result, service, operation, warnings):
    (spec,) = (spec for spec in result.specs if spec.service == service)
    assert spec.operation == operation
    assert len(spec.warnings) == len(warnings)
    assert all(map(str.startswith, spec.warnings, warnings, strict=False))
    slos = compile_specs({"spec.yaml": spec.text}, Options(backends=(Backend.DATADOG,))).slos
    assert [total(backend.store, slo.sli[Backend.DATADOG].total.text) for slo in slos] == [20, 20]


def test_a_service_that_only_calls_is_skipped(result):
    assert [skipped.service for skipped in result.skipped] == ["caller"]


def test_probes_are_excluded_and_the_rest_is_named(result):
    (spec,) = (spec for spec in result.specs if spec.service == "spring")
    assert "exclude_resources: [get_/shop/actuator/health]" in spec.text
    assert "that count: get_/orders/_id (80%), get_/shop/status (20%)." in spec.text
    assert [warning.partition(";")[0] for warning in spec.warnings] == ["get_/shop/status is 20% of its requests"]


@pytest.mark.parametrize(("allowed", "written"), [(0, []), (6, ["cron.yaml"]), (8, ["cron.yaml"])])
def test_a_long_rate_limit_stops_the_work(backend, monkeypatch, capsys, tmp_path, *, allowed, written):
    """What was finished is kept, and no spec lacks its latency SLO because of the limit."""
    numbers = itertools.count()
    spent = Said(429, {"errors": ["rate limit"]}, {"X-RateLimit-Remaining": "0", "X-RateLimit-Reset": "3000"})

    def limit(_number, _method, path):
        return spent if path.startswith("/api/v1/query") and next(numbers) >= allowed else None

    with Proxy(backend.addresses["api"], limit) as proxy:
        monkeypatch.setenv("DD_HOST", proxy.address)
        assert run(["slo", "suggest", "cron", "go", "rabbit", "--out", str(tmp_path)]) == 2
    said = capsys.readouterr().err
    assert next(numbers) == allowed + 1
    assert said.count("UTC, in 50 minutes") == 1
    assert [path.name for path in tmp_path.iterdir()] == written
    assert not written or "still to do: go rabbit" in said


@pytest.mark.parametrize(
    ("options", "environment", "tag", "written"),
    [
        ("--out slos", "live", "prod", "${env}"),
        ("--out slos --env live", "live", "prod", "${env}"),
        ("--out slos --env prod", "live", "prod", "${env}"),
        ("--env staging", "staging", "staging", "${env}"),
        ("--out slos --env qa", None, "qa", "qa"),
        ("--out elsewhere", "live", "prod", "prod"),
    ],
)
def test_a_project_gives_the_environment(backend, monkeypatch, capsys, tmp_path, *, options, environment, tag, written):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("SIGHTLINE_NO_PROJECT")
    monkeypatch.setenv("DD_HOST", backend.addresses["api"])
    Path("slos").mkdir()
    Path("sightline.yaml").write_text(PROJECT)
    assert run(["slo", "suggest", "go", "--notify", "@pagerduty-go", "--combine", "--json", *options.split()]) == 0
    out, err = capsys.readouterr()
    data = json.loads(out)["data"]
    assert (data["environment"], data["env"]) == (environment, tag)
    assert environment is None or f"environment {environment}" in err
    assert ("in place of `${env}`" in err) == (written != "${env}")
    for env in ("prod", "staging") if written == "${env}" else (written,):
        options = Options(variables={"env": env}, backends=(Backend.DATADOG,))
        slo, _ = compile_specs({"spec.yaml": data["specs"][0]["text"]}, options).slos
        assert f"{{env:{env},service:go," in slo.sli[Backend.DATADOG].total.text
        assert slo.alerts["page"].notify == (() if env == "staging" else ("@pagerduty-go",))
        assert bool(slo.tests) == (env == tag)
        assert slo.combine
