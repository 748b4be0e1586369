"""The three reasons of an incident: the signals without which its score falls most."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_secops.detection.evidence import SIGNALS, remove_signal, score_event, score_evidence
from sightline_secops.detection.sentences import CONTEXT, WORDS, Scene
from sightline_secops.model.incidents import Reason

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_secops.detection.cases import Entry
    from sightline_secops.detection.clock import Clock
    from sightline_secops.detection.memory import Memory


def find_reasons(entries: Sequence[Entry], memory: Memory, clock: Clock) -> tuple[Reason, ...]:
    """Return three reasons. If fewer signals matter, the rest say what else is known, with a share of 0."""
    evidence = [entry.finding.evidence for entry in entries]
    score, worst = score_evidence(evidence), max(entries, key=lambda entry: entry.score)
    found = []
    for signal in SIGNALS:
        without = remove_signal(evidence, signal)
        share = 1 - score_evidence(without) / score
        if share > 0.01:
            losses = [entry.score - score_event(each) for entry, each in zip(entries, without, strict=True)]
            found.append((share, signal, entries[losses.index(max(losses))] if max(losses) > 0 else worst))
    found.sort(key=lambda each: -each[0])
    reasons = [
        Reason(signal, *WORDS[signal](Scene(entry, entries, memory, clock)), round(share, 4))
        for share, signal, entry in found[:3]
    ]
    scene, told = Scene(worst, entries, memory, clock), {reason.signal for reason in reasons}
    reasons += [Reason(signal, *words(scene), 0.0) for signal, words in CONTEXT.items() if signal not in told]
    return tuple(reasons[:3])
