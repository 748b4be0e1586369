"""Chooses the times to search: the episodes in question, and healthy time before them."""

import math
from collections.abc import Iterator, Sequence
from itertools import pairwise

from sightline_datadog.evaluate.intervals import merge
from sightline_investigation.episode_choice import list_candidates
from sightline_investigation.history import BASELINE_MS, History, subtract
from sightline_investigation.model import Question, Window
from sightline_investigation.spans.periods import DEFAULT_WINDOW, MINUTE

_EVEN_SLICE_MS = 15_000
"""A full slice may have only its last traces. The rest of it must stay too short to look like a silence."""
_EVEN_MS = 30 * MINUTE
_EVEN_BASELINE_MS = 10 * MINUTE
_MIN_SLICE_MS = 5000  # slow traces would be in several shorter ones
_WINDOW_SLICES = 30
_OTHER_SLICES = 9
"""A window's baseline gets two thirds as many slices, and the minute before it a sixth."""
_MIN_BASELINE_MS = 5 * MINUTE
_BASELINE_REQUESTS = 500


def slice_evenly(start: int | None, end: int, budget: int) -> list[Window]:
    """Return the slices of half an hour around a start, or before the end. Without counters, they must be alike."""
    first = end - _EVEN_MS if start is None else start - _EVEN_BASELINE_MS
    whole = Window(first, min(end, first + _EVEN_MS))
    return _divide(whole, min(math.ceil((whole.end - first) / _EVEN_SLICE_MS), budget))


def slice_episodes(history: History, questions: Sequence[Question], per_second: float, budget: int) -> list[Window]:
    """Return the slices that some questions need. A service with few requests `per_second` gets a longer baseline."""
    wanted = [pair for question in questions for pair in _list_windows(history, question)]
    wanted.sort(key=lambda pair: (-pair[1], -pair[0].start))
    length = min(max(round(1000 * _BASELINE_REQUESTS / max(per_second, 0.01)), _MIN_BASELINE_MS), BASELINE_MS)
    for window, count in list(wanted):
        # A change that is first seen in the window may be older.
        wanted.append((Window(max(window.start - MINUTE, history.data.start), window.start), count / 6))
        healthy = _keep_last(history.frame(questions[0], window).healthy, length)
        wanted += [(part, 2 / 3 * count * (part.end - part.start) / length) for part in healthy]
    planned: list[tuple[Window, float]] = []
    for whole, count in wanted:
        rest = subtract(whole, [known for known, _ in planned])
        planned += [(part, count * part.seconds / whole.seconds) for part in rest]
    scale = min(budget / sum(count + 1 for _, count in planned), 1)
    slices = []
    for whole, count in planned:
        slices += _divide(whole, max(min(round(count * scale), (whole.end - whole.start) // _MIN_SLICE_MS), 1))
    return slices[:budget]


def _list_windows(history: History, question: Question) -> Iterator[tuple[Window, float]]:
    """Yield each time that a question may be about, with its number of slices. The most probable one gets most."""
    end = history.data.end
    if question.start is not None:
        yield Window(question.start, end), _WINDOW_SLICES
        return
    candidates = list_candidates(history, question)
    if not candidates:
        yield Window(max(end - DEFAULT_WINDOW, (history.data.start + end) // 2), end), _WINDOW_SLICES
    for episode in dict.fromkeys(
        [*candidates, *(own for row in candidates for own in history.list_lasting(row.start))]
    ):
        # What follows shows whether a release was rolled back.
        window = Window(episode.start, min(episode.end + MINUTE, end) if episode.has_ended else end)
        yield window, _WINDOW_SLICES if episode is candidates[0] else _OTHER_SLICES


def _keep_last(parts: Sequence[Window], length: int) -> Iterator[Window]:
    for part in reversed(parts):
        if length > 0:
            yield Window(max(part.start, part.end - length), part.end)
        length -= part.end - part.start


def _divide(whole: Window, count: int) -> list[Window]:
    bounds = [whole.start + (whole.end - whole.start) * number // count for number in range(count + 1)]
    return [Window(*pair) for pair in pairwise(bounds)]


def list_strata(slices: Sequence[Window], history: History, start: int | None) -> list[Window]:
    """Return the stretches of the slices that have one length, and in which no episode begins or ends."""
    cuts = {start, *(at for episode in history.episodes for at in (episode.start, episode.end))}
    ordered = sorted(slices, key=lambda part: part.start)
    cuts |= {later.start for earlier, later in pairwise(ordered) if abs(earlier.seconds - later.seconds) > 1}
    strata = []
    for first, end in merge((part.start, part.end) for part in ordered):
        inner = sorted(at for at in cuts if at is not None and first < at < end)
        strata += [Window(*pair) for pair in pairwise([first, *inner, end])]
    return strata
