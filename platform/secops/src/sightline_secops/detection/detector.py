"""The detector: scores events, collects the notable ones in cases, and reviews those."""

import math
from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

import numpy as np
from numpy.typing import NDArray

from sightline_secops.detection.actor_descriptions import describe_actor, list_usual
from sightline_secops.detection.cases import ROLL_OUT_SPAN, ROLL_OUT_WAIT, Case, Entry, excuse_changes, is_change
from sightline_secops.detection.clock import DAY, MINUTE, measure_maturity
from sightline_secops.detection.console_pages import fold_page
from sightline_secops.detection.danger import weigh_entries
from sightline_secops.detection.event_features import MANY_ACTORS, find_grave, find_network, is_sign_in, name_habit
from sightline_secops.detection.incident_budget import FLOOR
from sightline_secops.detection.incident_builder import write_incident
from sightline_secops.detection.inheritance import inherit
from sightline_secops.detection.password_spraying import count_crowd, count_wave, is_usual_network
from sightline_secops.detection.profiles import NETWORK
from sightline_secops.detection.recent_commands import find_command, note_command
from sightline_secops.detection.score_model import NOTABLE, Evidence, make_grave, score_event, score_evidence
from sightline_secops.detection.signals import Assessment, Signals
from sightline_secops.detection.snapshots import State, list_pieces, read_state, write_state
from sightline_secops.detection.volume import NO_EXCESS, Excess
from sightline_secops.knowledge.actions import FINISH
from sightline_secops.knowledge.controllers import may_concern_command
from sightline_secops.knowledge.grave_actions import list_grave
from sightline_secops.model.events import Event, is_federated, split_actor
from sightline_secops.model.incidents import Incident, Status
from sightline_secops.model.settings import Settings

if TYPE_CHECKING:
    from sightline_secops.model.feedback import Feedback

__all__ = ["Detector"]

REVIEW_DELAY = MINUTE
_REVISION_INTERVAL = 30 * MINUTE
# A case whose strongest event scores less hardly reaches the floor.
_MIN_REVIEW_SCORE = 3.0
_WITHOUT_SCORE = Assessment(Evidence(rarity=0.0), windows=1)


class Observed(NamedTuple):
    """A score for each event, from the past only, and the incidents that are new or revised.

    An event's score is reduced for repeats within five minutes, but not for being merely new.
    """

    scores: NDArray[np.float64]
    incidents: tuple[Incident, ...]


