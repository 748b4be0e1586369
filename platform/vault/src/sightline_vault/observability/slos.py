"""The SLOs of Vault's API, in the native format of `sightline slo`."""

from typing import Any

from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import Naming
from sightline_vault.observability.metric_map import datadog_name, metrics
from sightline_vault.observability.metrics_collector import IS_LEADER

AVAILABILITY, LATENCY = "availability", "latency"
_MIN_REQUESTS = 300
"""The number of requests in 5 minutes from which their latency counts."""

_SCENARIOS = (
    {
        "name": "no leader for 5 minutes",
        "traffic": "600/m",
        "errors": "100%x5m 0x3h",
        "expect": {"page": "1m..1m", "ticket": "10m..10m"},
    },
)


def keys(spec: VaultClusterSpec) -> tuple[str, str]:
    """Return the document keys of both SLOs."""
    return f"{spec.name}-{AVAILABILITY}", f"{spec.name}-{LATENCY}"


def slos(spec: VaultClusterSpec) -> dict[str, Any]:
    """Return the SLO file (`version: sightline/v1`)."""
    naming, alerts = Naming(spec), spec.alerts
    alerting = {"page_alert": {"notify": [*alerts.page]}, "ticket_alert": {"notify": [*alerts.ticket]}}
    where = f"env:{spec.env},service:{spec.name}"
    handled = datadog_name("vault_core_handle_request")
    # In an idle cluster, the 99th percentile is the duration of the only request, such as a snapshot.
    busy = f"clamp_max(cutoff_min(sum:{handled}.count{{{where}}}.as_count(), {_MIN_REQUESTS}), 1)"
    return {
        "version": "sightline/v1",
        "service": spec.name,
        "labels": {"team": spec.team, "env": spec.env},
        "slos": [
            {
                "name": AVAILABILITY,
                "description": "Requests without a server error (5xx). Denied requests count as successful.",
                "objective": 99.9,
                "runbook": naming.runbook("no-leader"),
                "sli": _availability(spec, where),
                "alerting": {"name": "VaultUnavailable", **alerting},
                **({"tests": list(_SCENARIOS)} if spec.software.product == "vault" else {}),
            },
            {
                "name": LATENCY,
                "description": f"Time in which the 99th percentile of the latency was at most {alerts.latency_ms} ms.",
                "objective": 99.5,
                "runbook": naming.runbook("slow-commits"),
                "sli": {
                    "time_slice": {
                        "datadog": f"max:{handled}.quantile{{{where},quantile:0.99}} * {busy}",
                        "comparator": "<=",
                        "threshold": alerts.latency_ms,
                    }
                },
                "alerting": {"name": "VaultSlow", **alerting},
            },
        ],
    }


def _availability(spec: VaultClusterSpec, where: str) -> dict[str, Any]:
    counted = metrics()["vault_core_response_status_code"]
    if spec.software.product == "openbao" and not counted.openbao:
        # OpenBao has no metric for status codes, so the time with a leader is used.
        led = {"datadog": f"sum:{IS_LEADER}{{{where}}}", "comparator": ">=", "threshold": 1, "slice": "1m"}
        return {"time_slice": led}
    failed = f"sum:{counted.datadog}.count{{{where},type:5xx}}.as_count()"
    total = f"sum:{counted.datadog}.count{{{where}}}.as_count()"
    return {"events": {"datadog": {"error_query": failed, "total_query": total}}}
