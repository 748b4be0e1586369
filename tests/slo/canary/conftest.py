"""A local backend with the SLOs and the spans of several releases, sent as a tracer sends them."""

import itertools
import time

import pytest

from sightline_core.cli import run
from tests.slo.canary.builders import Traffic, new, stable

SLOW_NS = 900_000_000
STATUSES = {"3xx": 302, "4xx": 401}
SPEC = """\
version: sightline/v1
service: {service}
slos:
  - name: availability
    objective: 95
    sli: {{apm: {{env: "${{env}}", operation: flask.request}}}}
  - name: latency
    objective: 90
    sli: {{apm: {{env: "${{env}}", operation: flask.request, measure: latency, within: 300ms}}}}
"""
USUAL = stable(20, 0, first=30)
RELEASES = {
    "good": [USUAL, new(20)],
    "failing": [USUAL, new(10), new(10, 10, endpoint="/refund")],
    "slow": [USUAL, new(20, 15)],
    "quiet": [stable(2, 0, first=30), new(1, first=5)],
    "built": [USUAL, Traffic("1.1+Build 7", 15, 1, 20, 15)],
    "staged": [USUAL, new(20, env="staging")],
    "rejecting": [USUAL, new(20, rejected=20)],
    "redirecting": [USUAL, new(20, rejected=20, status="3xx")],
    "grpc": [USUAL, new(20, rejected=20)],
    "stalling": [stable(50, 0, first=30), new(50, 1)],
    "silent": [USUAL, stable(20, 0, first=30, endpoint="/a"), new(20)],
    "one-route": [stable(200, 0, first=20), stable(6, 0, 20, endpoint="/a"), new(100), new(3, 3, endpoint="/a")],
    "probed": [stable(20, 0, 30, endpoint="/healthz"), new(20, endpoint="/healthz")],
    "dying": [USUAL, new(20)],
    "hashed": [Traffic("6b7f9c", 30, 1, 20), Traffic("84d5cc", 15, 1, 20)],
    "stepped": [],
    "small": [],
}
"""The bad requests of `slow` and `stalling` are slow; all others fail."""
_IDS = itertools.count(1)


def send_spans(backend, service, traffic):
    from msgspec import msgpack

    now = int(time.time()) // 10 * 10
    traces = []
    for part in traffic:
        meta = {"env": part.env or "prod", "span.kind": "server", "version": part.version}
        method = "GET" if "health" in part.endpoint else "POST"
        common = {"service": service, "name": "flask.request", "resource": f"{method} {part.endpoint}"}
        for second, number in itertools.product(part.list_minutes(now), range(part.total)):
            is_slow = number < part.bad and service in {"slow", "stalling"}
            span = {"trace_id": next(_IDS), "span_id": 1, "start": second * 10**9, "metrics": {"_dd.top_level": 1}}
            span |= {"error": int(number < part.bad and not is_slow), "duration": SLOW_NS if is_slow else 10**7}
            status = 500 if span["error"] else STATUSES[part.status] if number < part.rejected else 200
            span["meta"] = meta | {"http.status_code": str(status)}
            if service == "grpc":
                span["meta"] = meta | {"grpc.status.code": "StatusCode.OK" if status == 200 else "UNAUTHENTICATED"}
            traces.append([common | span])
    answer = backend.send("agent", "PUT", "/v0.4/traces", msgpack.encode(traces), content_type="application/msgpack")
    assert answer.status == 200
    backend.store.flush()


@pytest.fixture(scope="module")
def releases(tmp_path_factory):
    """Each name of `RELEASES` is a service with two SLOs in `prod`."""
    pytest.importorskip("starlette", reason="the extra `local` is not in this environment")
    from tests.local.kit import running

    folder = tmp_path_factory.mktemp("canary")
    (folder / "slos.yaml").write_text("---\n".join(SPEC.format(service=service) for service in RELEASES))
    with running(folder / "data", is_strict=True) as backend, pytest.MonkeyPatch.context() as patch:
        patch.setenv("DD_HOST", backend.addresses["api"])
        assert run(["slo", "push", str(folder / "slos.yaml"), "--project", "canary", "--var", "env=prod", "--yes"]) == 0
        for service, traffic in RELEASES.items():
            send_spans(backend, service, traffic)
        yield backend
