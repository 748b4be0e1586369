"""Reads what the checks of monitors ask for. A failed request is an exception, so it never looks like missing data."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, NamedTuple, TypeVar
from urllib.parse import quote

from sightline_core.lookup_indexes import group_by
from sightline_core.suggestions import KnownNames
from sightline_datadog.query import canonical, tree
from sightline_datadog.series import Data, Failed, Result, read_separately, split_batches
from sightline_datadog.transport_protocol import Answer, Transport
from sightline_project.doctor.findings import Chart

Item = TypeVar("Item")
Value = TypeVar("Value")
HOUR_S = 3600
DAY_S = 86400
BATCH_SIZE = 150
"""The monitors whose points are in memory together."""
MAX_LOOKUPS = 300
"""The lists of names in one run. Each takes a request, and only monitors without data need them."""
_MIN_TAG_WINDOW_S = 4 * HOUR_S


class Period(NamedTuple):
    """A time up to now and its step, within Datadog's limit of 1,500 points."""

    length_s: int
    step_s: int


DAY = Period(DAY_S, 60)
MONTH = Period(30 * DAY_S, HOUR_S)
RETENTION = Period(450 * DAY_S, 8 * HOUR_S)


class UnreadError(Exception):
    """A request failed; the message says which and why."""


class _PendingError(Exception):
    """A query waits for the next batch."""


@dataclass(frozen=True, slots=True)
class History:
    """The points of a query without groups by Unix seconds, up to `end`."""

    title: str
    points: Mapping[int, float]
    end: int
    step_s: int
    unit: str = ""

    @property
    def age_s(self) -> int:
        """The time since the start of the newest point; there must be one."""
        return self.end - max(self.points)

    def draw(self, length_s: int = 0) -> Chart:
        """Return the chart of the last seconds, or of all points."""
        start = self.end - length_s if length_s else min(self.points, default=self.end - MONTH.length_s)
        return Chart.of(self.title, self.points, start, self.end, self.step_s)


