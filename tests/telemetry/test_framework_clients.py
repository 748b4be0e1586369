"""The test clients of Django, Flask and Starlette, and httpx's transport, report what a server would."""

from collections import Counter

import pytest

from tests.telemetry.receivers import receiver
from tests.telemetry.servers import LAUNCHERS, count, read_log, running

pytestmark = pytest.mark.slow

REQUESTS = {
    "/stream?unread=1": ("/stream", 200),
    "/items/1?": ("/items/:id", 200),
    "/nowhere?": ("unmatched", 404),
    "/stream?": ("/stream", 200),
    "/stream?fail=1": ("/stream", 500),
    "/boom?": ("/boom", 500),
}
REFUSED_BY_MIDDLEWARE = {"/shops/bern/v1/items/7?refuse=1": ("/shops/:shop/v1/items/:id", 503)}


@pytest.mark.costly_except("django-common-False-ddtrace", "flask-common-False-otel")
@pytest.mark.parametrize("mode", LAUNCHERS)
@pytest.mark.parametrize(
    ("framework", "first_import", "launched"),
    [
        ("django", "common", False),
        ("django", "django.test", False),
        ("django", "common", True),
        ("fastapi", "common", False),
        ("flask", "common", False),
    ],
)
def test_each_request_is_counted_traced_and_logged_once(framework, first_import, launched, mode, tmp_path):
    """Also if `django.test` is imported before the telemetry is configured, which itself never imports it."""
    requests = REQUESTS if framework == "flask" else REQUESTS | REFUSED_BY_MIDDLEWARE
    launcher = LAUNCHERS[mode] if launched else ""
    command = f"{launcher} python -m client_suite {framework} {first_import} {' '.join(requests)} /healthz?"
    # ddtrace's span of httpx would replace the header that names the trace.
    with receiver() as state, running(command, tmp_path, state, mode, DD_TRACE_HTTPX_ENABLED="false") as process:
        assert process.wait(100) == 0
    lines = read_log(tmp_path, message="sent")
    sent = {line["trace"]: requests[line["path"]] for line in lines if line["path"] in requests}

    wanted = Counter((route, f"{status // 100}xx") for route, status in requests.values())
    assert count(state, "http.server.requests", "http.route", "status_class") == wanted + wanted
    logged = [(line["trace_id"], (line["route"], line["status"])) for line in read_log(tmp_path, message="request")]
    assert sorted(logged) == sorted(sent.items())
    assert {line["trace_id"] == line["wanted"] for line in read_log(tmp_path, message="note")} == {True}
    assert not [line for line in read_log(tmp_path) if line["logger"].startswith("opentelemetry")]
    entries = [span for span in state.spans() if span.kind == "server" and span.trace_id in sent]
    assert sorted(span.trace_id for span in entries) == sorted(sent)
    if launched or framework == "flask":
        return  # the tracer's own integration opens and ends these spans
    assert not [line for line in lines if "trace_id" in line], "a request's span stayed active in the test"
    assert {span.trace_id for span in state.spans()} == set(sent)
    for span in entries:
        route, status = sent[span.trace_id]
        assert (span.resource, span.error) == (f"GET {route}".removesuffix(" unmatched"), status >= 500)
