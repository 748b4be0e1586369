"""Normalises monitors."""

from collections.abc import Mapping
from typing import Any

from sightline_datadog.normalise.common import sort_texts, to_floats, without, without_empty

SERVER_FIELDS = (
    "id", "org_id", "creator", "created", "created_at", "modified", "deleted", "multi", "overall_state",
    "overall_state_modified", "restriction_policy", "matching_downtimes", "state", "run_as", "restricted",
    "classification",
)  # fmt: skip
"""Fields that only the server sets; it accepts them in exported monitors, and ignores them."""

PUBLISHED = "published"
"""The `draft_status` of a monitor that notifies."""

ASSET_EXTRAS = ("template_variables", "options")
"""Fields of assets that answers have, but the specification does not."""

OPTION_DEFAULTS: dict[str, Any] = {
    "silenced": {},
    "thresholds": {},  # returned for composites, which have none
    "new_host_delay": 300,
    "evaluation_delay": 0,
    "notify_no_data": False,
    "notify_audit": False,
    "include_tags": True,
    "groupby_simple_monitor": False,
    "avalanche_window": 20,
    "locked": False,
    "on_missing_data": "default",
}
"""The values of options that are left out."""


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the server's fields, and options with their default value.

    `query alert` becomes `metric alert`: the server treats them as one type.
    """
    kept = without_empty(without(body, SERVER_FIELDS), ("priority", "message", "assets"))
    if kept.get("restricted_roles", 0) is None:
        del kept["restricted_roles"]
    if kept.get("draft_status") in (None, PUBLISHED):
        kept.pop("draft_status", None)
    if kept.get("type") == "query alert":
        kept["type"] = "metric alert"
    if kept.get("priority") == 0:  # how Terraform writes "no priority"
        del kept["priority"]
    for field in ("query", "message", "name"):
        if isinstance(kept.get(field), str):
            kept[field] = kept[field].strip()
    kept["tags"] = sort_texts(body.get("tags"))
    kept["options"] = _options(body.get("options") or {})
    return kept


def _options(options: Mapping[str, Any]) -> dict[str, Any]:
    kept = {
        key: value
        for key, value in options.items()
        if value is not None and not (key in OPTION_DEFAULTS and value == OPTION_DEFAULTS[key])
    }
    if isinstance(kept.get("escalation_message"), str):
        kept["escalation_message"] = kept["escalation_message"].strip()
    if isinstance(kept.get("thresholds"), dict):
        kept["thresholds"] = to_floats(kept["thresholds"])
    return kept


def reconcile(before: dict[str, Any], after: dict[str, Any]) -> None:
    """Keep what was set in Datadog and the document does not mention: mutes, restricted roles, assets.

    A draft notifies nobody, so a document that does not mention it is published.
    """
    if "silenced" not in after["options"]:
        before["options"].pop("silenced", None)
    limits, own = before["options"].get("thresholds"), after["options"].get("thresholds") or {}
    if isinstance(limits, dict) and "critical" not in own:
        # Datadog takes it from the query.
        before["options"]["thresholds"] = without(limits, ("critical",))
        if before["options"]["thresholds"] == {} == own:
            before["options"].pop("thresholds")
    for field in ("restricted_roles", "assets"):
        if field not in after:
            before.pop(field, None)
    if "draft_status" in {**before, **after}:
        before.setdefault("draft_status", PUBLISHED)
        after.setdefault("draft_status", PUBLISHED)
    there, wanted = before.get("assets"), after.get("assets")
    if isinstance(there, list) and isinstance(wanted, list) and len(there) == len(wanted):
        before["assets"] = [_asset(old, new) for old, new in zip(there, wanted, strict=True)]


def _asset(remote: Mapping[str, Any], wanted: Mapping[str, Any]) -> dict[str, Any]:
    """Drop what the server adds to an asset: the ID of its monitor, its extras, and empty fields."""
    filled = {key: value for key, value in remote.items() if value and key not in ("monitor_id", *ASSET_EXTRAS)}
    return filled | {key: remote.get(key) for key in wanted}
