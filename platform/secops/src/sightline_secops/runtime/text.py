"""Findings and feedback as lines of text. Each text from a log is on one line and has no control characters."""

import math
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from sightline_core.durations import format_duration
from sightline_core.outputs import shell
from sightline_core.outputs.log import visible
from sightline_core.outputs.times import format_date, format_timestamp
from sightline_core.quantities import count_of
from sightline_secops.detection.incident_budget import MAX_SIMILAR_INCIDENTS
from sightline_secops.model.incidents import MAX_STEPS, Incident, Step

if TYPE_CHECKING:
    from sightline_secops.detection.detector import Detector
    from sightline_secops.runtime.feedback_journal import Entry
    from sightline_secops.runtime.finding_store import Finding
    from sightline_secops.runtime.state import State
    from sightline_secops.sigma.matches import Match


def summarise_finding(finding: Finding) -> str:
    """Return the line of a finding in a list."""
    if isinstance(finding, Incident):
        rest = f"{finding.severity:8}  {finding.status:11}  {finding.title}"
    else:
        rest = f"{finding.level:8}  {finding.title}: {_name_actor(finding)}, {count_of(finding.count, 'event')}"
    return visible(f"{finding.id}  {format_timestamp(finding.start)}  {rest}")


def outline_incident(incident: Incident) -> list[str]:
    """Return the line of an incident, its reasons and the next step."""
    lines = [*(f"  - {reason.text}" for reason in incident.reasons), f"  Next: {incident.next_step}"]
    if incident.grave:
        lines.insert(0, f"  Grave: {_name_grave(incident)}")
    return [summarise_finding(incident), *map(visible, lines)]


def describe_finding(finding: Finding, steps: int = MAX_STEPS, status: Sequence[str] = ()) -> list[str]:
    """Return a finding in full; of an incident's timeline the `steps` with the highest scores.

    `status` are sentences that say why an incident did not notify.
    """
    lines = _describe_incident(finding, steps, status) if isinstance(finding, Incident) else _describe_match(finding)
    return [visible(line) for line in lines]


def count_statuses(statuses: Iterable[str]) -> str:
    """Return a text such as `3 incidents (2 raised, 1 shadow)`."""
    counts = Counter(statuses)
    parts = ", ".join(f"{count} {status}" for status, count in counts.most_common())
    return count_of(counts.total(), "incident") + (f" ({parts})" if parts else "")


def describe_feedback(entry: Entry, now: float) -> list[str]:
    """Return the last entry of some feedback."""
    given = entry.feedback
    status = "revoked" if entry.did == "revoke" else "active" if now < given.expires else "expired"
    places = f"in {', '.join(place or '(no place)' for place in given.places)}" if given.places else "anywhere"
    marks = f", also if marked {', '.join(given.marks)}" if given.marks else ""
    networks = "from its usual networks" + (f" and those of {', '.join(given.addresses)}" if given.addresses else "")
    if given.actions_from_anywhere == given.actions:
        networks = "from any network"
    elif given.actions_from_anywhere:
        networks += ", and in AWS from any network"
    lines = [
        (
            f"{given.id}  {status}  {given.actor}, "
            f"given {format_timestamp(given.start)}, until {format_timestamp(given.expires)}"
        ),
        f"  expected: {', '.join(given.actions)}; {places}, {networks}{marks}",
        f"  by {given.author}: {given.reason}" + (f" (incident {given.incident})" if given.incident else ""),
    ]
    if entry.did == "revoke":
        lines.append(f"  revoked at {format_timestamp(entry.time)} by {entry.author}: {entry.reason}")
    return [visible(line) for line in lines]


def _describe_incident(incident: Incident, steps: int, status: Sequence[str]) -> Iterator[str]:
    yield incident.title
    yield f"  incident   {incident.id}, revision {incident.revision}, {incident.status}"
    # Rounded up, it could reach the limit of the next severity.
    yield f"  severity   {incident.severity}, score {math.floor(incident.score * 10) / 10:.1f}"
    if incident.grave:
        yield f"  grave      {_name_grave(incident)}"
    yield f"  actor      {incident.actor} ({', '.join(filter(None, (incident.kind, incident.group)))})"
    yield f"  time       {_format_period(incident)}, {count_of(incident.event_count, 'event')}"
    yield from (
        f"  technique  {technique.id} {technique.name} ({technique.tactic})" for technique in incident.techniques
    )
    yield from (f"  feedback   {name}" for name in incident.feedback)
    if status:
        yield from ("", f"Status {incident.status}: nobody was notified", *(f"  {line}" for line in status))
    yield from ("", "Why")
    for number, reason in enumerate(incident.reasons, 1):
        yield f"  {number}. {reason.text}"
        yield f"     {reason.normal}"
    yield from ("", "Next step", f"  {incident.next_step}")
    if incident.profile:
        yield from ("", "What is normal for this actor", *(f"  {line}" for line in incident.profile))
    yield from ("", "Timeline")
    strongest = sorted(incident.timeline, key=lambda step: -step.score)[:steps]
    for step in sorted(strongest, key=lambda step: step.start):
        yield from _describe_step(step)


def _describe_step(step: Step) -> Iterator[str]:
    notes: list[str] = [step.outcome]
    if step.count > 1:
        notes.append(f"{step.count} times")
    if step.first_seen:
        notes.append("not a habit")
    yield f"  {format_timestamp(step.start)}  {step.action}: {step.does} ({', '.join([*notes, *step.marks])})"
    more = step.target_count - len(step.targets)
    targets = ", ".join(filter(None, step.targets)) + (f" and {more} more" if more > 0 else "")
    facts = {"on": targets, "in": step.place, "from": step.address, "as": " > ".join(step.via), "with": step.agent}
    if details := "; ".join(f"{word} {text}" for word, text in facts.items() if text):
        yield f"      {details}"
    if step.parameters:
        yield f"      {step.parameters}"
    yield f"      event {step.event_id}" + (f" at {step.origin}" if step.origin else "")


def _describe_match(match: Match) -> Iterator[str]:
    facts = {
        "match": f"{match.id}, {match.level}",
        "rule": match.rule,
        "about": match.description,
        "tags": ", ".join(match.tags),
        "actor": _name_actor(match),
        "time": f"{_format_period(match)}, {count_of(match.count, 'event')}",
        "first": f"{match.action} ({match.outcome})",
        "on": match.target,
        "in": match.place,
        "from": match.address,
        "event": f"{match.event_id} at {match.origin}",
    }
    yield match.title
    yield from (f"  {name:6} {text}" for name, text in facts.items() if text)


def _name_grave(incident: Incident) -> str:
    return ", ".join(dict.fromkeys(incident.grave))


def _name_actor(match: Match) -> str:
    return match.actor or "other actors"


def _format_period(finding: Finding) -> str:
    return " to ".join(dict.fromkeys((format_timestamp(finding.start), format_timestamp(finding.end))))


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
                    f"  {shell.command(*revoke, name, '--state', state.folder)} --author NAME --reason TEXT"
                    for name in incident.feedback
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
