"""Sends many queries to Prometheus in few requests. The result of each has data, is empty or has failed."""

import math
from collections import deque
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence

from sightline_core.errors import SightlineError
from sightline_core.lookup_indexes import group_by
from sightline_datadog.series import Data, Empty, Failed, Line, Result
from sightline_datadog.transport_protocol import Answer
from sightline_slo.status.prometheus_api import PrometheusApi
from sightline_slo.status.server_connection import RefusalError

Results = Mapping[Hashable, Result]

MAX_LENGTH = 15_000
"""Characters of one request, unless that would take too many. VictoriaMetrics refuses more than 16 KiB by default."""
MAX_REQUESTS = 10
MAX_SPLITS = 200
_MARK = "sightline_query"
_BLAMES_A_QUERY = frozenset({400, 413, 422})


def ask[Key: Hashable](
    api: PrometheusApi, queries: Mapping[Key, str], end: int, start: int = 0, step: int = 0
) -> dict[Key, Result]:
    """Return the result of each query at the Unix time `end`; with a `step`, from `start` to `end`. NaN is no point.

    One bad query spoils its request, so a refused request is sent again in halves. After any other failure, the
    remaining queries are not sent: each request may wait for its timeout.
    """
    waiting = deque(_pack(list(dict.fromkeys(queries.values()))))
    results: dict[str, Result] = {}
    splits = 0
    while waiting:
        batch = waiting.popleft()
        try:
            results.update(zip(batch, _send(api, batch, start, end, step), strict=True))
        except SightlineError as error:
            status = error.status if isinstance(error, RefusalError) else 0
            refused = status in _BLAMES_A_QUERY
            if refused and len(batch) > 1 and splits < MAX_SPLITS:
                splits += 1
                waiting.extendleft((batch[len(batch) // 2 :], batch[: len(batch) // 2]))
                continue
            reason = error.describe()
            failed = Failed(reason, Answer(status, None, {}, error.where), refused)
            while waiting and not refused:
                batch += waiting.popleft()
            results.update(dict.fromkeys(batch, failed))
    return {key: results[query] for key, query in queries.items()}


def ask_each(
    api: PrometheusApi, queries: Iterable[Mapping[Hashable, str]], end: int, start: int = 0, step: int = 0
) -> list[Results]:
    """Send the named queries of several SLOs together, as `ask` does, and return the results of each SLO."""
    listed = list(queries)
    flat = {(number, name): text for number, named in enumerate(listed) for name, text in named.items()}
    results = ask(api, flat, end, start, step)
    return [{name: results[number, name] for name in named} for number, named in enumerate(listed)]


def find_failure(results: Results) -> str:
    """Return the reason of the first query that failed; empty if none did."""
    return next((result.reason for result in results.values() if isinstance(result, Failed)), "")


def list_values(result: Result | None) -> list[tuple[Mapping[str, str], float]]:
    """Return the labels and the value of each series of an instant query; none unless it has data."""
    lines = result.lines if isinstance(result, Data) else ()
    return [(line.tags, value) for line in lines for value in line.points.values()]


def _pack(queries: Sequence[str]) -> Iterator[list[str]]:
    lengths = [len(_mark(query, len(queries))) for query in queries]
    # Each batch but the last is then longer than its share.
    share = sum(lengths) // MAX_REQUESTS + max(lengths, default=0)
    batch: list[str] = []
    used = 0
    for query, length in zip(queries, lengths, strict=True):
        if batch and used + length > max(MAX_LENGTH, share):
            yield batch
            batch = []
            used = 0
        batch.append(query)
        used += length
    if batch:
        yield batch


def _mark(query: str, number: int) -> str:
    # The query may end with a comment.
    return f' label_replace({query}\n, "{_MARK}", "{number}", "", "") '


def _join(terms: Sequence[str]) -> str:
    """Join queries as a balanced tree. Prometheus is slower at each step of a query that is nested deeply."""
    if len(terms) == 1:
        return terms[0]
    middle = len(terms) // 2
    return f"({_join(terms[:middle])}or{_join(terms[middle:])})"


def _send(api: PrometheusApi, batch: Sequence[str], start: int, end: int, step: int) -> list[Result]:
    text = _join([_mark(query, number) for number, query in enumerate(batch)])
    if step:
        series = api.matrix(text, start, end, step)
    else:
        series = [(labels, [(end, value)]) for labels, value in api.instant(text, end)]
    by_number = group_by(series, lambda pair: pair[0].get(_MARK))
    results: list[Result] = []
    for number in range(len(batch)):
        lines = [_make_line(labels, points) for labels, points in by_number.get(str(number), ())]
        lines = [line for line in lines if line.points]
        results.append(Data(tuple(lines), end - max(max(line.points) for line in lines)) if lines else Empty())
    return results


def _make_line(labels: Mapping[str, str], points: Sequence[tuple[int, float]]) -> Line:
    tags = {name: value for name, value in labels.items() if name not in {_MARK, "__name__"}}
    return Line("", tags, {second: value for second, value in points if not math.isnan(value)})
