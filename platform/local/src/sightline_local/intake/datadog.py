"""Datadog's HTTP intake for logs and metrics."""

import math
import time
from collections.abc import Awaitable, Callable, Iterable
from typing import TYPE_CHECKING, Annotated, Any

import msgspec
from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.routing import Route

from sightline_core import fast_json
from sightline_datadog.names import MAX_METRIC_LENGTH, normalize_metric, normalize_tag
from sightline_local.intake import log_records
from sightline_local.intake.bodies import FullError, IntakeError, read_body, wait_for_room
from sightline_local.intake.item_limits import check_counts, check_json
from sightline_local.intake.metric_tags import build_tags
from sightline_local.store import Store
from sightline_local.store.arrow_batches import LogColumns
from sightline_local.store.metric_buffer import floor_to_slice

if TYPE_CHECKING:
    from sightline_local.intake.counters import Counter, Counters

_MAX_TAGS = 200
_MAX_TIME_S = 1 << 32
_DEFAULT_INTERVAL_S = 10
_V2_TYPES = {0: "gauge", 1: "count", 2: "rate", 3: "gauge"}


_Second = Annotated[int, msgspec.Meta(gt=0, lt=_MAX_TIME_S)]
_Interval = Annotated[int, msgspec.Meta(ge=0, le=31 * 86400)]


class _PointV2(msgspec.Struct):
    timestamp: _Second
    value: float


class _Resource(msgspec.Struct):
    name: str | None = None
    type: str | None = None


class _SeriesV2(msgspec.Struct):
    metric: str
    points: list[_PointV2]
    type: int | None = None
    tags: list[str] | None = None
    resources: list[_Resource] | None = None
    interval: _Interval | None = None


class _SeriesV1(msgspec.Struct):
    metric: str
    points: list[tuple[float, float]]
    type: str | None = None
    tags: list[str] | None = None
    host: str | None = None
    interval: _Interval | None = None


class _Distribution(msgspec.Struct):
    metric: str
    points: list[tuple[float, list[float]]]
    tags: list[str] | None = None
    host: str | None = None


class _BodyV2(msgspec.Struct):
    series: list[_SeriesV2]


class _BodyV1(msgspec.Struct):
    series: list[_SeriesV1]


class _BodyDistributions(msgspec.Struct):
    series: list[_Distribution]


_v2 = msgspec.json.Decoder(_BodyV2)
_v1 = msgspec.json.Decoder(_BodyV1)
_distributions = msgspec.json.Decoder(_BodyDistributions)


class DatadogIntake:
    """Routes that receive logs and metrics."""

    def __init__(self, store: Store, counters: Counters) -> None:
        self._store = store
        self._counters = counters

    def routes(self) -> list[Route]:
        """Return the routes."""
        logs, series = self._counters["datadog.logs"], self._counters["datadog.series"]
        return [
            build_route("/api/v2/logs", self._logs, logs),
            build_route("/api/v2/series", self._series_v2, series),
            build_route("/api/v1/series", self._series_v1, series),
            build_route("/api/v1/distribution_points", self._distribution_points, series),
        ]

    async def _logs(self, body: bytes, counter: Counter) -> dict[str, Any]:
        decoded = parse_json(body)
        records = decoded if isinstance(decoded, list) else [decoded]
        check_counts(records=len(records))
        if not all(isinstance(record, dict) for record in records):
            raise IntakeError(400, "invalid body: expected an array of log objects")
        columns = LogColumns()
        now = time.time_ns()
        for record in records:
            log_records.append(columns, _expand(record), service="unknown", now_ns=now, tags=_read_log_tags(record))
        await store_logs(self._store, columns, counter)
        return {}

    async def _series_v2(self, body: bytes, counter: Counter) -> dict[str, Any]:
        decoded = []
        for series in _decode(_v2, body).series:
            host = next((resource.name for resource in series.resources or () if resource.type == "host"), None)
            points = [(float(point.timestamp), point.value) for point in series.points]
            kind = _V2_TYPES.get(series.type or 0)
            if kind is None:
                raise IntakeError(400, f"`{series.metric[:80]}`: invalid type {series.type}; use 0, 1, 2 or 3")
            decoded.append((series.metric, kind, _tags(series.tags, host), series.interval or 0, points))
        self._store_points(decoded, counter)
        return {"errors": []}

    async def _series_v1(self, body: bytes, counter: Counter) -> dict[str, Any]:
        self._store_points(
            [
                (
                    series.metric,
                    series.type or "gauge",
                    _tags(series.tags, series.host),
                    series.interval or 0,
                    series.points,
                )
                for series in _decode(_v1, body).series
            ],
            counter,
        )
        return {"status": "ok"}

    async def _distribution_points(self, body: bytes, counter: Counter) -> dict[str, Any]:
        distributions = _decode(_distributions, body).series
        count = 0
        for series in distributions:
            _check(series.metric, ((moment, value) for moment, values in series.points for value in values))
            count += sum(len(values) for _, values in series.points)
        self._check_capacity(count, counter)
        for series in distributions:
            tags = _tags(series.tags, series.host)
            number = self._store.index.intern(normalize_metric(series.metric), "distribution", tags)
            for moment, values in series.points:
                for value in values:
                    if number is not None:
                        self._store.metrics.add_sample(number, floor_to_slice(moment), value)
        counter.count(count, taken=True)
        return {"status": "ok"}

    def _store_points(
        self, series: list[tuple[str, str, tuple[str, ...], int, list[tuple[float, float]]]], counter: Counter
    ) -> None:
        for metric, kind, _, _, points in series:
            if kind not in {"count", "rate", "gauge"}:
                raise IntakeError(400, f"`{metric[:80]}`: invalid type `{kind[:20]}`; use count, rate or gauge")
            _check(metric, points)
        count = sum(len(points) for *_, points in series)
        self._check_capacity(count, counter)
        refused = 0
        for metric, kind, tags, interval, points in series:
            seconds = (interval or _DEFAULT_INTERVAL_S) if kind == "rate" else 0
            name = normalize_metric(metric)
            number = self._store.index.intern(name, "gauge" if kind == "gauge" else "count", tags, seconds)
            if number is None:
                refused += len(points)
                continue
            for moment, value in points:
                if kind == "gauge":
                    self._store.metrics.set_gauge(number, int(moment), value)
                else:
                    # A point that is sent again replaces the first one.
                    self._store.metrics.replace(number, int(moment), value * (seconds or 1))
        counter.count(count - refused, taken=True)
        counter.reject("the backend has as many series as it can keep", refused)

    def _check_capacity(self, count: int, counter: Counter) -> None:
        if self._store.metrics.full:
            counter.count(count, taken=False)
            raise FullError


