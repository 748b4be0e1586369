"""Makes one alert of the windows of an SLO's page, as Alertmanager's routes do."""

import zlib
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from sightline_core.lookup_indexes import group_by
from sightline_investigation.alert_groups import Alert, Symptom
from sightline_investigation.sources.jaeger.stack import Stack
from sightline_investigation.sources.prometheus.alertmanager import FiringAlert
from sightline_investigation.sources.prometheus.slos import ID_LABELS, find_key, is_page, read_symptom

_OF_WINDOWS = frozenset({"window", "long_window", "short_window", "sloth_window", "alertstate", "__name__"})
_SERVICE_LABELS = ("service_name", "service", "job")


class Page(NamedTuple):
    """An alert, and whether Alertmanager suppresses all of its windows."""

    alert: Alert
    is_muted: bool


def list_pages(stack: Stack, alerts: Sequence[FiringAlert], tags: Sequence[str] = ()) -> Iterator[Page]:
    """Yield the pages of an environment's SLOs; with `tags`, its alerts that have all these labels instead."""
    slos = {slo.key: slo for slo in stack.slos}
    for group, windows in group_by(alerts, lambda alert: name_group(alert.labels)).items():
        first = min(windows, key=lambda alert: alert.since)
        labels = first.labels
        slo = slos.get(find_key(labels) or "")
        is_chosen = all(has_tag(group, tag) for tag in tags) if tags else slo and is_page(labels, slo)
        if is_chosen and stack.includes(labels):
            symptom = read_symptom(slo, stack.env) if slo else _guess_symptom(labels, stack.env)
            alert = Alert(to_monitor_id(labels.get("alertname", "")), group, first.title, first.since, symptom)
            yield Page(alert, all(window.is_suppressed for window in windows))


def name_group(labels: Mapping[str, str]) -> str:
    """Return the labels that all windows of an alert have, as `name:value,name:value`."""
    return ",".join(f"{name}:{value}" for name, value in sorted(labels.items()) if name not in _OF_WINDOWS)


def has_tag(group: str, tag: str) -> bool:
    """Whether a group has a label with a value, given as `name:value`."""
    return f",{tag}," in f",{group},"


def list_keys(stack: Stack, alerts: Sequence[Alert]) -> list[str]:
    """Return the keys of the SLOs that some alerts are about."""
    groups = [alert.group for alert in alerts]
    return [
        slo.key
        for slo in stack.slos
        if any(has_tag(group, f"{label}:{slo.key}") for group in groups for label in ID_LABELS)
    ]


def to_monitor_id(name: str) -> int:
    """Return a number for a rule, which has none."""
    return zlib.crc32(name.encode(errors="replace"))


def _guess_symptom(labels: Mapping[str, str], env: str) -> Symptom:
    """An alert does not name its query, so only its name tells whether it is about latency."""
    service = next((labels[name].rpartition("/")[2] for name in _SERVICE_LABELS if name in labels), "")
    name = labels.get("alertname", "").lower()
    is_latency = any(word in name for word in ("latency", "slow", "duration"))
    return Symptom(env, service, "", "latency" if is_latency else "errors", bool(service))
