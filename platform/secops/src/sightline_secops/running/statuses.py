"""Says why an incident did not notify, and what to do. The rules are those of `detection.budget`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.durations import format_duration
from sightline_core.outputs import shell

if TYPE_CHECKING:
    from sightline_secops.model.incidents import Incident
    from sightline_secops.running.state import State


def explain_status(incident: Incident, state: State) -> list[str]:
    """Return sentences; none for a raised incident. The settings are those of the last run, and may have changed."""
    settings = state.read_settings()
    match incident.status:
        case "shadow":
            return [
                (
                    "It would have been raised, but is from the first part of the logs "
                    f"(--shadow, now {format_duration(settings.shadow_s)}), when little was known of what is normal."
                ),
                "It will not notify later. Examine it once: an attack that was already going on can pass for a habit.",
            ]
        case "over-budget":
            return [
                (
                    f"It got no part of its day's budget of incidents (--budget, now {settings.budget}). That was "
                    "spent or kept for higher scores, or two incidents of that day were about the same action."
                ),
                "It is considered again if its score grows by a quarter.",
                (
                    "Examine it if you have time. If such incidents should notify, raise --budget; if others use the "
                    "budget up for expected work, give feedback on those."
                ),
            ]
        case "suppressed":
            revoke = ("sightline", "secops", "feedback", "revoke")
            return [
                (
                    "Feedback covers its actions, and only that keeps it from being an incident. The score is the one "
                    "without feedback."
                ),
                "If they are no longer expected, revoke the feedback; that applies to events that are read afterwards:",
                *(
                    f"  {shell.command(*revoke, each, '--state', state.folder)} --author NAME --reason TEXT"
                    for each in incident.feedback
                ),
            ]
        case _:
            return []
