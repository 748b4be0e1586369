"""Says why an incident did not notify, and what to do. The rules are those of `detection.budget`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.durations import format_duration
from sightline_core.outputs import shell
from sightline_core.outputs.times import format_date
from sightline_core.quantities import count_of
from sightline_secops.detection.incident_budget import MAX_SIMILAR_INCIDENTS

if TYPE_CHECKING:
    from collections.abc import Callable

    from sightline_secops.detection.detector import Detector
    from sightline_secops.model.incidents import Incident
    from sightline_secops.runtime.state import State


def explain_status(incident: Incident, state: State, load_detector: Callable[[], Detector]) -> list[str]:
    """Return why an incident did not notify, and what to do; nothing for a raised one.

    The rules are those of `detection.incident_budget`. The settings are those of the last run, and may have changed.
    """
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
            return _explain_budget(incident, load_detector().list_granted(incident.end), settings.budget)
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


def _explain_budget(incident: Incident, granted: list[str], size: int) -> list[str]:
    """Say what became of the budget; `granted` has the leading actions of the incidents that got a part of it."""
    action = max(incident.timeline, key=lambda step: step.score).action
    advice = "If such incidents should notify, raise --budget; if the others are expected work, give feedback on them."
    if len(granted) >= size:
        why = "That is all of it."
    elif (alike := granted.count(action)) >= MAX_SIMILAR_INCIDENTS:
        why = f"{alike} were about the same action, `{action}`. With any budget, another needs four times their score."
        advice = "If those are expected work, give feedback on them."
    else:
        why = "Any remainder was reserved for higher scores."
    return [
        f"It got no part of the budget (--budget, now {size}).",
        f"The budget of {format_date(incident.end)} went to {count_of(len(granted), 'other incident')}. {why}",
        "It is considered again if its score grows by a quarter.",
        f"Examine it if you have time. {advice}",
    ]