class Reader:
    """Lets checks ask for one query at a time, and sends the queries of many checks together.

    Its methods raise `UnreadError`. Those that return points may only be called by a check in `run`.
    """

    def __init__(self, transport: Transport, clock: Callable[[], float]) -> None:
        self.transport = transport
        self.now = int(clock())
        self.lookups = 0
        self._clock = clock
        self._results: dict[tuple[str, int, int], Result] = {}
        self._pending: dict[tuple[str, int, int], None] = {}
        self._answers: dict[str, Any] = {}

    def run(self, check: Callable[[Item], Value], items: Sequence[Item]) -> list[Value]:
        """Return the result of a check for each item. A check starts again when its queries have been answered."""
        self.now = int(self._clock())
        done: dict[int, Value] = {}
        while len(done) < len(items):
            for index, item in enumerate(items):
                if index not in done:
                    with suppress(_PendingError):
                        done[index] = check(item)
            self._send_pending()
        self._results.clear()
        return [done[index] for index in range(len(items))]

    def _send_pending(self) -> None:
        for (start, end), requests in group_by(self._pending, lambda request: request[1:]).items():
            for batch in split_batches([text] for text, _, _ in requests):
                for text, result in zip(batch, read_separately(self.transport, batch, start, end), strict=True):
                    self._results[text, start, end] = result
        self._pending.clear()

    def query(self, requests: Sequence[tuple[str, int, int]]) -> list[Data | None]:
        """Return the data of each query between two Unix seconds; None if it has no point."""
        if missing := [request for request in requests if request not in self._results]:
            self._pending.update(dict.fromkeys(missing))
            raise _PendingError
        results = [self._results[request] for request in requests]
        for result in results:
            if isinstance(result, Failed):
                raise UnreadError(_describe_failure("metrics", "timeseries_query", result.answer, result.reason))
        return [result if isinstance(result, Data) else None for result in results]

    def read_all(self, queries: Iterable[tree.MetricQuery], period: Period) -> list[History]:
        """Return the history of each query."""
        titles = list(map(canonical, queries))
        # Without a method, because distributions have none.
        results = self.query(
            [(f"{title}.rollup({period.step_s})", self.now - period.length_s, self.now) for title in titles]
        )
        return [
            History(title, data.lines[0].points, self.now, period.step_s, data.lines[0].unit)
            if data
            else History(title, {}, self.now, period.step_s)
            for title, data in zip(titles, results, strict=True)
        ]

    def read(self, query: tree.MetricQuery, period: Period) -> History:
        """Return the history of a query."""
        return self.read_all([query], period)[0]

    def read_past(self, query: tree.MetricQuery) -> History:
        """Return all points that Datadog keeps; by the hour if the last month has them all, or enough for a rhythm."""
        month = self.read(query, MONTH)
        if month.points and max(month.points) - min(month.points) > MONTH.length_s / 2:
            return month
        past = self.read(query, RETENTION)
        is_older = min(past.points, default=self.now) < self.now - MONTH.length_s
        return past if is_older else month

    def list_metrics(self, window_s: int, tag: str = "") -> KnownNames:
        """Return the metrics that were sent in the last seconds; only those with a tag, if one is given."""
        query = [("from", str(self.now - window_s)), *([("tag_filter", tag)] if tag else [])]
        return self._list(f"{window_s} tag {tag}", "/api/v1/metrics", query, lambda body: body["metrics"])

    def list_tags(self, metric: str, window_s: int) -> KnownNames:
        """Return the tags that a metric was sent with in the last seconds."""
        query = [("window[seconds]", str(max(window_s, _MIN_TAG_WINDOW_S)))]
        path = f"/api/v2/metrics/{quote(metric, safe='')}/all-tags"
        return self._list(f"{window_s} {path}", path, query, lambda body: body["data"]["attributes"]["tags"])

    def _list(self, key: str, path: str, query: Sequence[tuple[str, str]], parse: Callable[[Any], Any]) -> KnownNames:
        def read() -> KnownNames:
            self.lookups += 1
            if self.lookups > MAX_LOOKUPS:
                raise UnreadError(f"a run looks up at most {MAX_LOOKUPS} lists of names")
            answer = self.transport.request("GET", path, query=query)
            return KnownNames(sorted(parse_answer(answer, parse, "names of metrics and tags", "metrics_read") or ()))

        return self.remember(key, read)

    def remember(self, key: str, read: Callable[[], Value]) -> Value:
        """Call a function only once for a key, also if it fails."""
        if key not in self._answers:
            try:
                self._answers[key] = read()
            except UnreadError as error:
                self._answers[key] = UnreadError(str(error))
        value: Value = self._answers[key]
        if isinstance(value, UnreadError):
            raise UnreadError(str(value))
        return value


def parse_answer(answer: Answer, parse: Callable[[Any], Value], what: str, scope: str) -> Value:
    """Return what `parse` finds in a complete answer; `what` was read, and needs `scope`.

    Raises:
        UnreadError: the request failed, or the answer is partial or not Datadog's.
    """
    if not answer.ok:
        raise UnreadError(_describe_failure(what, scope, answer, answer.errors))
    try:
        meta = answer.body.get("meta") or {}
        if meta.get("status") == "timeout" or meta.get("warnings"):
            raise UnreadError(f"cannot read {what}: Datadog's answer is incomplete")
        return parse(answer.body)
    except (AttributeError, LookupError, TypeError, ValueError):
        raise UnreadError(f"cannot read {what}: unexpected form of the answer") from None


def _describe_failure(what: str, scope: str, answer: Answer, reason: str) -> str:
    if answer.status in {401, 403}:
        return f"cannot read {what}: the application key lacks the scope {scope}"
    return f"cannot read {what}: {reason[:300]}"
