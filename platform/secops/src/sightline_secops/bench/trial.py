"""Runs the detector on labelled events, and compares its incidents with the ground truth."""

import math
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_secops.bench.company.roster import DAY
from sightline_secops.bench.ground_truth import Chore, Episode
from sightline_secops.detection.detector import Detector
from sightline_secops.detection.score_model import Evidence, remove_signal, score_evidence
from sightline_secops.model.events import Event
from sightline_secops.model.incidents import Incident, Step
from sightline_secops.model.settings import Settings

if TYPE_CHECKING:
    from sightline_secops.bench.generator import RollOut

_REASONS = 3


@dataclass(frozen=True, slots=True)
class EpisodeResult:
    """Whether and when an episode was detected.

    Attributes:
        name: As in the truth.
        kind: As in the truth.
        delay_s: From its first event to the end of the first raised revision that shows it; None if there is none.
        leads: Whether it is the strongest step of such a revision, and so did not merely join a false alert.
    """

    name: str
    kind: str
    delay_s: float | None
    leads: bool


@dataclass(frozen=True, slots=True)
class Trial:
    """The result of one run. Only raised incidents count, each as its first raised revision.

    Attributes:
        events: All events.
        watched: Those after the shadow period.
        findings: One for each episode.
        raised: The number of incidents.
        false: Those that never show an episode.
        busiest_day: The most incidents on a day, in UTC.
        explained: Those with three different reasons, each of which says what is normal.
        halved: Those whose score falls by half or more without the evidence of the first reason.
        roll_out: The false ones about the roll-out's actors in its first 24 hours; None if there is no roll-out.
        sessions: The harmless visits to AWS's console.
        sessions_raised: Those that a false incident shows, as any of its steps.
        chores: For each piece of unusual honest work, by its name, whether a raised incident shows it.
    """

    events: int
    watched: int
    findings: tuple[EpisodeResult, ...]
    raised: int
    false: int
    busiest_day: int
    explained: int
    halved: int
    roll_out: int | None
    sessions: int = 0
    sessions_raised: int = 0
    chores: dict[str, bool] = field(default_factory=dict)


def run_trial(
    batches: Iterable[Sequence[Event]],
    episodes: Sequence[Episode],
    settings: Settings,
    roll_out: RollOut | None = None,
    sessions: Sequence[Episode] = (),
    *,
    chores: Sequence[Chore] = (),
) -> Trial:
    """Run a new detector over events in order of time. It does not see the episodes.

    Raises:
        SightlineError: no event of an episode is among them.
    """
    revisions: list[Incident] = []
    halved: dict[str, bool] = {}

    def witness(incident: Incident, evidence: tuple[Evidence, ...]) -> None:
        if incident.status == "raised" and incident.id not in halved:
            halved[incident.id] = _falls_by_half(incident, evidence)

    detector = Detector(settings, witness=witness)
    wanted = {event_id for episode in episodes for event_id in episode.events}
    wanted |= {event_id for chore in chores for event_id in (*chore.events, *chore.consequences)}
    attacks: dict[str, Event] = {}
    events, watched, shadow_ends = 0, 0, math.inf
    for batch in filter(None, batches):
        shadow_ends = min(shadow_ends, batch[0].time + settings.shadow_s)
        events += len(batch)
        watched += len(batch) if batch[0].time >= shadow_ends else sum(event.time >= shadow_ends for event in batch)
        attacks.update((event.id, event) for event in batch if event.id in wanted)
        revisions += (incident for incident in detector.observe(batch).incidents if incident.status == "raised")
    revisions += (incident for incident in detector.finish() if incident.status == "raised")

    findings, true = [], set()
    for episode in episodes:
        own = [attacks[event_id] for event_id in episode.events if event_id in attacks]
        if not own:
            fix = "give it the `eventID`, `auditID` or `request.id` of its records"
            raise SightlineError("the logs have no event of an episode", where=episode.name, help=fix)
        finding, incidents = find_episode(episode, own, revisions)
        findings.append(finding)
        true |= incidents
    raised_chores = {}
    for chore in chores:
        if own := [attacks[event_id] for event_id in (*chore.events, *chore.consequences) if event_id in attacks]:
            as_episode = Episode(chore.name, "harmless", tuple(event.id for event in own))
            raised_chores[chore.name] = bool(find_episode(as_episode, own, revisions)[1])
    firsts = list({revision.id: revision for revision in reversed(revisions)}.values())
    false = [incident for incident in firsts if incident.id not in true]
    shown = {step.event_id for revision in revisions if revision.id not in true for step in revision.timeline}
    return Trial(
        events,
        watched,
        tuple(findings),
        len(firsts),
        len(false),
        max(Counter(incident.end // DAY for incident in firsts).values(), default=0),
        sum(map(_is_explained, firsts)),
        sum(halved.values()),
        sum(incident.actor in roll_out.actors and 0 <= incident.end - roll_out.start < DAY for incident in false)
        if roll_out
        else None,
        len(sessions),
        sum(not shown.isdisjoint(session.events) for session in sessions),
        raised_chores,
    )


def find_episode(
    episode: Episode, events: Sequence[Event], revisions: Sequence[Incident]
) -> tuple[EpisodeResult, set[str]]:
    """Return what some revisions make of an episode with these events, and the IDs of the incidents that show it.

    A step shows it if the step begins with one of its events, or has the actor, action, outcome and time of one.
    """
    ids, actors, start = set(episode.events), {event.actor for event in events}, min(event.time for event in events)

    def shows(incident: Incident, step: Step) -> bool:
        if step.event_id in ids:
            return True
        alike = (incident.actor, step.action, step.outcome)
        return incident.actor in actors and any(
            (event.actor, event.action, event.outcome) == alike and step.start <= event.time <= step.end
            for event in events
        )

    showing = [revision for revision in revisions if any(shows(revision, step) for step in revision.timeline)]
    leads = any(shows(revision, max(revision.timeline, key=lambda step: step.score)) for revision in showing)
    delay_s = min((revision.end - start for revision in showing), default=None)
    return EpisodeResult(episode.name, episode.kind, delay_s, leads), {revision.id for revision in showing}


def _is_explained(incident: Incident) -> bool:
    return len({reason.text for reason in incident.reasons if reason.text and reason.normal}) >= _REASONS


def _falls_by_half(incident: Incident, evidence: Sequence[Evidence]) -> bool:
    """Compute the score again without the first reason's signal. The evidence must give the score that was shown."""
    whole = score_evidence(evidence)
    if not incident.reasons or not math.isclose(whole, incident.score, rel_tol=0.01, abs_tol=0.1):
        return False
    return score_evidence(remove_signal(evidence, incident.reasons[0].signal)) <= whole / 2
