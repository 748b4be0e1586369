"""Jaeger's stable HTTP API, as in its `cmd/query/app/apiv3/http_gateway.go`. It has no paging and no count."""

from datetime import UTC, datetime, timedelta
from http import HTTPStatus
from urllib.parse import urlencode

from sightline_core.project.model import PrometheusServer
from sightline_investigation.model import ExampleSpan, Window
from sightline_slo.status.server_connection import Product, ServerConnection

JAEGER = Product("Jaeger", "SIGHTLINE_JAEGER_TOKEN", "SIGHTLINE_JAEGER_HEADERS", 16686)
NAME_JAEGER = "add `jaeger: {url: http://localhost:16686}` to sightline.yaml"
TIMEOUT_S = 15
_MAX_ANSWER_BYTES = 16 * 2**20
_SERVICES = "/api/v3/services"
_TRACES = "/api/v3/traces"
_EPOCH = datetime.fromtimestamp(0, UTC)


class JaegerApi:
    """Jaeger's query service. Its methods raise a `SightlineError` if it does not answer, refuses, or is no Jaeger."""

    def __init__(self, server: PrometheusServer, option: str = JAEGER.field) -> None:
        self._connection = ServerConnection(JAEGER, server, option, TIMEOUT_S, _MAX_ANSWER_BYTES)
        self.address = self._connection.address

    def list_services(self) -> list[str]:
        """Return the services that have had traces."""
        return self._connection.get_json(_SERVICES, lambda answer: sorted(map(str, answer.get("services") or ())))

    def search(self, service: str, time: Window, limit: int) -> bytes | None:
        """Return at most `limit` whole traces in which a span of the service begins in a time; None if there is none.

        They are OTLP JSON inside `result`. Which ones a capped search returns depends on the store.
        """
        query = {
            "query.service_name": service,
            "query.start_time_min": _format_time(time.start),
            "query.start_time_max": _format_time(time.end),
            "query.num_traces": limit,
        }
        response = self._connection.get(f"{_TRACES}?{urlencode(query, errors='replace')}")
        # Any other 404 is that of a proxy, or of a wrong path.
        if response.status == HTTPStatus.NOT_FOUND and b"No traces found" in response.data:
            return None
        if not response.ok:
            raise self._connection.make_refusal(_TRACES, response)
        if not response.data.lstrip().startswith(b"{"):
            raise self._connection.make_wrong_server_error(_TRACES)
        return response.data

    def link(self, span: ExampleSpan) -> str:
        """Return the page of a span's trace, as in `components/TracePage/url` of jaeger-ui."""
        return f"{self._connection.public_address}/trace/{span.trace_id}?uiFind={span.span_id}"


def _format_time(at: int) -> str:
    return (_EPOCH + timedelta(milliseconds=at)).isoformat(timespec="milliseconds")
