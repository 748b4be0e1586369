"""The variables of Datadog and OpenTelemetry are the defaults of ours, for all signals alike."""

import json
import re
from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_telemetry.meters.dogstatsd import address
from sightline_telemetry.settings import from_env
from tests.telemetry.receivers import receiver
from tests.telemetry.scripts import environment, run_script

EVERYTHING = """
import logging
from flask import Flask
from sqlalchemy import MetaData
from sightline_service.database import Database
from sightline_service.kpis import SqlKpiStore
from sightline_service.tables import SharedTables
from sightline_telemetry import configure_from_env, span

telemetry = configure_from_env()
app = Flask("other name")
telemetry.instrument_flask(app)
metadata = MetaData()
tables, database = SharedTables(metadata), Database("sqlite:///kpis.db")
database.create(metadata)
kpis = SqlKpiStore(database, tables)


@app.get("/")
def home():
    with span("pay"), database.write() as connection:
        logging.getLogger("pay").info("paid")
        kpis.record(connection, "shop.carts.created")
    return "ok"


app.test_client().get("/").close()
telemetry.kpi_relay(kpis).drain()
telemetry.shutdown()
"""
DATADOG = {"DD_SERVICE": "checkout", "DD_ENV": "production", "DD_VERSION": "4.2.0", "DD_TAGS": "team:pay,tier:one two"}
OTEL = {
    "OTEL_SERVICE_NAME": "checkout",
    "OTEL_RESOURCE_ATTRIBUTES": "deployment.environment.name=production,service.version=4.2.0,team=pay,tier=one%20two",
}


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize("variables", [DATADOG, OTEL], ids=["dd", "otel"])
@pytest.mark.parametrize("mode", ["ddtrace", "otel"])
def test_all_signals_have_one_identity(tmp_path: Path, mode: str, variables: dict[str, str]) -> None:
    """Spans of Flask and of the code, metrics, KPIs and log lines have the same service, environment, version, tags."""
    with receiver() as state:
        run_script(EVERYTHING, tmp_path, environment(state, mode, **variables))
        spans, datagrams, requests = state.spans(), state.dogstatsd_lines(), state.otlp_metrics()
    wanted = {"service": "checkout", "env": "production", "version": "4.2.0", "team": "pay", "tier": "one two"}
    lines = [json.loads(line) for line in (tmp_path / "log.jsonl").read_text().splitlines()]
    assert [{key: line[key] for key in wanted} for line in lines] == [wanted] * len(lines)
    assert {span.service for span in spans} == {"checkout"}
    assert len(spans) >= 2
    if mode == "ddtrace":
        assert {tuple(span.attributes.get(key) for key in wanted if key != "service") for span in spans} == {
            ("production", "4.2.0", "pay", "one two")
        }
        metrics = [set(line.split("|#")[1].split("|")[0].split(",")) for line in datagrams if "http.server" in line]
        # Datadog's client writes no spaces in tags.
        assert all(tags >= {f"{key}:{value.replace(' ', '_')}" for key, value in wanted.items()} for tags in metrics)
        assert {"env:production" in line for line in datagrams if "carts" in line} == {True}
    else:
        resources = [span.attributes["resource"] for span in spans]
        sent = [
            {item.key: item.value.string_value for item in group.resource.attributes}
            for request in requests
            for group in request.resource_metrics
        ]
        assert {each["deployment.environment.name"] for each in (*resources, *sent)} == {"production"}
        assert {each["service.name"] for each in sent} == {"checkout"}
        assert {(resource["service.version"], resource["team"], resource["tier"]) for resource in resources} == {
            ("4.2.0", "pay", "one two")
        }


def test_the_code_comes_first_then_ours_then_datadogs() -> None:
    """The documented order, for each setting that has several sources; an empty variable counts as not set."""
    everything = {**DATADOG, "OTEL_SERVICE_NAME": "o", "OTEL_RESOURCE_ATTRIBUTES": "deployment.environment=staging"}
    assert from_env("named", everything).service == "named"
    assert from_env("", everything).service == "checkout"
    assert from_env("", {**everything, "DD_SERVICE": ""}).service == "o"
    assert from_env("x", {**everything, "SIGHTLINE_ENV": "eu"}).env == "eu"
    assert from_env("x", {**everything, "SIGHTLINE_ENV": "", "DD_ENV": ""}).env == "staging"
    assert from_env("x", {"DD_TAGS": "env:qa version:7 a:b:c"}).env == "qa"
    assert from_env("x", {"DD_TAGS": "env:qa version:7 a:b:c"}).tags == (("a", "b:c"),)
    assert from_env("x", {}).env == "demo"


def test_a_service_without_a_name_is_refused() -> None:
    """The error says where a name can come from."""
    with pytest.raises(SightlineError, match="no name") as caught:
        from_env("", {})
    assert "DD_SERVICE" in caught.value.help


