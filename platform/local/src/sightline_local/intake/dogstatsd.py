"""Decode DogStatsD datagrams. Events and service checks are stored as log records.

https://docs.datadoghq.com/developers/dogstatsd/datagram_shell/
"""

import math
import re
import time
from collections.abc import Callable, Sequence
from functools import lru_cache
from typing import TYPE_CHECKING, Any

from sightline_datadog.names import normalize_metric, normalize_tag
from sightline_local.hostname import HOSTNAME
from sightline_local.intake import log_records
from sightline_local.intake.events import build_event
from sightline_local.intake.metric_tags import build_agent_tags
from sightline_local.store import Store
from sightline_local.store.arrow_batches import LogColumns
from sightline_local.store.histograms import HistogramSeries
from sightline_local.store.metric_buffer import SLICE_S, floor_to_slice
from sightline_local.store.series import Kind

if TYPE_CHECKING:
    from sightline_local.intake.counters import Counter

_LINE = re.compile(
    r"(?P<name>[^:|\n]{1,250}):(?P<values>[^|\n]+)\|(?P<type>c|g|d|h|ms|s)"
    r"(?P<rest>(?:\|[^|\n]*)*)"
)
_NUMBER = re.compile(r"[+-]?(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]+)?")
_SECONDS = re.compile(r"[0-9]{1,12}")
_EVENT = re.compile(rb"_e\{([0-9]{1,6}),([0-9]{1,6})\}:")
_KINDS: dict[str, Kind] = {
    "c": "count",
    "g": "gauge",
    "s": "gauge",
    "d": "distribution",
}
_HISTOGRAMS = frozenset({"h", "ms"})
_CHECKS = ("info", "warning", "error", "info")
_EVENT_FIELDS = {"p:": "priority", "t:": "alert_type", "s:": "source_type_name", "h:": "host"}
_EVENT_LEVELS = {"error": "error", "warning": "warning"}
_CACHED_SERIES = 50_000
_MAX_TAGS = 200
_MAX_TIME_S = 1 << 32


