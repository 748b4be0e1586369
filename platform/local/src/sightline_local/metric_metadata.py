"""Types, units and descriptions of metrics, and the unit of a query. Units have Datadog's names."""

import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cache
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.tag_filters import by_key
from sightline_datadog.query import tree
from sightline_datadog.query.filter_tags import list_fixed_tags

if TYPE_CHECKING:
    from sightline_local.backend import Backend

KIND = "metric_metadata"
MINOR_UNIT = "minor unit"
# DogStatsD carries no units. These are the metrics of Sightline's telemetry whose names do not tell theirs.
_DECLARED = {
    "http.server.request.duration": "second",
    "sightline.journey.duration": "second",
    "sightline.journey.flaky": "run",
    "sightline.journey.unanswered": "run",
    "sightline.journey.skipped": "slot",
    "sightline.journey.queued": "slot",
    "sightline.journey.failing": "location",
    "sightline.journey.blind": "location",
    "shop.orders.fulfilment.duration": "second",
    "shop.orders.queue.age": "second",
    "shop.orders.revenue": MINOR_UNIT,
    "shop.checkout.started": "checkout",
    "shop.checkout.completed": "checkout",
}
_UCUM = {"ns": "nanosecond", "us": "microsecond", "ms": "millisecond", "s": "second", "By": "byte", "%": "percent"}
_SUFFIXES = {"ms": "millisecond", "millis": "millisecond", "secs": "second", "percent": "percent", "pct": "percent"}
_STATISTIC = re.compile(r"[._](total|avg|max|median|95percentile|by_http_status)$")
_PLURAL = re.compile(r"(?:^|[._])([a-z]{2,}[^isu._\d]s)(?:[._](?:[a-z]+[^e._]ed|sent|paid|sold|written|read|open))?$")
_RATES = {"per_second": "second", "derivative": "second", "per_minute": "minute", "per_hour": "hour"}
_WITHOUT_UNIT = frozenset({"log2", "log10", "is_greater", "is_less", "count_nonzero", "count_not_null"})


@dataclass(frozen=True, slots=True)
class Unit:
    """A unit in the singular, such as `order` per `second`; empty if unknown. `currency` is that of minor units."""

    name: str = ""
    per: str = ""
    currency: str = ""


class Metadata:
    """The metadata of a backend's metrics, for the time of one request."""

    def __init__(self, backend: Backend) -> None:
        self._backend = backend
        self.describe = cache(self._describe)
        self.find_only_value = cache(self._find_only_value)

    def _describe(self, name: str) -> dict[str, Any]:
        """Return the metadata of a metric as Datadog's API does. `type` is None if there is no such metric."""
        series = next(iter(self._backend.store.index.find(name)), None)
        return {
            "description": None,
            "unit": _name_unit(self._backend.store.units.get(name)) or guess_unit(name),
            "per_unit": None,
            **(self._backend.objects.get(KIND, name) or {}),
            "type": None if series is None else "rate" if series.interval_s else series.kind,
        }

    def _find_only_value(self, name: str, key: str) -> str:
        """Return the value of a tag if all series of a metric have the same; otherwise an empty string."""
        values = {value for series in self._backend.store.index.find(name) for value in series.values.get(key, ("",))}
        return values.pop() if len(values) == 1 else ""

    def find_tag(self, query: tree.MetricQuery, key: str, group: Iterable[str] = ()) -> str:
        """Return the one value that a tag has in the result of a query, or in a group of it; else an empty string."""
        return read_fixed_tags(query.where, group).get(key) or self.find_only_value(query.metric, key)

    def find_unit(self, expression: tree.Expression, group: tuple[str, ...] = ()) -> Unit:
        """Return the unit of an expression. Arithmetic that may convert it, such as `/ 1000`, makes it unknown."""
        match expression:
            case tree.MetricQuery():
                return self._find_query_unit(expression, group)
            case tree.Function(name=name, arguments=(first, *_)) if name not in _WITHOUT_UNIT:
                unit = self.find_unit(first, group)
                return replace(unit, per=_RATES.get(name, unit.per))
            case tree.Arithmetic("+" | "-", left, right):
                units = {self.find_unit(side, group) for side in (left, right) if tree.queries(side)}
                return units.pop() if len(units) == 1 else Unit()
            case (
                tree.Arithmetic("*", tree.Arithmetic("/", _, whole), tree.Number(100))
                | tree.Arithmetic("*", tree.Number(100), tree.Arithmetic("/", _, whole))
                | tree.Arithmetic("/", tree.Arithmetic("*", tree.Number(100), _), whole)
                | tree.Arithmetic("/", tree.Arithmetic("*", _, tree.Number(100)), whole)
            ) if tree.queries(whole):
                return Unit("percent")
            case _:
                return Unit()

    def adds_up(self, expression: tree.Expression) -> bool:
        """Return whether the sum of an expression's points is the total of their time."""
        match expression:
            case tree.MetricQuery() if not expression.has("as_rate") and not expression.has("rollup"):
                kind = self.describe(expression.metric)["type"]
                if kind == "distribution":
                    return expression.aggregator in {"sum", "count"}
                is_count = kind == "count" or (kind == "rate" and expression.has("as_count"))
                return is_count and expression.aggregator == "sum"
            case tree.Arithmetic("+" | "-", left, right):
                return self.adds_up(left) and self.adds_up(right)
            case tree.Function(name="default_zero", arguments=(first,)):
                return self.adds_up(first)
            case _:
                return False

    def _find_query_unit(self, query: tree.MetricQuery, group: tuple[str, ...]) -> Unit:
        described = self.describe(query.metric)
        name = "" if query.aggregator.startswith("count") else described["unit"] or ""
        is_rate = query.has("as_rate") or described["type"] == "rate"
        per = "" if query.has("as_count") else "second" if is_rate else described["per_unit"] or ""
        return Unit(name, per, self.find_tag(query, "currency", group).upper() if name == MINOR_UNIT else "")


def read_fixed_tags(where: tree.Filter, group: Iterable[str] = ()) -> dict[str, str]:
    """Return the tags to which a filter or a group gives exactly one value."""
    return {key: values[-1] for key, values in by_key([*list_fixed_tags(where), *group]).items()}


def _name_unit(ucum: str) -> str | None:
    """Return Datadog's name for a unit of OpenTelemetry, such as `By` or `{order}`."""
    return ucum[1:-1].replace("_", " ") if re.fullmatch(r"\{\w+\}", ucum) else _UCUM.get(ucum)


def guess_unit(name: str) -> str | None:
    """Return the unit that the name of a metric ends with: `heap_bytes`, `db.queries`, `invoices.sent`."""
    stem = _STATISTIC.sub("", name)
    last = re.split(r"[._]", stem)[-1]
    if name.startswith("trace."):
        return {"hits": "request", "errors": "error"}.get(last, "second")
    plural = _PLURAL.search(stem)
    singular = re.sub(r"(ss|x|ch|sh)es$|s$", r"\1", re.sub(r"ies$", "y", plural[1])) if plural else None
    return _DECLARED.get(name) or _SUFFIXES.get(last) or singular
