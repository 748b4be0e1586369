"""The SLOs of admission, in the native format of `sightline slo`."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_signing.monitoring.metrics import Counts
from sightline_signing.monitoring.monitors import SERVICE, UNAVAILABLE, describe_failure

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from sightline_signing.monitoring.monitors import Routing
    from sightline_signing.policy.admission import Admission

_TESTS = (
    {"name": "away for an hour", "traffic": "10/m", "errors": "100%x1h 0x3h", "expect": {"ticket": "1m..1h"}},
    {"name": "one failure", "traffic": "10/m", "errors": "10%x1m 0x3h", "expect": {"ticket": "none"}},
)


def build_slos(admission: Admission, clusters: Sequence[str], routing: Routing) -> dict[str, Any]:
    """Return the SLO file, with two SLOs for each cluster."""
    slos = [each for cluster in clusters for each in _build_pair(admission, Counts(cluster), routing)]
    return {"version": "sightline/v1", "service": SERVICE, "labels": {"team": routing.team}, "slos": slos}


def _build_pair(admission: Admission, counts: Counts, routing: Routing) -> Iterator[dict[str, Any]]:
    subjects = (
        ("availability", "Calls of the API server that Kyverno answered", counts.unanswered, counts.count_calls()),
        ("verification", "Rules that Kyverno could evaluate", counts.errors, counts.count_results()),
    )
    for name, good, errors, total in subjects:
        yield {
            "name": f"{name}-{counts.cluster}",
            "description": f"{good}, whatever the verdict. Otherwise: {describe_failure(admission)}",
            "objective": 99.5,
            "labels": {"env": counts.cluster},
            "runbook": routing.link(UNAVAILABLE),
            "sli": {"events": {"datadog": {"error_query": errors, "total_query": total}}},
            "alerting": {
                "name": f"Admission{name.title()}",
                # Pods start too seldom for short windows, in which one failure burns fast. The monitors page instead.
                "page_alert": {"disable": True},
                "ticket_alert": {"notify": list(routing.notify)} if routing.notify else {},
            },
            "tests": list(_TESTS),
        }