class Detector:
    """Finds incidents in events. The results depend neither on how these are cut into batches nor on snapshots.

    Args:
        settings: They may differ from those of the snapshot.
        saved: A snapshot to continue.
        witness: Gets each revision of an incident with the evidence from which its score was computed.
        watching: Whether the logs are followed as they are written. Then grave actions do not wait for the end of the
            shadow period.

    Raises:
        SightlineError: If the snapshot is damaged.
    """

    def __init__(
        self,
        settings: Settings,
        saved: bytes | None = None,
        *,
        witness: Callable[[Incident, tuple[Evidence, ...]], None] | None = None,
        watching: bool = False,
    ) -> None:
        self._watching = watching
        self._settings, self._witness = settings, witness
        self._state = State() if saved is None else read_state(saved)
        self._state.memory.settings = settings
        self._signals = Signals(self._state.memory, self._state.clock, settings, self._is_watched)
        self._emitted: list[Incident] = []
        self._next_review = 0.0

    @property
    def dropped(self) -> dict[str, int]:
        """For each key of `settings.LIMITS`, how much it has dropped since this object was made."""
        return dict(self._state.memory.dropped)

    @property
    def profile_bytes(self) -> int:
        """The estimate that is compared with `Settings.max_profile_bytes`."""
        return self._state.memory.size

    def observe(self, events: Sequence[Event], feedback: Sequence[Feedback] = ()) -> Observed:  # noqa: C901, PLR0912 - a call for each event costs speed
        """Score events, in the order given. Those that feedback covers score 0."""
        clock, crowds, assess = self._state.clock, self._state.crowds, self._signals.assess
        memory, learning, scores = self._state.memory, self._settings.learning, []
        given: dict[str, list[Feedback]] = {}
        for entry in feedback:
            given.setdefault(entry.actor, []).append(entry)
        for logged in events:
            event = logged
            clock.tick(event.time)
            if clock.age >= self._next_review:
                self._review_due(clock.age)
            if event.cluster or "/system:" in event.actor:
                inherit(memory, event, clock.age)
            if (
                event.source == "kubernetes"
                and may_concern_command(event.actor, event.action)
                and self._follow_command(event)
            ):
                scores.append(0.0)
                continue
            if event.resources:
                event = self._state.resources.follow(event)
            if event.console or event.session:
                event = fold_page(event, memory.actors.get(event.actor))
            cover = self._find_feedback(given, event, logged) if given else ""
            crowd = NO_EXCESS
            if not learning:
                score, finding = self._signals.weigh(event)
            else:
                signs_in = is_sign_in(event)
                if not cover and (signs_in or event.outcome == "denied" or event.address in crowds):
                    crowd = self._follow_crowd(event, given)
                if signs_in and not cover and crowd is NO_EXCESS:
                    self._follow_wave(event, given)
                score, finding = assess(event, crowd, expected=bool(cover))
            if list_grave(event.source, event.action, event.marks) and (grave := self._find_grave(event)):
                score = self._add_grave(event, finding, grave, cover, given)
            # A spray's denials and strangers' sign-ins are one incident of the address, not one of each account.
            elif finding and not (crowd.count and (event.outcome == "denied" or crowd.kind == "strangers")):
                self._add_to_case(event, finding, cover)
            scores.append(0.0 if cover else score)
        return Observed(np.array(scores, dtype=np.float64), self._take())

    def advance(self, now: float) -> tuple[Incident, ...]:
        """Return what is due at a time in the logs, although no event has come. Nothing is learned from it."""
        clock = self._state.clock
        # `age_at` ignores a jump of over 30 days, so the last case of older logs would never be due.
        self._review_due(math.inf if now > (clock.time or now) + DAY else clock.age_at(now))
        return self._take()

    def finish(self) -> tuple[Incident, ...]:
        """Review all cases that have changed, as the logs have ended."""
        self._review_due(math.inf)
        return self._take()

    def snapshot(self) -> bytes:
        """Return the state, for `Detector(settings, saved)`."""
        return write_state(self._state)

    def snapshot_pieces(self) -> Iterator[bytes]:
        """Yield a snapshot in pieces. Each profile is one, which stays the same until the profile changes."""
        return list_pieces(self._state)

    def describe(self, actor: str) -> tuple[str, ...]:
        """Return what is normal for an actor, as sentences; none if it is unknown."""
        profile = self._state.memory.actors.get(actor)
        return describe_actor(profile, self._state.clock) if profile else ()

    def lacks_usual_network(self, actor: str) -> bool:
        """Return whether an actor has come from networks, none of which has become usual."""
        profile = self._state.memory.actors.get(actor)
        return profile is not None and bool(profile.list_edges(NETWORK)) and not list_usual(profile, NETWORK)

    def list_actors(self) -> list[str]:
        """Return the actors that have a profile."""
        return list(self._state.memory.actors)

    def list_actions(self) -> set[str]:
        """Return the actions that anybody has used."""
        return {key.partition(" (")[0] for group in self._state.memory.groups.values() for key in group.actions}

    def list_granted(self, time: float) -> list[str]:
        """Return the leading action of each incident that got a part of a day's budget."""
        return self._state.budget.list_granted(time)

    def _find_feedback(self, given: dict[str, list[Feedback]], event: Event, logged: Event) -> str:
        """Return the ID of feedback that covers an event, as it is scored or as it was logged.

        Stolen credentials are used from elsewhere. But so are those of a federated workload on hosted runners.
        """
        # Under the same name, the logged event could only hide a mark that the history has added.
        is_renamed = event.action != logged.action
        for entry in given.get(event.actor, []) + given.get(split_actor(event)[1], []):
            if (entry.covers(event) or (is_renamed and entry.covers(logged))) and (
                is_federated(event)
                or self._state.memory.knows_network(event, self._state.clock)
                or find_network(event.address) in map(find_network, entry.addresses)
            ):
                return entry.id
        return ""

    def _is_watched(self, actor: str) -> bool:
        case = self._state.docket.cases.get(actor)
        return case is not None and case.top >= FLOOR and not case.is_over(self._state.clock.age, shadow=True)

    def _take(self) -> tuple[Incident, ...]:
        emitted, self._emitted = tuple(self._emitted), []
        return emitted

    def _follow_command(self, event: Event) -> bool:
        """Return whether a controller only finishes a command. That is a step of whoever gave it, and no habit."""
        state = self._state
        command = find_command(state.commands, event)
        if command is None or not state.memory.is_control_plane(event, state.clock):
            note_command(state.commands, event, state.memory, state.clock)
            return False
        if event.writes and (case := self._find_case(command.actor, event.time)):
            giver = next(iter(case.entries.values())).first
            step = event._replace(actor=giver.actor, kind=giver.kind, group=giver.group, action=FINISH)
            step = step._replace(target=event.actor, outcome="ok", address="", marks=(), parameters="")
            self._add_to_case(step, _WITHOUT_SCORE, "")
        return True

    def _find_grave(self, event: Event) -> tuple[str, ...]:
        return find_grave(event) if self._settings.knowledge else ()

    def _add_grave(
        self,
        event: Event,
        finding: Assessment | None,
        grave: Sequence[str],
        cover: str,
        given: dict[str, list[Feedback]],
    ) -> float:
        """Add a grave event to the case of its actor, or in a flood to that of its source. Return its score."""
        if finding is None:
            actor = self._state.memory.actors.get(event.actor)
            habit = actor.actions.get(name_habit(event)) if actor else None
            finding = Assessment(Evidence(), windows=habit.windows if habit else 0)
        finding = finding._replace(evidence=make_grave(finding.evidence))
        case = self._find_case(event.actor, event.time)
        new = [action for action in grave if case is None or action not in case.grave_at]
        if new and not cover and not self._state.budget.admit_grave(event.time, new):
            event = event._replace(actor=MANY_ACTORS + event.source, kind="anonymous", group="", target=event.actor)
            cover = self._find_feedback(given, event, event)
        self._add_to_case(event, finding, cover, () if cover else grave)
        return score_event(finding.evidence)

    def _find_case(self, actor: str, time: float) -> Case | None:
        """Return the case that an actor's event would join, if one is open."""
        now = self._state.clock.age_at(time)
        case = self._state.docket.cases.get(actor)
        return None if case is None or case.is_over(now, shadow=now < self._settings.shadow_s) else case

    def _follow_crowd(self, event: Event, given: dict[str, list[Feedback]]) -> Excess:
        """Add an event to the case of its address, if that sprays, and return the excess."""
        state = self._state
        crowd, events = count_crowd(state.crowds, event, state.memory, state.clock.age)
        self._add_to_cases(events, crowd, given)
        return crowd

    def _follow_wave(self, event: Event, given: dict[str, list[Feedback]]) -> None:
        """Add a sign-in to the case of its source, if too many accounts are denied there."""
        state = self._state
        if event.outcome == "ok" or not is_usual_network(event, state.memory):
            wave, events = count_wave(state.waves, event, state.memory, state.clock.age)
            self._add_to_cases(events, wave, given)

    def _add_to_cases(self, events: list[Event], crowd: Excess, given: dict[str, list[Feedback]]) -> None:
        for event in events:
            if finding := self._signals.weigh(event, crowd)[1]:
                self._add_to_case(event, finding, self._find_feedback(given, event, event))

    def _add_to_case(self, event: Event, finding: Assessment, cover: str, grave: Sequence[str] = ()) -> None:
        clock, docket = self._state.clock, self._state.docket
        # The first events after a pause are ahead of the clock, and belong with those that follow them.
        now = clock.age_at(event.time)
        shadow = now < self._settings.shadow_s
        case = docket.cases.get(event.actor)
        if case and case.is_over(now, shadow=shadow):
            self._close(event.actor)
            case = None
        if case is None:
            case = docket.cases[event.actor] = Case(now, now, shadow)
        docket.load += case.add(event, finding, cover, now, self._state.memory)
        if grave:
            case.add_grave(grave, now)
        if case.status and case.status != "suppressed" and not cover and score_event(finding.evidence) >= NOTABLE:
            self._state.memory.withhold(event)
        if (case.grown or case.status) and case.top >= _MIN_REVIEW_SCORE and event.actor not in docket.reviews:
            docket.reviews[event.actor] = clock.age + REVIEW_DELAY
            self._next_review = min(self._next_review, clock.age + REVIEW_DELAY)
        if docket.is_full(self._settings.max_case_bytes):
            for actor in docket.list_surplus(clock.age, self._settings.max_case_bytes):
                self._state.memory.dropped["max_case_bytes"] += not docket.cases[actor].is_over(clock.age, shadow=True)
                self._close(actor)

    def _close(self, actor: str) -> None:
        docket = self._state.docket
        case = docket.cases.pop(actor)
        if docket.reviews.pop(actor, None) is not None:
            self._review(case, math.inf)

    def _review_due(self, now: float) -> None:
        docket = self._state.docket
        due = []
        for actor, when in docket.reviews.items():
            if when > now:
                break
            due.append(actor)
        # Of cases that are due together, the strongest has the first claim on the budget.
        for actor in sorted(due, key=lambda actor: -docket.cases[actor].top):
            del docket.reviews[actor]
            case = docket.cases[actor]
            # A case that began after a silence falls due as soon as the clock jumps, but has not had its minute.
            if 0 <= now - case.opened < REVIEW_DELAY / 2 or not self._review(case, now):
                docket.reviews[actor] = now + REVIEW_DELAY
        self._next_review = next(iter(docket.reviews.values()), math.inf)

    def _review(self, case: Case, now: float) -> bool:
        """Emit a case if it is an incident. Return False if that is put off: it has changed little, or must wait."""
        recent = case.status is not None and now - case.told_at < _REVISION_INTERVAL
        if recent and not case.grown:
            return False
        if case.status not in {"raised", "shadow"} and not case.grave and self._awaits_roll_out(case, now):
            return False
        case.grown = False
        entries = list(case.entries.values())
        if self._settings.knowledge and self._settings.learning:
            entries = weigh_entries(entries, self._state)
        counted = [entry for entry in entries if not entry.feedback]
        evidence = tuple(entry.finding.evidence for entry in counted)
        score = score_evidence(evidence)
        status = self._decide(case, entries, score)
        if status is None:
            return True
        if status == "suppressed":
            counted = entries
            evidence = tuple(entry.finding.evidence for entry in counted)
            score = score_evidence(evidence)
        elif case.status in {None, "suppressed"}:
            for event in (
                entry.worst for entry in case.entries.values() if entry.score >= NOTABLE and not entry.feedback
            ):
                self._state.memory.withhold(event)
        if recent and status == case.status and score < 1.25 * case.told:
            return False
        case.status, case.revision, case.told = status, case.revision + 1, score
        case.told_at = min(now, self._state.clock.age + REVIEW_DELAY)
        incident = write_incident(case, status, entries, counted, self._state)
        self._emitted.append(incident)
        if self._witness:
            self._witness(incident, evidence)
        return True

    def _awaits_roll_out(self, case: Case, now: float) -> bool:
        """Excuse what was rolled out. Return whether to wait for more programs, as another one has just changed."""
        excuse_changes(case, self._state.memory)
        entry = max(case.entries.values(), key=lambda entry: entry.score)
        clock = self._state.clock
        young = abs((clock.time or 0.0) + now - clock.age - entry.start) < ROLL_OUT_WAIT
        return young and is_change(entry) and self._state.budget.follows_change(entry.start, ROLL_OUT_SPAN)

    def _decide(self, case: Case, entries: Sequence[Entry], score: float) -> Status | None:
        if case.grave:
            case.id = case.id or case.name()
            waits = case.shadow and case.status != "raised" and not self._watching
            return "shadow" if waits else "raised"
        budget, size = self._state.budget, self._settings.budget
        time = max(entry.end for entry in entries)
        # While learned evidence counts little, all scores are lower, and so are the thresholds.
        scale = 1 / math.sqrt(measure_maturity(case.fed))
        score *= scale
        budget.history = case.fed // DAY
        if score >= FLOOR:
            case.id = case.id or case.name()
            budget.note(time, case.id, score, size)
            if case.status in {"raised", "shadow"}:
                return case.status
            leading = max((entry for entry in entries if not entry.feedback), key=lambda entry: entry.score)
            topic = leading.worst.actor, leading.worst.action
            # Asking again with the same score would only spend tomorrow's budget on today's leftovers.
            if score >= 1.25 * case.refused and budget.is_incident(time, score, size):
                if budget.grant(time, case.id, score, topic, size, shadow=case.shadow):
                    if is_change(leading):
                        budget.note_change(time)
                    return "shadow" if case.shadow else "raised"
                case.refused = score
                if case.status or self._admit_unraised(time, score):
                    return "over-budget"
        if case.status is None and any(entry.feedback for entry in entries):
            full = scale * score_evidence([entry.finding.evidence for entry in entries])
            kept_down = budget.is_incident(time, full, size) and not budget.is_incident(time, score, size)
            if kept_down and self._admit_unraised(time, full):
                case.id = case.id or case.name()
                return "suppressed"
        return case.status

    def _admit_unraised(self, time: float, score: float) -> bool:
        limit = self._settings.max_unraised * max(self._settings.budget, 4)
        admitted = self._state.budget.admit_unraised(time, score, limit)
        self._state.memory.dropped["max_unraised"] += not admitted
        return admitted