@pytest.mark.parametrize(
    ("variables", "agent", "dogstatsd"),
    [
        ({}, "http://127.0.0.1:8126", "udp://127.0.0.1:8125"),
        ({"DD_AGENT_HOST": "10.0.0.7"}, "http://10.0.0.7:8126", "udp://10.0.0.7:8125"),
        ({"DD_AGENT_HOST": "fd00::7"}, "http://[fd00::7]:8126", "udp://[fd00::7]:8125"),
        (
            {"DD_AGENT_HOST": "agent", "DD_TRACE_AGENT_PORT": "9126", "DD_DOGSTATSD_PORT": "9125"},
            "http://agent:9126",
            "udp://agent:9125",
        ),
        (
            {"DD_TRACE_AGENT_URL": "unix:///run/apm", "DD_DOGSTATSD_URL": "unix:///run/dsd", "DD_AGENT_HOST": "agent"},
            "unix:///run/apm",
            "unix:///run/dsd",
        ),
        ({"DD_AGENT_HOST": "agent", "SIGHTLINE_AGENT_URL": "http://x:1"}, "http://x:1", "udp://agent:8125"),
    ],
)
def test_the_agents_address(variables: dict[str, str], agent: str, dogstatsd: str) -> None:
    """As ddtrace and Datadog's DogStatsD client find it."""
    settings = from_env("x", variables)
    assert (settings.agent_url, settings.dogstatsd) == (agent, dogstatsd)


@pytest.mark.parametrize(
    ("variables", "traces", "metrics"),
    [
        ({}, "http://127.0.0.1:4318/v1/traces", "http://127.0.0.1:4318/v1/metrics"),
        ({"": "https://c.example/otlp/"}, "https://c.example/otlp/v1/traces", "https://c.example/otlp/v1/metrics"),
        ({"": "http://c:4317"}, "http://c:4318/v1/traces", "http://c:4318/v1/metrics"),
        ({"": "c:4317"}, "http://c:4318/v1/traces", "http://c:4318/v1/metrics"),
        ({"TRACES_": "http://t:4317"}, "http://t:4318/v1/traces", "http://127.0.0.1:4318/v1/metrics"),
        ({"": "http://c:1", "TRACES_": "http://t:2/spans"}, "http://t:2/spans", "http://c:1/v1/metrics"),
        ({"": "http://c:1", "METRICS_": "http://m:2/m"}, "http://c:1/v1/traces", "http://m:2/m"),
    ],
)
def test_the_otlp_endpoints(variables: dict[str, str], traces: str, metrics: str) -> None:
    """As the specification of the exporters has them; the port of gRPC becomes that of HTTP, which we send."""
    named = {f"OTEL_EXPORTER_OTLP_{signal}ENDPOINT": url for signal, url in variables.items()}
    settings = from_env("x", named)
    assert (settings.traces_endpoint, settings.metrics_endpoint) == (traces, metrics)
    ours = from_env("x", {**named, "SIGHTLINE_OTLP_URL": "http://ours:1/"})
    assert (ours.traces_endpoint, ours.metrics_endpoint) == ("http://ours:1/v1/traces", "http://ours:1/v1/metrics")


def test_http_on_the_port_of_grpc_is_kept_if_the_protocol_is_set() -> None:
    """With an explicit protocol, the port is not changed."""
    variables = {"OTEL_EXPORTER_OTLP_ENDPOINT": "http://c:4317", "OTEL_EXPORTER_OTLP_PROTOCOL": "http/protobuf"}
    assert from_env("x", variables).otlp_url == "http://c:4317"


def test_the_export_interval_is_in_milliseconds() -> None:
    """Ours, in seconds, comes first; nonsense is named with its variable."""
    assert from_env("x", {"OTEL_METRIC_EXPORT_INTERVAL": "5000"}).metrics_interval_s == 5
    assert (
        from_env("x", {"OTEL_METRIC_EXPORT_INTERVAL": "5000", "SIGHTLINE_METRICS_INTERVAL": "2"}).metrics_interval_s
        == 2
    )
    with pytest.raises(SightlineError) as caught:
        from_env("x", {"OTEL_METRIC_EXPORT_INTERVAL": "5s"})
    assert re.match("OTEL_METRIC_EXPORT_INTERVAL=5s", caught.value.where)


@pytest.mark.parametrize("url", ["localhost:8125", "udp://x:port", "unixstream:///run/dsd", "unix://"])
def test_an_address_that_dogstatsd_cannot_have_is_refused(url: str) -> None:
    """The error names the variable and the two forms."""
    with pytest.raises(SightlineError, match="invalid address") as caught:
        address(url)
    assert url in caught.value.where
    assert address("unixgram:///run/dsd") == {"socket_path": "/run/dsd"}
