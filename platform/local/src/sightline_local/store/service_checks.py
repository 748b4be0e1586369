"""Stored service checks, for the evaluation of monitors."""

from collections import defaultdict, deque
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from sightline_datadog.evaluate.tag_filters import by_key, matches
from sightline_datadog.query import tree
from sightline_datadog.query.alert_nodes import ServiceCheck
from sightline_local.store.records import SERVICE_CHECK, Records

if TYPE_CHECKING:
    from sightline_datadog.evaluate.interface import Group

KEPT_S = 26 * 3600
"""More than 24 hours, after which a check without new runs has no data."""
_OWN = frozenset({"at", "check", "check_status", "dogstatsd", "message", "status"})


class StoreChecks:
    """Implements `sightline_datadog.evaluate.interface.CheckSource`."""

    def __init__(self, records: Records) -> None:
        self._records = records

    def cached(self) -> StoreChecks:
        """Return a source for one run of the evaluator (`Records.cached`)."""
        return StoreChecks(self._records.cached())

    def statuses(
        self, query: ServiceCheck, by: Sequence[str], count: int, now: int
    ) -> Mapping[Group, Sequence[tuple[int, int]]]:
        """Return the last `count` (second, status) of each group within the last day, oldest first."""
        wanted, excluded = _texts(query, "over"), _texts(query, "exclude")
        by_group: dict[Group, deque[tuple[int, int]]] = defaultdict(lambda: deque(maxlen=max(count, 1)))
        where = tree.All(tuple(tree.Term(text) for text in (f"check:{query.check}", *wanted)))
        for event in self._records.find_candidates((max(now - KEPT_S, 0), now), SERVICE_CHECK, where):
            tags = [f"{key}:{value}" for key, value in event.items() if key not in _OWN]
            values = by_key(tags)
            if event.get("check") != query.check or any(_has(text, values) for text in excluded):
                continue
            if all(_has(text, values) for text in wanted):
                chosen = [tag for tag in tags if by == ("*",) or tag.partition(":")[0] in by]
                if by == ("*",) or len(chosen) == len(by):
                    by_group[tuple(sorted(chosen))].append((event["at"], int(event["check_status"])))
        return {group: list(runs) for group, runs in by_group.items()}


def _texts(query: ServiceCheck, name: str) -> list[str]:
    calls = [call for call in query.calls if call.name == name]
    return [part.strip("\"' ") for call in calls for text in call.arguments for part in text.strip("\"' ").split(",")]


def _has(text: str, values: Mapping[str, tuple[str, ...]]) -> bool:
    return matches(tree.Term(text), values)
