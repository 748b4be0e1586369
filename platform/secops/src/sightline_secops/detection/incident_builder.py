"""Turns a case into an incident, which an analyst can triage without the logs."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sightline_secops.detection.actor_descriptions import count_things, describe_actor, describe_event
from sightline_secops.detection.clock import Clock
from sightline_secops.detection.event_features import MANY_ACTORS, find_meaning, is_guess
from sightline_secops.detection.profile_store import ProfileStore
from sightline_secops.detection.score_model import CRITICAL, HIGH, SIGNALS, remove_signal, score_event, score_evidence
from sightline_secops.detection.signal_descriptions import FALLBACK_DESCRIPTIONS, SIGNAL_DESCRIPTIONS, SignalContext
from sightline_secops.detection.volume import CROWDS
from sightline_secops.knowledge.actions import describe_action
from sightline_secops.knowledge.tables import load_techniques
from sightline_secops.model.incidents import MAX_STEPS, Incident, Reason, Status, Step
from sightline_secops.model.techniques import Technique

if TYPE_CHECKING:
    from sightline_secops.detection.cases import Case, Entry
    from sightline_secops.detection.snapshots import State

_SPRAYING, _STUFFING, _GUESSING, _VALID_ACCOUNTS = (
    load_techniques()[key] for key in ("T1110.003", "T1110.004", "T1110.001", "T1078")
)
_CROWD_TECHNIQUES = {"accounts": _SPRAYING, "strangers": _VALID_ACCOUNTS, "wave": _STUFFING}
_MAX_TARGETS = 20
_CIRCUMSTANCES = {
    "network": " from a new network",
    "place": " where it does not normally work",
    "role": " through a new role",
    "hour": " at an unusual hour",
    "volume": " in unusual numbers",
    "crowd": " from an address that tried many accounts",
    "first-seen": ", which it does not normally do",
}
_ASK = "Ask the owner of {actor} whether this was intended; if not, revoke its sessions and credentials."


def write_incident(
    case: Case, status: Status, entries: Sequence[Entry], counted: Sequence[Entry], state: State
) -> Incident:
    """Return the current revision of a case, with its weighed `entries`. Its score comes from those `counted`."""
    memory = state.memory
    clock = state.clock
    ranked = sorted(counted, key=lambda entry: -entry.score)
    # Entries that weigh nothing beside the strongest stay in the timeline, but do not name the incident.
    leading = [entry for entry in ranked if entry.score >= ranked[0].score / 10]
    event = ranked[0].worst
    # A denial scores more, but must not name the notification of the success that followed it.
    successes = (entry for entry in ranked if entry.worst.outcome == "ok" and entry.worst.action == event.action)
    headline = next(successes, ranked[0]) if case.grave else ranked[0]
    shown = sorted(entries, key=lambda entry: -entry.score)[:MAX_STEPS]
    reasons = _find_reasons(counted, memory, clock)
    return Incident(
        id=case.id,
        revision=case.revision,
        status=status,
        severity="critical" if case.told >= CRITICAL else "high" if case.told >= HIGH else "medium",
        score=case.told,
        actor=event.actor,
        kind=event.kind,
        group=event.group,
        start=min(entry.start for entry in entries),
        end=max(entry.end for entry in entries),
        title=_name_crowd(ranked) if _is_crowd(ranked[0]) else _write_title(headline, len(shown), reasons),
        techniques=_list_techniques(leading),
        reasons=reasons,
        profile=describe_actor(memory.actors.get(event.actor), clock),
        next_step=_write_next_step(leading),
        timeline=tuple(_write_step(entry) for entry in sorted(shown, key=lambda entry: entry.start)),
        event_count=case.count,
        feedback=tuple(dict.fromkeys(entry.feedback for entry in entries if entry.feedback)),
        grave=tuple(case.grave),
    )


def _is_crowd(entry: Entry) -> bool:
    return entry.finding.excess.kind in CROWDS


def _is_wave(entry: Entry) -> bool:
    return entry.finding.excess.kind == "wave"


def _name_crowd(ranked: Sequence[Entry]) -> str:
    count = max(len(entry.targets) + entry.more_targets for entry in ranked)
    if _is_wave(ranked[0]):
        return f"Many addresses try {count_things(max(count, ranked[0].finding.excess.count), 'account')}"
    accounts = count_things(count, "account")
    if ranked[0].finding.excess.kind == "strangers":
        admitted = max(entry.finding.excess.count for entry in ranked)
        return f"{ranked[0].worst.actor} signs in as {count_things(admitted, 'account')}"
    attempt = f"{ranked[0].worst.actor} tries {accounts}"
    return f"{attempt} and gets in" if any(entry.worst.outcome == "ok" for entry in ranked) else attempt


def _write_title(strongest: Entry, steps: int, reasons: Sequence[Reason]) -> str:
    event = strongest.worst
    outcome = "" if event.outcome == "ok" else f" ({event.outcome})"
    signals = [reason.signal for reason in reasons if reason.share >= 0.3]
    if strongest.finding.excess.kind in {"", "sweep", "pages"} and "volume" in signals:
        signals.remove("volume")
    circumstance = next((_CIRCUMSTANCES[signal] for signal in signals if signal in _CIRCUMSTANCES), "")
    more = f", with {count_things(steps - 1, 'more step')}" if steps > 1 else ""
    cluster = f" in {event.cluster}" if event.cluster and not event.actor.startswith(f"{event.cluster}/") else ""
    return f"{event.actor} {describe_event(event, 2)}{cluster}{outcome}{circumstance}{more}"


def _list_techniques(leading: Sequence[Entry]) -> tuple[Technique, ...]:
    if _is_crowd(leading[0]):
        return (_CROWD_TECHNIQUES[leading[0].finding.excess.kind],)
    candidates: list[Technique | None] = []
    for entry in leading:
        event, evidence = entry.worst, entry.finding.evidence
        if is_guess(event) and evidence.volume > 1:
            candidates.append(_GUESSING)
        candidates += [
            find_meaning(event).technique,
            describe_action(event.source, event.action, event.writes).technique,
        ]
    techniques = {technique.id: technique for technique in candidates if technique}
    if not techniques or leading[0].finding.evidence.network > 2:
        techniques.setdefault(_VALID_ACCOUNTS.id, _VALID_ACCOUNTS)
    return tuple(techniques.values())[:8]


def _write_next_step(leading: Sequence[Entry]) -> str:
    event = leading[0].worst
    if _is_wave(leading[0]):
        return "Look for sign-ins that succeeded from new networks in these hours, and reset those accounts' passwords."
    if _is_crowd(leading[0]):
        return f"Block {event.address}. Reset the credentials of each account that it got into, and end their sessions."
    advice = next((step for entry in leading if (step := find_meaning(entry.worst).next_step)), "")
    if event.actor.startswith(MANY_ACTORS):
        return f"The targets in the timeline are the actors who did this. Look for a common cause. {advice}".strip()
    if all(entry.worst.outcome != "ok" for entry in leading):
        advice = f"None of this succeeded. {_ASK.format(actor=event.actor)}"
    if leading[0].finding.evidence.network > 2:
        return (
            f"Find out whose address {event.address} is; if not the owner's, revoke the credentials. {advice}".strip()
        )
    return advice or _ASK.format(actor=event.actor)


def _write_step(entry: Entry) -> Step:
    event = entry.worst
    return Step(
        start=entry.start,
        end=entry.end,
        source=event.source,
        action=event.action,
        does=describe_event(event),
        outcome=event.outcome,
        count=entry.count,
        targets=tuple(entry.targets)[:_MAX_TARGETS],
        target_count=len(entry.targets) + entry.more_targets,
        place=event.place,
        address="" if _is_wave(entry) else event.address,
        agent=event.agent,
        via=event.via,
        marks=event.marks,
        technique=_CROWD_TECHNIQUES.get(entry.finding.excess.kind) or find_meaning(event).technique,
        first_seen=not entry.finding.windows,
        score=0.0 if entry.feedback else round(entry.score, 2),
        event_id=entry.first.id,
        origin=entry.first.origin,
        parameters=f"one of the addresses: {event.address}" if _is_wave(entry) else event.parameters,
    )


def _find_reasons(entries: Sequence[Entry], memory: ProfileStore, clock: Clock) -> tuple[Reason, ...]:
    """Return three reasons: the signals without which the score falls most.

    If fewer signals matter, the rest say what else is known, with a share of 0.
    """
    evidence = [entry.finding.evidence for entry in entries]
    score, worst = score_evidence(evidence), max(entries, key=lambda entry: entry.score)
    shares = []
    for signal in SIGNALS:
        without = remove_signal(evidence, signal)
        share = 1 - score_evidence(without) / score
        if share > 0.01:
            losses = [entry.score - score_event(step) for entry, step in zip(entries, without, strict=True)]
            shares.append((share, signal, entries[losses.index(max(losses))] if max(losses) > 0 else worst))
    shares.sort(key=lambda item: -item[0])
    reasons = [
        Reason(signal, *SIGNAL_DESCRIPTIONS[signal](SignalContext(entry, entries, memory, clock)), round(share, 4))
        for share, signal, entry in shares[:3]
    ]
    context, shown = SignalContext(worst, entries, memory, clock), {reason.signal for reason in reasons}
    reasons += [
        Reason(signal, *words(context), 0.0) for signal, words in FALLBACK_DESCRIPTIONS.items() if signal not in shown
    ]
    return tuple(reasons[:3])
