"""The example of the service kit's README runs as it is, and its telemetry passes an agent or a collector."""

from pathlib import Path

import pytest
import urllib3

from tests.support.intakes import LocalBackend
from tests.support.process import process
from tests.support.service import TOKEN
from tests.support.waiting import wait_until
from tests.telemetry.scripts import write_examples

PAGE = (Path(__file__).parents[2] / "docs/telemetry/services.md").read_text()


@pytest.mark.costly_except("sqlite-otel-collector_url", "postgres-ddtrace-agent_url")
@pytest.mark.slow
@pytest.mark.parametrize(("mode", "intake"), [("ddtrace", "agent_url"), ("otel", "collector_url")])
def test_traces_kpis_and_faults_arrive(
    request: pytest.FixtureRequest, local_backend: LocalBackend, database_url: str, mode: str, intake: str
) -> None:
    """Two rentals and an injected fault are a KPI of 2 and three traces with their SQL, one of them with the fault."""
    folder, intake_url = request.getfixturevalue("tmp_path"), request.getfixturevalue(intake)
    write_examples(PAGE, folder)
    environ = {
        "PYTHONPATH": str(folder),
        "SIGHTLINE_TELEMETRY": mode,
        "SIGHTLINE_AGENT_URL": intake_url,
        "SIGHTLINE_OTLP_URL": intake_url,
        "SIGHTLINE_DOGSTATSD": f"udp://{local_backend.dogstatsd}",
        "SIGHTLINE_DATABASE_URL": database_url,
    }
    with process("rentals", folder, environ, package="rentals") as service, urllib3.PoolManager(retries=False) as http:

        def rent(bike: str) -> int:
            return http.request("POST", f"{service.url}/rentals", json={"bike": bike}).status

        assert [rent("b1"), rent("b2")] == [201, 201]
        http.request("PUT", f"{service.url}/admin/faults/jammed_lock", headers={"Authorization": f"Bearer {TOKEN}"})
        assert rent("b3") == 503

    def list_rentals() -> list[str]:
        traces = local_backend.list_traces("rentals")
        return [trace["trace_id"] for trace in traces if trace["resource"] == "POST /rentals"]

    wait_until(lambda: local_backend.sum_points("sum:rentals.started{service:rentals,env:test}.as_count()") == 2)
    wait_until(lambda: len(list_rentals()) == 3)
    # The switch is no request of a customer.
    wait_until(lambda: local_backend.sum_points("sum:http.server.requests{service:rentals}.as_count()") == 3)
    assert [trace for trace in local_backend.list_traces("rentals") if "/admin" in trace["resource"]] == []
    spans = [str(local_backend.get(f"/api/local/v1/traces/{trace_id}")["spans"]) for trace_id in list_rentals()]
    assert sum("INSERT INTO rental" in text for text in spans) == 2
    assert sum("jammed_lock" in text for text in spans) == 1
