"""What the collector sends is what Datadog's own check would send."""

from dataclasses import replace
from typing import Any

import pytest

from sightline_vault.client.health import Health
from sightline_vault.observability.metric_map import metrics
from sightline_vault.observability.metrics_collector import Collector, ServerStatus, parse_samples

TEXT = """\
# HELP vault_core_response_status_code vault_core_response_status_code
# TYPE vault_core_response_status_code counter
vault_core_response_status_code{code="200",type="2xx"} %d
vault_core_handle_request{quantile="0.5"} NaN
vault_core_handle_request{quantile="0.99"} 12.5
vault_core_handle_request_sum %d
vault_core_handle_request_count %d
vault_autopilot_healthy 1
vault_core_unsealed{cluster=""} 1
vault_not_in_the_map{a="b,c=\\"d\\""} 3 1700000000
"""
HEALTH = Health("https://localhost:8200", "active")


def sent(collector: Collector, status: ServerStatus) -> dict[str, Any]:
    return {each["metric"]: each for each in collector.series(status, 100)}


def test_gauges_quantiles_and_what_counters_grew_by_are_sent() -> None:
    """A counter has no first value but where it came later, and begins again after a restart; NaN is none."""
    collector = Collector(["env:prod"])
    first = sent(collector, ServerStatus("vault-0", HEALTH, TEXT % (10, 100, 4), 30.0))
    assert set(first) == {
        "vault.is_leader",
        "tls.days_left",
        "vault.vault.core.handle.request.quantile",
        "vault.vault.autopilot.healthy",
        "vault.vault.core.unsealed",
    }
    quantile = first["vault.vault.core.handle.request.quantile"]
    assert quantile["tags"] == ["env:prod", "pod_name:vault-0", "is_leader:true", "quantile:0.99"]
    assert quantile["points"] == [{"timestamp": 100, "value": 12.5}]
    second = sent(collector, ServerStatus("vault-0", HEALTH, TEXT % (25, 150, 6)))
    grown = {name: each["points"][0]["value"] for name, each in second.items() if each["type"] == 1}
    assert grown == {
        "vault.vault.core.response_status_code.count": 15,
        "vault.vault.core.handle.request.sum": 50,
        "vault.vault.core.handle.request.count": 2,
    }
    later = sent(collector, ServerStatus("vault-0", HEALTH, "vault_audit_sink_failure 2\n"))
    assert later["vault.vault.audit.sink.failure.count"]["points"][0]["value"] == 2
    third = sent(collector, ServerStatus("vault-0", HEALTH, TEXT % (3, 1, 1)))
    assert third["vault.vault.core.response_status_code.count"]["points"][0]["value"] == 3


def test_what_a_server_counted_before_it_led_is_not_sent() -> None:
    """It was sealed after a restart, and its readiness probes failed: that is no error of the API now."""
    collector, errors = Collector([]), 'vault_core_response_status_code{code="503",type="5xx"} %d\n'
    name = "vault.vault.core.response_status_code.count"
    sent(collector, ServerStatus("vault-0", HEALTH, errors % 1))
    standby = sent(collector, ServerStatus("vault-0", replace(HEALTH, state="standby"), ""))
    assert list(standby) == ["vault.is_leader"]
    assert name not in sent(collector, ServerStatus("vault-0", HEALTH, errors % 40))
    sent(collector, ServerStatus("vault-0", HEALTH, refused="Vault answered 500"))
    assert sent(collector, ServerStatus("vault-0", HEALTH, errors % 42))[name]["points"][0]["value"] == 2


@pytest.mark.parametrize(
    ("state", "critical"),
    [
        ("active", set()),
        ("standby", set()),
        ("sealed", {"vault.unsealed"}),
        ("uninitialised", {"vault.unsealed", "vault.initialized"}),
        ("disconnected", {"vault.in_cluster"}),
        ("removed", {"vault.in_cluster"}),
        ("silent", {"vault.can_connect"}),
    ],
)
def test_each_state_fails_its_own_service_check(state: str, critical: set[str]) -> None:
    """Only the leader has metrics, so the health of a server is what tells."""
    runs = Collector(["env:prod"]).checks(ServerStatus("vault-1", replace(HEALTH, state=state, why="why")), 100)
    assert {run["check"]: run["message"] for run in runs if run["status"]} == dict.fromkeys(critical, f"{state}: why")
    assert all(run["tags"] == ["env:prod", "pod_name:vault-1"] for run in runs)


def test_refused_metrics_are_reported_if_they_were_requested() -> None:
    """When no audit device can write, a server answers its health and nothing else."""
    for server, status in (
        (ServerStatus("vault-0", HEALTH, TEXT % (1, 1, 1)), 0),
        (ServerStatus("vault-0", HEALTH, refused="sys/metrics answers 500"), 2),
        (ServerStatus("vault-0", HEALTH), None),
    ):
        runs = {each["check"]: each for each in Collector([]).checks(server, 100)}
        assert (runs.get("vault.openmetrics.health") or {}).get("status") == status


def test_labels_may_contain_separators() -> None:
    """A comma, an equals sign and quotes inside of a value are its own."""
    found = {name: labels for name, labels, _ in parse_samples(TEXT % (1, 1, 1))}
    assert found["vault_not_in_the_map"] == ('a:b,c="d"',)


def test_every_metric_of_the_map_has_one_name_in_datadog() -> None:
    """The names are unique, and are those of Datadog's Vault check."""
    names = [each.datadog for each in metrics().values()]
    assert len(names) == len(set(names))
    assert all(name.startswith("vault.vault.") for name in names)
