"""What the SLOs of a project for Prometheus are about, and which alerts are theirs."""

import re
from collections.abc import Mapping

from sightline_investigation.alert_groups import Symptom
from sightline_slo.backends.prometheus.identity import ENV_LABEL
from sightline_slo.model import Backend, Severity, Slo

ID_LABELS = ("sloth_id", "slo")
"""The labels with an SLO's key. Sloth's alerts may also have a user's label `slo`."""
_ENV_LABELS = ("env", "environment")
_BUCKET = re.compile(r"""_(milliseconds|seconds)_bucket\s*\{[^}]*\ble\s*=~?\s*["'](\d+(?:\.\d+)?)""")


def name_service(slo: Slo) -> str:
    """Return the `service.name` of the spans that an SLO is about."""
    return slo.requests.service if slo.requests else slo.service_tags[0]


def read_symptom(slo: Slo, env: str) -> Symptom:
    """Return the requests that an SLO is about. A query of the user's own is about latency if it reads a histogram."""
    if slo.requests is None:
        text = " ".join(query.text for query in slo.sli[Backend.PROMETHEUS].queries)
        bucket = _BUCKET.search(text)
        slow_ms = float(bucket[2]) * (1000 if bucket[1] == "seconds" else 1) if bucket else None
        is_latency = "_bucket" in text or "histogram_fraction" in text
        return Symptom(
            env, name_service(slo), "", "latency" if is_latency else "errors", slo.kind != "journey", None, slow_ms
        )
    routes = [pattern.rpartition(" ")[2] for pattern in slo.requests.included]
    route = routes[0] if len(routes) == 1 and "*" not in routes[0] else ""
    if slo.requests.within_s is None:
        return Symptom(env, name_service(slo), route, "errors", has_requests=True)
    return Symptom(env, name_service(slo), route, "latency", has_requests=True, slow_ms=1000 * slo.requests.within_s)


def find_key(labels: Mapping[str, str]) -> str | None:
    """Return the key of the SLO whose rules have made an alert or a series."""
    return next((labels[name] for name in ID_LABELS if name in labels), None)


def is_in_environment(labels: Mapping[str, str], name: str, env: str, *, is_alone: bool) -> bool:
    """Whether an alert may be of an environment with this name and tag. Our own label decides alone."""
    if ENV_LABEL in labels:
        return labels[ENV_LABEL] in {name, env} or not (name or env)
    return is_alone or all(labels[label] in {name, env} for label in _ENV_LABELS if label in labels)


def is_page(labels: Mapping[str, str], slo: Slo) -> bool:
    """Whether an alert of an SLO is not known to be a ticket. A spec may give both other values of `severity`."""
    if "sloth_severity" in labels:
        return labels["sloth_severity"] == Severity.PAGE
    page, ticket = (slo.alerts[severity].labels.get("severity", str(severity)) for severity in Severity)
    return labels.get("severity") != ticket or page == ticket
