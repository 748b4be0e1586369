"""The SLOs of checks, as a spec of `sightline slo`."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_core.yaml_text import dump
from sightline_synthetics.alerting.policy import HANDLE, escape_text, escape_url

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_synthetics.alerting.policy import Policy
    from sightline_synthetics.checks import Check

_FEWEST_FAILURES = 3
_HEADER = "# Made by `sightline journeys monitors`; changes here are lost.\n"


def write_spec(checks: Sequence[Check], policy: Policy) -> str:
    """Return the text of a spec with an SLO for each check."""
    slos = [_describe(check, policy) for check in checks]
    return _HEADER + dump({"version": "sightline/v1", "service": "journeys", "slos": slos})


def _describe(check: Check, policy: Policy) -> dict[str, Any]:
    locations, handles = policy.list_locations(check), policy.list_handles(check)
    allowed_per_day = 86_400 / check.every_s * (100 - (policy.objective or 0)) / 100
    location = {"location": locations[0]} if len(locations) == 1 else {}
    known = {
        "owner": check.owner[1:] if HANDLE.fullmatch(check.owner) else escape_text(check.owner),
        "runbook": escape_url(check.runbook),
    }
    return {
        "name": f"{check.name}runs" if check.name.endswith("-") else check.name,
        "description": f"Runs of {check.name} that passed, of those with an answer.",
        "objective": policy.objective,
        "sli": {"journey": {"name": check.name, "env": policy.env, **location}},
        **{name: value for name, value in known.items() if value},
        # The check's own monitor pages. By the ratio of so few runs, a single failure would.
        "alerting": {"page_alert": {"disable": True}, **({"notify": handles} if handles else {})},
        **({"guard": {"min_failures": _FEWEST_FAILURES}} if allowed_per_day < 1 else {}),
    }
