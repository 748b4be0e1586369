"""Turns findings into the bodies of Datadog's intake.

They have the time at which they are sent: Datadog refuses events and logs after 18 hours, and a monitor would not see
one that arrives after an outage. The times of the activity are attributes.
"""

from __future__ import annotations

from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from sightline_core.outputs.markdown import flat
from sightline_core.outputs.times import format_timestamp
from sightline_secops.model.incidents import Incident
from sightline_secops.runtime.health import SERVICE, list_tags
from sightline_secops.runtime.text import describe_finding
from sightline_secops.sigma.plain_text import to_plain_text

if TYPE_CHECKING:
    from sightline_secops.runtime.findings import Finding
    from sightline_secops.runtime.outbox import Item

_MAX_TEXT_LENGTH = 4000
_MAX_LOGGED_STEPS = 20


def build_log(item: Item, env: str, now: float) -> dict[str, Any]:
    """Return an item of `POST /api/v2/logs`, with the attribute `incident` or `sigma`."""
    finding = item.finding
    details = asdict(finding) | {"start": format_timestamp(finding.start), "end": format_timestamp(finding.end)}
    if isinstance(finding, Incident):
        strongest = sorted(details["timeline"], key=lambda step: -step["score"])[:_MAX_LOGGED_STEPS]
        details["timeline"] = sorted(strongest, key=lambda step: step["start"])
    return {
        "ddsource": "sightline",
        "service": SERVICE,
        "ddtags": ",".join(list_tags(env)),
        "timestamp": int(now * 1000),
        "status": _choose_level(finding) if item.notify else "info",
        "message": _write_title(finding),
        "notify": item.notify,
        "incident" if isinstance(finding, Incident) else "sigma": details,
    }


def build_event(finding: Finding, env: str, now: float) -> dict[str, Any]:
    """Return the body of `POST /api/v1/events`."""
    text = to_plain_text("\n".join(describe_finding(finding, steps=5)))
    if isinstance(finding, Incident):
        tags = [f"severity:{finding.severity}", *(f"technique:{technique.id}" for technique in finding.techniques[:10])]
    else:
        tags = [f"severity:{finding.level}", f"rule:{finding.rule}"]
    return {
        "title": _write_title(finding),
        "text": text if len(text) <= _MAX_TEXT_LENGTH else text[: _MAX_TEXT_LENGTH - 1] + "…",
        "date_happened": int(now),
        "alert_type": _choose_level(finding),
        "aggregation_key": finding.id[:100],
        "tags": list_tags(env, *tags),
    }


def _write_title(finding: Finding) -> str:
    """Return a line that names the actor. Monitors quote it, so it must be safe in their messages."""
    if isinstance(finding, Incident):
        return to_plain_text(flat(f"Incident {finding.id}: {finding.title}", 300))
    return to_plain_text(
        flat(f"Sigma rule matched ({finding.id}): {finding.title}: {finding.actor or 'other actors'}", 300)
    )


def _choose_level(finding: Finding) -> str:
    return "warning" if (finding.severity if isinstance(finding, Incident) else finding.level) == "medium" else "error"
