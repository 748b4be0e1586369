"""Places the episodes of counters more exactly. A counter tells the time of a request only to a scrape."""

from collections.abc import Sequence
from dataclasses import replace

from sightline_investigation.history import History
from sightline_investigation.model import Episode, Window
from sightline_investigation.sources.jaeger.weights import TracedRequest, list_bad, list_counted
from sightline_investigation.sources.prometheus.counters import Counter


def correct_onsets(history: History, counters: Sequence[Counter], requests: Sequence[TracedRequest]) -> History:
    """Return a history whose episodes begin with their first bad trace, as far as the counters allow that."""
    episodes = (_correct(episode, counters, requests) for episode in history.episodes)
    return replace(history, episodes=tuple(sorted(episodes, key=lambda episode: episode.start)))


def _correct(episode: Episode, counters: Sequence[Counter], requests: Sequence[TracedRequest]) -> Episode:
    symptoms = {(row.service, row.kind) for row in episode.degradations}
    time = Window(episode.start, episode.end)
    own = (counter for counter in counters if (counter.service, counter.measure) in symptoms)
    starts = [row.at for counter in own for row in list_bad(counter, list_counted(counter, requests, time))]
    # Whole seconds, so that the first bad request is in the window.
    shift = min(min(starts, default=episode.start) // 1000 * 1000 - episode.start, counters[0].lead_ms)
    return replace(episode, earliest=episode.earliest + shift, start=episode.start + shift)
