"""The daily budget of incidents, and the score that it takes to get a part of it."""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field

from sightline_secops.detection.clock import DAY

FLOOR = 15.0
"""No lower score is an incident, however quiet the day."""
MAX_SIMILAR_INCIDENTS = 2
"""After so many incidents of a day about one action, another needs four times their score."""
MAX_GRAVE_ACTORS = 10
"""So many actors a day get an incident of their own for one grave action. The others share one."""

_MAX_DAYS, _MAX_SCORES = 400, 256
_MIN_LAST_SCORE = 400.0
"""The score that the last incident of a budget needs at the beginning of a day; towards midnight, less."""


@dataclass(slots=True)
class Day:
    """One day in UTC.

    Attributes:
        scores: The highest scores of its cases, by their IDs.
        times: The seconds since midnight at which those reached the floor.
        actions: The leading actions of the incidents that were raised, by their IDs.
        topics: Their actors with those actions.
        unraised: How many incidents were emitted without being raised.
        best_unraised: The highest score among those.
        changed: The time of the last incident that a roll-out could explain.
        grave: For each grave action, how many cases met it.
    """

    scores: dict[str, float] = field(default_factory=dict)
    times: dict[str, float] = field(default_factory=dict)
    actions: dict[str, str] = field(default_factory=dict)
    topics: dict[str, bool] = field(default_factory=dict)
    unraised: int = 0
    best_unraised: float = 0.0
    changed: float = 0.0
    grave: dict[str, int] = field(default_factory=dict)


@dataclass(slots=True)
class Budget:
    """Decides which cases are raised. The shadow period has a budget of its own.

    Attributes:
        days: By their number since 1970; only those with a case above the floor.
        history: How many days of logs lie before the case in question.
    """

    days: dict[str, Day] = field(default_factory=dict)
    history: float = 7.0

    def note(self, time: float, case: str, score: float, size: int) -> None:
        """Remember a score, for the thresholds of the next days; they depend only on the best three budgets."""
        day = self._open(time)
        day.scores[case] = score
        day.times.setdefault(case, time % DAY)
        if len(day.scores) > max(_MAX_SCORES, 3 * size):
            lowest = min(day.scores, key=day.scores.__getitem__)
            del day.scores[lowest], day.times[lowest]

    def is_incident(self, time: float, score: float, size: int) -> bool:
        """Whether a score is above the floor, and on an ordinary day would be among twice the budget."""
        return score >= FLOOR and self._expect(time, score, 3 * size, later=False) <= 2 * size

    def grant(self, time: float, case: str, score: float, topic: tuple[str, str], size: int, *, shadow: bool) -> bool:
        """Give a case one of the day's `size` incidents, unless those that are left are needed for higher scores.

        The more of the budget is spent ahead of time, the higher the floor, up to twelvefold. `topic` is the actor and
        the leading action. After two incidents about one action, a third needs four times their score; one that
        repeats a topic of the last three days has a third of the claim.
        """
        day, today = self._open(time), int(time // DAY)
        prefix = "shadow " if shadow else ""
        spent = {name: action for name, action in day.actions.items() if name.startswith("shadow ") == shadow}
        alike = [day.scores.get(name.removeprefix(prefix), FLOOR) for name in spent if spent[name] == topic[1]]
        left, key = size - len(spent), prefix + " ".join(topic)
        recent = filter(None, (self.days.get(str(number)) for number in range(today - 3, today + 1)))
        claim = score / 3 if any(key in day.topics for day in recent) else score
        # Beside what the last week predicts, a graver attack may come in the rest of the day.
        rest = 1 - time % DAY / DAY
        unforeseen = (size - 1) / 4 * rest * min(1.0, math.sqrt(4 * FLOOR / claim))
        expected = self._expect(time, claim, 2 * size, later=True) + unforeseen
        ahead = max(0.0, len(spent) / max(1, size) - max(0.2, time % DAY / DAY)) / 0.8
        floor = max(FLOOR * 12**ahead, _MIN_LAST_SCORE * math.sqrt(rest) if left == 1 and size > 2 else 0.0)
        if expected > left - 0.75 or score < floor or (len(alike) >= MAX_SIMILAR_INCIDENTS and score < 4 * max(alike)):
            return False
        day.actions[prefix + case], day.topics[key] = topic[1], True
        return True

    def admit_grave(self, time: float, actions: Sequence[str]) -> bool:
        """Whether a case may take up grave actions that are new to it. They cost nothing, but a flood is grouped."""
        counts = self._open(time).grave
        for action in actions:
            counts[action] = counts.get(action, 0) + 1
        return any(counts[action] <= MAX_GRAVE_ACTORS for action in actions)

    def list_granted(self, time: float) -> list[str]:
        """Return the leading actions of a day's incidents; those of the shadow period only if it has no others."""
        actions = self.days.get(str(int(time // DAY)), Day()).actions
        return [action for name, action in actions.items() if not name.startswith("shadow ")] or [*actions.values()]

    def note_change(self, time: float) -> None:
        """Remember that an incident was raised which a roll-out could explain."""
        self._open(time).changed = time

    def follows_change(self, time: float, span: float) -> bool:
        """Whether such an incident lies within `span` of a time."""
        days = (self.days.get(str(int(moment // DAY))) for moment in (time - span, time))
        return any(day and abs(time - day.changed) <= span for day in days)

    def admit_unraised(self, time: float, score: float, limit: int) -> bool:
        """Whether an incident that does not notify is emitted: `limit` a day, then only what doubles the best."""
        day = self._open(time)
        if day.unraised >= limit and score < 2 * day.best_unraised:
            return False
        day.unraised, day.best_unraised = day.unraised + 1, max(day.best_unraised, score)
        return True

    def _expect(self, time: float, score: float, limit: int, *, later: bool) -> float:
        """Return how many cases beat a score on a day, or in the rest of it, going by the last week.

        A day counts with `limit` at most, so that one burst does not mute a week. Half of the estimate follows the
        times of day that were seen, and half assumes that attacks come at any hour.
        """
        today, now = int(time // DAY), time % DAY
        week = [self.days.get(str(day)) for day in range(today - 7, today)]
        total = 0.0
        for day in filter(None, week):
            times = [day.times[case] for case, other in day.scores.items() if other > score]
            if times:
                share = (sum(moment > now for moment in times) / len(times) + 1 - now / DAY) / 2 if later else 1
                total += min(limit, len(times)) * share
        return total / min(7, max(2, self.history))

    def _open(self, time: float) -> Day:
        key = str(int(time // DAY))
        day = self.days.pop(key, Day())
        self.days[key] = day
        if len(self.days) > _MAX_DAYS:
            del self.days[next(iter(self.days))]
        return day
