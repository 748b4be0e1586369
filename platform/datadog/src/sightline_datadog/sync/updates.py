"""Completes the body of an update, so that it changes exactly what the plan shows.

Datadog resets some fields that an update leaves out, and keeps others. Fields that a plan ignores must therefore be
sent back, and some that it removes must be sent empty.
"""

from collections.abc import Callable, Mapping
from typing import Any

from sightline_datadog.documents import Kind
from sightline_datadog.normalise.common import without_empty, without_null
from sightline_datadog.normalise.monitor import ASSET_EXTRAS
from sightline_datadog.normalise.synthetics import SERVER_CHOICES
from sightline_datadog.schema.loader import root, schema

type Body = Mapping[str, Any]


def complete(kind: Kind, body: Body, remote: Body) -> Body:
    """Return the body to send for an update of `remote`."""
    return _COMPLETERS[kind](body, remote) if kind in _COMPLETERS else body


def _monitor(body: Body, remote: Body) -> Body:
    # Downloads have these fields empty. Sending them would end mutes, and remove roles and assets.
    kept = without_empty(body, ("assets",))
    if "assets" in kept:
        extras = {
            asset.get("url"): {name: asset[name] for name in ASSET_EXTRAS if asset.get(name)}
            for asset in remote.get("assets") or ()
        }
        kept["assets"] = [extras.get(asset.get("url"), {}) | asset for asset in kept["assets"]]
    if kept.get("restricted_roles") is None:
        kept.pop("restricted_roles", None)
    return kept | {"options": without_empty(_options(Kind.MONITOR, body, remote), ("silenced",))}


def _synthetics(body: Body, remote: Body) -> Body:
    kept = {name: remote[name] for name in SERVER_CHOICES if remote.get(name) and not body.get(name)}
    if remote.get("steps") and not body.get("steps"):
        kept["steps"] = []
    options = _options(Kind.SYNTHETICS, body, remote)
    # Datadog adds this default, which its specification does not have.
    if (remote.get("options") or {}).get("bits_ai_auto_investigate") is False:
        options.setdefault("bits_ai_auto_investigate", False)
    return {**body, **kept, "options": options}


def _options(kind: Kind, body: Body, remote: Body) -> dict[str, Any]:
    """Return a body's options with the remote ones that are not in the specification, which no document can have."""
    fields = (schema().walker.shape(root(kind, body), body) or {}).get("has", {})
    return _keep_unknown(fields.get("options"), body.get("options") or {}, remote.get("options") or {})


def _keep_unknown(reference: Any, own: Body, remote: Body) -> dict[str, Any]:
    shape, kept = schema().walker.shape(reference, remote), dict(own)
    if shape is None or "rest" in shape:
        return kept
    for name, value in without_null(remote).items():
        if name not in shape.get("has", {}):
            kept.setdefault(name, value)
        elif isinstance(value, dict) and isinstance(own.get(name), dict):
            kept[name] = _keep_unknown(shape["has"][name], own[name], value)
    return kept


def _slo(body: Body, remote: Body) -> Body:
    """Keep which of several timeframes is the primary one."""
    thresholds = {threshold.get("timeframe"): threshold for threshold in body.get("thresholds") or ()}
    primary = thresholds.get(remote.get("timeframe"))
    if body.get("timeframe") or len(thresholds) < 2 or primary is None:
        return body
    numbers = {"target_threshold": primary.get("target"), "warning_threshold": primary.get("warning")}
    return {**body, "timeframe": primary["timeframe"], **without_null(numbers)}


def _dashboard(body: Body, remote: Body) -> Body:
    kept = dict(body)
    if remote.get("experience_type") and not body.get("experience_type"):
        kept["experience_type"] = remote["experience_type"]
    if remote.get("is_read_only") and not remote.get("restricted_roles") and not body.get("restricted_roles"):
        kept["is_read_only"] = True
    if remote.get("tags") and not body.get("tags"):
        kept["tags"] = []
    return kept


def _powerpack(body: Body, remote: Body) -> Body:
    layout = (remote.get("group_widget") or {}).get("layout")
    return {**body, "group_widget": {"layout": layout, **body["group_widget"]}} if layout else body


def _downtime(body: Body, remote: Body) -> Body:
    """Keep the start where the document has none: the downtime would start now."""
    schedule, current = dict(body.get("schedule") or {}), remote.get("schedule") or {}
    if schedule.get("recurrences"):
        starts = {index: rule.get("start") for index, rule in enumerate(current.get("recurrences") or ())}
        schedule["recurrences"] = [
            without_null({**rule, "start": rule.get("start") or starts.get(index)})
            for index, rule in enumerate(schedule["recurrences"])
        ]
    else:
        schedule.setdefault("end", None)
        if remote.get("status") == "scheduled" and current.get("start") and not schedule.get("start"):
            schedule["start"] = current["start"]
    return {**body, "schedule": schedule}


_COMPLETERS: dict[Kind, Callable[[Body, Body], Body]] = {
    Kind.MONITOR: _monitor,
    Kind.SYNTHETICS: _synthetics,
    Kind.SLO: _slo,
    Kind.DASHBOARD: _dashboard,
    Kind.POWERPACK: _powerpack,
    Kind.DOWNTIME: _downtime,
}