class Dogstatsd:
    """Decodes datagrams and stores their content."""

    def __init__(self, store: Store, clock: Callable[[], float] = time.time) -> None:
        self._store = store
        self._clock = clock

    def datagram(self, data: bytes, counter: Counter) -> None:
        """Store the content of a datagram. Invalid lines are counted and skipped."""
        lines = [line.removesuffix(b"\r") for line in data.split(b"\n") if line]
        if self._store.metrics.full:
            counter.count(len(lines), taken=False)
            return
        now = floor_to_slice(self._clock())
        stored = 0
        records = LogColumns()
        for line in lines:
            special = line.startswith((b"_e{", b"_sc|"))
            understood = self._record(line, records) if special else self._metric(_decode(line), now)
            stored += understood
            if not understood:
                counter.reject(f"invalid line, or one series too many: {_decode(line)}")
        if len(records) and not self._store.offer_logs(records):
            stored -= len(records)
            counter.count(len(records), taken=False)
        counter.count(stored, taken=True)

    def _metric(self, line: str, now: int) -> bool:
        match = _LINE.fullmatch(line)
        options = _read_options(match["rest"]) if match else None
        if match is None or options is None:
            return False
        rate, tags, moment = options
        code, values = match["type"], match["values"].split(":")
        if code != "s" and not all(_is_finite(value, rate) for value in values):
            return False
        if code in _HISTOGRAMS:
            histogram = self._intern_histogram(match["name"], tags)
            if histogram is not None:
                for value in values:
                    self._store.metrics.add_to_histogram(histogram, floor_to_slice(moment) or now, float(value), rate)
            return histogram is not None
        series = self._intern(match["name"], _KINDS[code], tags)
        if series is not None:
            for value in values:
                if code == "s":
                    self._store.metrics.add_unique(series, now, value)
                else:
                    self._value(code, series, float(value), rate, moment=moment, now=now)
        return series is not None

    def _value(self, code: str, series: int, value: float, rate: float, *, moment: int, now: int) -> None:
        metrics = self._store.metrics
        if code == "c" and moment:
            metrics.replace(series, moment, value / rate)
        elif code == "c":
            metrics.count(series, now, value / rate)
        elif code == "g":
            metrics.set_gauge(series, moment or now, value)
        else:
            metrics.add_sample(series, floor_to_slice(moment) or now, value, 1 / rate)

    def _intern(self, name: str, kind: Kind, tags: str) -> int | None:
        """Return the ID of a series; None if its name or tags are invalid, or there are too many."""
        metric, stored_tags = normalize_metric(name), _parse_tags(tags)
        if not metric or stored_tags is None:
            return None
        # Datadog stores counts of DogStatsD as rates.
        return self._store.index.intern(metric, kind, stored_tags, SLICE_S if kind == "count" else 0)

    def _intern_histogram(self, name: str, tags: str) -> HistogramSeries | None:
        ids = [
            self._intern(name + suffix, "count" if suffix == ".count" else "gauge", tags)
            for suffix in (".avg", ".count", ".median", ".95percentile", ".max")
        ]
        return None if None in ids else HistogramSeries._make(ids)

    def _record(self, line: bytes, records: LogColumns) -> bool:
        """Append an event (`_e{5,4}:title|text|…`) or a service check (`_sc|name|status|…`) to the log records."""
        now = self._clock()
        match = _EVENT.match(line)
        record: dict[str, Any]
        if match:
            title_end = int(match[1])
            text_end = title_end + 1 + int(match[2])
            body = line[match.end() :]
            # The lengths are bytes. Like the Agent, trust them: a client that counts characters gets its text cut.
            if not title_end or len(body) < text_end:
                return False
            fields = _read_fields(_decode(body[text_end:]).split("|"))
            tags = _read_tags(fields)
            more = {"host": _read_host(tags)} | {
                name: fields[key] for key, name in _EVENT_FIELDS.items() if key in fields
            }
            title, text = (
                _decode(part).replace("\\n", "\n") for part in (body[:title_end], body[title_end + 1 : text_end])
            )
            record = build_event(title, text, _EVENT_LEVELS.get(fields.get("t:", ""), "info"), tags, more)
        else:
            texts = _decode(line).split("|")
            if len(texts) < 3 or texts[0] != "_sc" or not texts[1] or texts[2] not in {"0", "1", "2", "3"}:
                return False
            fields = _read_fields(texts[3:])
            tags = _read_tags(fields)
            status = ("OK", "WARNING", "CRITICAL", "UNKNOWN")[int(texts[2])]
            message = fields.get("m:", "")
            record = {"message": f"{texts[1]} is {status} {message}".strip(), "level": _CHECKS[int(texts[2])]}
            record |= {"dogstatsd": "service check", "check": texts[1], "check_status": int(texts[2])}
            record["host"] = fields.get("h:") or _read_host(tags)
        if _SECONDS.fullmatch(fields.get("d:", "")):
            record["timestamp"] = int(fields["d:"])
        log_records.append(records, record, service="unknown", now_ns=int(now * 1e9), tags=tags)
        return True


@lru_cache(maxsize=_CACHED_SERIES)
def _parse_tags(text: str) -> tuple[str, ...] | None:
    """Return the tags of a metric as they are stored; None if there are too many."""
    tags = {tag for tag in text.split(",") if tag}
    return None if len(tags) > _MAX_TAGS else build_agent_tags(tags)


def _decode(text: bytes) -> str:
    return text.decode(errors="replace")


def _read_fields(texts: Sequence[str]) -> dict[str, str]:
    """Return the optional fields of an event or a service check by their prefix, such as `t:` or `#`. The last wins."""
    return {text[:length]: text[length:] for text in texts for length in [1 if text.startswith("#") else 2]}


def _read_tags(fields: dict[str, str]) -> list[str]:
    sent = fields.get("#", "").split(",")[:_MAX_TAGS]
    return [stored for tag in sent if (stored := normalize_tag(tag))]


def _read_host(tags: Sequence[str]) -> str:
    """Return the host of an event or a service check without a field for it."""
    return next((tag.removeprefix("host:") for tag in tags if tag.startswith("host:")), HOSTNAME)


def _is_finite(text: str, rate: float) -> bool:
    return bool(_NUMBER.fullmatch(text)) and math.isfinite(float(text) / rate) and math.isfinite(1 / rate)


def _read_options(rest: str) -> tuple[float, str, int] | None:
    """Return the sample rate, tags and timestamp (0: none) of a line; None if one of them is invalid."""
    rate, tags, moment = 1.0, "", 0
    for part in rest.split("|"):
        if part.startswith("#"):
            tags = part[1:]
        elif part.startswith("@"):
            if not _NUMBER.fullmatch(part[1:]) or not 0 < float(part[1:]) <= 1:
                return None
            rate = float(part[1:])
        elif part.startswith("T"):
            if not _SECONDS.fullmatch(part[1:]) or not 0 < int(part[1:]) < _MAX_TIME_S:
                return None
            moment = int(part[1:])
    return rate, tags, moment
