"""The bodies of Datadog's searches and aggregations. A field or value that is not declared here is refused."""

import re
from datetime import UTC, datetime
from typing import Annotated, Any, Literal

import msgspec

from sightline_core.durations import Form, parse_seconds
from sightline_local.api.responses import ApiError
from sightline_local.intake.ids import MAX_TIME_NS

Key = Annotated[str, msgspec.Meta(min_length=1, max_length=200)]
Function = Literal["count", "cardinality", "pc75", "pc90", "pc95", "pc98", "pc99", "sum", "min", "max", "avg", "median"]
DURATION = Form(("s", "m", "h", "d", "w"), "[0-9]{1,9}")


class _Strict(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    pass


class Filter(_Strict, frozen=True):
    """What is searched. Only logs have `indexes` and `storage_tier`."""

    query: str = "*"
    start: str = msgspec.field(name="from", default="now-15m")
    to: str = "now"
    indexes: tuple[Literal["*", "main"], ...] = ()
    storage_tier: Literal["indexes"] | None = None

    def read_window(self, now_s: float, *, status_if_reversed: int = 400) -> tuple[int, int]:
        """Return the first and the last Unix millisecond."""
        start, end = _read_time(self.start, "filter.from", now_s), _read_time(self.to, "filter.to", now_s)
        if start > end:
            raise invalid("filter.from,to", "'from' should be anterior to 'to'", status_if_reversed)
        return start, end


class _Options(_Strict, frozen=True, rename="camel"):
    timezone: Literal["UTC", "GMT"] = "UTC"
    time_offset: Literal[0] = 0


class _Page(_Strict, frozen=True):
    cursor: str | None = None
    limit: Annotated[int, msgspec.Meta(ge=1, le=1000)] = 10


class Search(_Strict, frozen=True):
    """A request for a page of records."""

    filter: Filter = Filter()
    options: _Options = _Options()
    page: _Page = _Page()
    sort: Literal["timestamp", "-timestamp"] = "-timestamp"

    def read_cursor(self) -> tuple[int, int] | None:
        """Return the time and the number of the record after which the page begins."""
        match = re.fullmatch(r"([0-9]{1,19})_([0-9]{1,19})", self.page.cursor or "")
        if self.page.cursor and not match:
            raise invalid("page", "invalid cursor")
        return (int(match[1]), int(match[2])) if match else None


class Compute(_Strict, frozen=True):
    """A number, or a series of them, for each bucket."""

    aggregation: Function
    metric: Key | None = None
    type: Literal["total", "timeseries"] = "total"
    interval: str | None = None


class _Sort(_Strict, frozen=True):
    type: Literal["alphabetical", "measure"] = "alphabetical"
    order: Literal["asc", "desc"] | None = None
    aggregation: Function | None = None
    metric: Key | None = None


class GroupBy(_Strict, frozen=True):
    """A facet whose first values get buckets."""

    facet: Key
    limit: Annotated[int, msgspec.Meta(ge=1)] = 10
    missing: str | int | float | None = None
    sort: _Sort = _Sort()
    total: bool | str | float = False


class Aggregation(_Strict, frozen=True):
    """A request for buckets."""

    filter: Filter = Filter()
    options: _Options = _Options()
    compute: Annotated[tuple[Compute, ...], msgspec.Meta(max_length=10)] = ()
    group_by: Annotated[tuple[GroupBy, ...], msgspec.Meta(max_length=4)] = ()


def convert[Body](body: Any, kind: type[Body]) -> Body:
    """Return a body as one of the types above, or raise `ApiError`."""
    try:
        return msgspec.convert(body, kind)
    except msgspec.ValidationError as error:
        raise ApiError(400, f"Invalid, or not supported by the local backend: {str(error)[:300]}") from None


def invalid(field: str, reason: str, status: int = 400) -> ApiError:
    """Return Datadog's error for an invalid field of a search."""
    return ApiError(status, f"invalid_argument(Field '{field}' is invalid: {reason})")


def _read_time(text: str, field: str, now_s: float) -> int:
    relative = re.fullmatch(r"now(?:([+-])(.+))?", text)
    if relative and (seconds := parse_seconds(relative[2] or "0s", DURATION)) is not None:
        at_ms = int((now_s + (-seconds if relative[1] == "-" else seconds)) * 1000)
    elif re.fullmatch(r"[0-9]{1,15}", text):
        at_ms = int(text)
    else:
        try:
            moment = datetime.fromisoformat(text)
        except ValueError:
            raise invalid(field, "use ISO 8601, Unix milliseconds, or a time such as now-15m") from None
        at_ms = round(moment.replace(tzinfo=moment.tzinfo or UTC).timestamp() * 1000)
    return max(0, min(at_ms, MAX_TIME_NS // 10**6))
