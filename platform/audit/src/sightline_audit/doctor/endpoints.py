"""Tries each request that `investigate`, the watcher and `slo report` need, before an incident does."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from sightline_audit.doctor.verdicts import Verdict
from sightline_core.outputs.times import format_timestamp
from sightline_core.typed_values import pick_list, pick_text
from sightline_datadog.answers import DEPENDENCIES_PATH
from sightline_datadog.documents import Kind
from sightline_datadog.series import QUERY_PATH
from sightline_datadog.sync.endpoints import ENDPOINTS
from sightline_datadog.transport_protocol import Answer, Transport

_WINDOW_S = 900
_INVESTIGATE = "`investigate` and the watcher"
_REPORT = "`slo report`"
_ALL = "`investigate`, the watcher and `slo report`"


class Probe(NamedTuple):
    """A small request to an endpoint, the scope that it needs, and the commands that use it."""

    path: str
    scope: str
    users: str
    query: Mapping[str, object] | None = None
    body: object = None


def list_probes(env: str, now: int) -> list[Probe]:
    """Return the probes; `{id}` in a path stands for any SLO."""
    start = now - _WINDOW_S
    search = {"filter": {"query": "*", "from": str(1000 * start), "to": str(1000 * now)}, "page": {"limit": 1}}
    spans = {"data": {"type": "search_request", "attributes": search}}
    times = {"from": format_timestamp(start), "to": format_timestamp(now), "limit": 1}
    deployments = {"data": {"type": "dora_deployments_list_request", "attributes": times}}
    return [
        Probe(ENDPOINTS[Kind.MONITOR].page(0).path, "monitors_read", _INVESTIGATE, {"page": 0, "page_size": 1}),
        Probe(QUERY_PATH, "timeseries_query", _ALL, {"query": "avg:system.cpu.user{*}", "from": start, "to": now}),
        Probe("/api/v1/metrics", "metrics_read", _INVESTIGATE, {"from": start}),
        Probe("/api/v2/apm/services", "apm_read", _INVESTIGATE, {"filter[env]": "*"}),
        Probe(DEPENDENCIES_PATH, "apm_read", _INVESTIGATE, {"env": env, "start": start, "end": now}),
        Probe("/api/v2/spans/events/search", "apm_read", _INVESTIGATE, body=spans),
        Probe("/api/v2/logs/events/search", "logs_read_data", _INVESTIGATE, body=search),
        Probe("/api/v2/events/search", "events_read", _INVESTIGATE, body=search),
        Probe("/api/v2/dora/deployments", "dora_metrics_read", _INVESTIGATE, body=deployments),
        Probe("/api/v1/slo", "slos_read", _ALL, {"limit": 1}),
        Probe("/api/v1/slo/search", "slos_read", _REPORT, {"page[size]": 1}),
        Probe("/api/v1/slo/correction", "slos_read", _REPORT, {"limit": 1}),
        Probe("/api/v1/slo/{id}/history", "slos_read", _REPORT, {"from_ts": start, "to_ts": now}),
    ]


def check_endpoints(transport: Transport, env: str, now: int) -> Iterator[Verdict]:
    """Yield a verdict for each endpoint. Its message has nothing of the organisation but the rate limit."""
    slo_id = ""
    for probe in list_probes(env, now):
        if "{id}" in probe.path and not slo_id:
            yield Verdict("unknown", "endpoint", f"{probe.path}: there is no SLO to ask for")
            continue
        query = [(name, str(value)) for name, value in (probe.query or {}).items()]
        method = "POST" if probe.body else "GET"
        answer = transport.request(method, probe.path.format(id=slo_id), query=query, body=probe.body)
        if probe.path == "/api/v1/slo":
            slo_id = next((pick_text(slo, "id") for slo in pick_list(answer.body, "data")), "")
        if answer.ok:
            yield Verdict("ok", "endpoint", probe.path + _describe_limit(answer))
        else:
            fix = f"give their application key the scope {probe.scope}" if answer.status == 403 else answer.errors
            yield Verdict("warning", "endpoint", f"{probe.path}: status {answer.status}; needed by {probe.users}", fix)


def _describe_limit(answer: Answer) -> str:
    limit = answer.headers.get("x-ratelimit-limit", "")
    period = answer.headers.get("x-ratelimit-period", "")
    return f" ({limit} requests in {period} s)" if limit.isdecimal() and period.isdecimal() else ""
