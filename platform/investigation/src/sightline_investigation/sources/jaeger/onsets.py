"""Places the episodes of counters more exactly. A counter tells the time of a request only to a scrape."""

from collections.abc import Sequence
from dataclasses import replace

from sightline_investigation.history import History
from sightline_investigation.model import Episode, Window
from sightline_investigation.sources.jaeger.weights import TracedRequest, list_bad, list_counted
from sightline_investigation.sources.prometheus.counters import Counter


def correct_onsets(history: History, counters: Sequence[Counter], requests: Sequence[TracedRequest]) -> History:
    """Return a history whose episodes begin with their first bad trace, as far as the counters allow that."""
    lead_ms = counters[0].lead_ms
    episodes = []
    for episode in history.episodes:
        symptoms = _list_symptoms(episode)
        follows_another = any(
            other.start < episode.start < other.end + 2 * lead_ms and symptoms & _list_symptoms(other)
            for other in history.episodes
        )
        # The first failures are often counted late, because a rate leaves out the first sample of a new series.
        time = Window(episode.start - (0 if follows_another else lead_ms), episode.end)
        own = [counter for counter in counters if (counter.service, counter.measure) in symptoms]
        starts = [_find_first_bad(counter, list_counted(counter, requests, time), episode.start) for counter in own]
        shift = _choose_shift(min(filter(None, starts), default=episode.end) - episode.start, lead_ms) if own else 0
        episodes.append(replace(episode, earliest=episode.earliest + shift, start=episode.start + shift))
    return replace(history, episodes=tuple(sorted(episodes, key=lambda episode: episode.start)))


def _list_symptoms(episode: Episode) -> set[tuple[str, str]]:
    return {(row.service, row.kind) for row in episode.degradations}


def _find_first_bad(counter: Counter, requests: Sequence[TracedRequest], start: int) -> int | None:
    """Return when the bad requests begin. Before `start`, a few among many good ones are the usual noise."""
    bad = [row.at for row in list_bad(counter, requests)]
    for first in bad:
        if first >= start:
            return first
        share = sum(first <= at < start for at in bad) / sum(first <= row.at < start for row in requests)
        if 2 * share >= len(bad) / len(requests):
            return first
    return None


def _choose_shift(distance_ms: int, lead_ms: int) -> int:
    """Return whole seconds. If the sample has no bad request near the onset, the counters are half their lead early."""
    return (distance_ms if distance_ms <= lead_ms else lead_ms // 2) // 1000 * 1000