def build_route(path: str, receive: Callable[[bytes, Counter], Awaitable[dict[str, Any]]], counter: Counter) -> Route:
    """Return a route that passes a JSON body to `receive`, and responds with its result or its error."""

    async def handle(request: Request) -> Response:
        try:
            body = await read_body(request)
            check_json(body)
            return JSONResponse(await receive(body, counter), 202)
        except FullError as error:
            return JSONResponse({"errors": [error.reason]}, error.status, {"retry-after": "1"})
        except IntakeError as error:
            counter.reject(error.reason)
            return JSONResponse({"errors": [error.reason]}, error.status)

    return Route(path, handle, methods=["POST"])


def parse_json(body: bytes) -> Any:
    """Return the decoded body, or raise `IntakeError`."""
    try:
        return fast_json.loads(body)
    except ValueError as error:
        raise IntakeError(400, f"invalid JSON: {error}") from error


async def store_logs(store: Store, columns: LogColumns, counter: Counter) -> None:
    """Queue and count log records, or raise `FullError`."""
    await wait_for_room(store, len(columns))
    taken = store.offer_logs(columns)
    counter.count(len(columns), taken=taken)
    if not taken:
        raise FullError


def _decode(decoder: Any, body: bytes) -> Any:
    try:
        payload = decoder.decode(body)
    except (msgspec.DecodeError, RecursionError, UnicodeDecodeError, OverflowError) as error:
        raise IntakeError(400, f"invalid series payload: {error}") from error
    check_counts(records=sum(len(series.points) or 1 for series in payload.series))
    return payload


def _check(metric: str, points: Iterable[tuple[float, float]]) -> None:
    if not normalize_metric(metric):
        raise IntakeError(
            400, f"`{metric[:80]}`: the name of a metric needs a letter, and at most {MAX_METRIC_LENGTH} characters"
        )
    for moment, value in points:
        if not 0 < moment < _MAX_TIME_S:
            raise IntakeError(400, f"`{metric}`: invalid timestamp {moment:g}; use Unix seconds")
        if not math.isfinite(value):
            raise IntakeError(400, f"`{metric}`: infinite or NaN value")


def _tags(tags: list[str] | None, host: str | None) -> tuple[str, ...]:
    if tags and len(tags) > _MAX_TAGS:
        raise IntakeError(400, f"a series has more than {_MAX_TAGS} tags")
    return build_tags(tags or [], host or "")


def _expand(record: dict[str, Any]) -> dict[str, Any]:
    """Return a record without `ddtags`, and with the fields of a JSON message as attributes, like Datadog."""
    expanded = dict(record)
    expanded.pop("ddtags", None)
    inner = log_records.read_json_message(expanded.get("message"))
    if inner is not None:
        del expanded["message"]
        if log_records.find_levels(inner):
            expanded.pop("status", None)  # the Agent's default for the stream, such as `info` for standard output
        expanded |= {key: value for key, value in inner.items() if value is not None or key not in expanded}
    return expanded


def _read_log_tags(record: dict[str, Any]) -> list[str]:
    tags = record.get("ddtags")
    if not isinstance(tags, str):
        return []
    return [normalize_tag(tag.strip()) for tag in tags.split(",", _MAX_TAGS)[:_MAX_TAGS]]
