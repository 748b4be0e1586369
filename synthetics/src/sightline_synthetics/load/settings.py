"""The settings of a load test, passed to locust and its workers as environment variables."""

import math
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, fields, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_core.durations import Form, parse_duration
from sightline_core.errors import SightlineError
from sightline_core.suggestions import suggestion
from sightline_synthetics.load.shapes import SHAPES, Shape
from sightline_synthetics.load.thresholds import FAIL_RATIO, P95, Limit, parse_limit
from sightline_synthetics.load.visits import Mix
from sightline_synthetics.redirects import ARROW

if TYPE_CHECKING:
    from sightline_telemetry.traffic_tokens import TrafficKind

PREFIX = "SIGHTLINE_LOAD_"
MAX_RUN_ID = 100
DEFAULT_MAX_FAIL_RATIO = 0.01
DEFAULT_MAX_P95_MS = 1500.0
_MAX_NUMBER = 10**9
_DURATION = Form("hms", r"[0-9]{1,9}(?:\.[0-9]*)?", several=True, bare=True)
_SHARES = frozenset({"declined", "browse", "leave", "empty", "max_fail_ratio", "max_missed_ratio", "tolerance"})
# Not imported, because the telemetry would add 20 MB to the process that only waits for locust.
_TRAFFIC: tuple[TrafficKind, ...] = ("customer", "synthetic", "load")
_CHOICES: dict[str, Collection[str]] = {"shape": SHAPES, "traffic": _TRAFFIC}
_LIMIT_OPTIONS = {
    "max_fail_ratio": "--max-fail-ratio",
    "max_p95_ms": "--max-p95",
    "max_missed_ratio": "--max-missed-ratio",
    "thresholds": "--threshold",
}


@dataclass(frozen=True, slots=True)
class LoadSettings:
    """The settings of a run.

    Args:
        rate: visits per second of all users, at the peak of the shape; 0 = no limit.
        shape: one of `SHAPES`.
        duration: seconds; 0 = no limit.
        visits: the number of visits; 0 = no limit.
        stop_timeout: the seconds that visits get to finish at the end.
        user_classes: the names of the user classes that run; empty = all.
        run_id: names the run in traces, and is the prefix of idempotency keys; empty = random.
        traffic: customer (without a token), load or synthetic; None = load where the traffic key is set.
        max_fail_ratio, max_p95_ms: limits for all requests; None = not given, see `overall`.
        max_missed_ratio: the share of the due visits that may be missed.
        thresholds: see `parse_limit`.
        report: the directory for the reports; empty = none.
        report_json: whether the printed report is the JSON envelope.
        seed: the random seed of the shop's visits.
        ledger: the path of the shop's ledger.
        declined, browse, leave, empty: see `Mix`.
        think: the pause between two pages of the shop, in seconds.
        abort_on_fail: whether a clearly exceeded threshold ends the run, from `abort_after` seconds on.
        slos: the paths of specs that give thresholds, for the service `slo_service`, with `slo_vars` as NAME=VALUE.
        baseline: the path of a report, than which the run may be worse by the noise and the share `tolerance`.
        warm_up: the seconds at the start whose visits count in no threshold or baseline.
        count_setup: whether the requests of `on_start` and `on_stop` count like those of tasks.
        allowed_redirects: the expected redirects, as `ENDPOINT -> DESTINATION`.
        places: no setting, but where each was changed last; a threshold is listed by its text.
    """

    rate: float = 0.0
    shape: str = "steady"
    duration: float = 0.0
    visits: int = 0
    stop_timeout: float = 20.0
    user_classes: tuple[str, ...] = ()
    run_id: str = ""
    traffic: str | None = None
    max_fail_ratio: float | None = None
    max_p95_ms: float | None = None
    max_missed_ratio: float = 0.01
    thresholds: tuple[str, ...] = ()
    report: str = ""
    report_json: bool = False
    seed: int = 1
    ledger: str = "load-ledger.jsonl"
    declined: float = 0.05
    browse: float = 0.30
    leave: float = 0.06
    empty: float = 0.04
    think: float = 0.0
    abort_on_fail: bool = False
    abort_after: float = 10.0
    slos: tuple[str, ...] = ()
    slo_service: str = ""
    slo_vars: tuple[str, ...] = ()
    baseline: str = ""
    tolerance: float = 0.1
    warm_up: float = 0.0
    count_setup: bool = False
    allowed_redirects: tuple[str, ...] = ()
    places: Mapping[str, str] = field(default_factory=dict, compare=False)

    @property
    def ledger_path(self) -> Path:
        """The path of the ledger."""
        return Path(self.ledger)

    @property
    def mix(self) -> Mix:
        """The shares of the kinds of visits."""
        return Mix(self.browse, self.leave, self.empty, self.declined)

    @property
    def overall(self) -> list[Limit]:
        """The limits of `max_fail_ratio` and `max_p95_ms`. A threshold for all requests replaces only a default."""
        replaced = {limit.measure for limit in self.limits if not limit.endpoint}
        limits = []
        for name, measure, default in (
            ("max_fail_ratio", FAIL_RATIO, DEFAULT_MAX_FAIL_RATIO),
            ("max_p95_ms", P95, DEFAULT_MAX_P95_MS),
        ):
            if (given := getattr(self, name)) is not None:
                limits.append(Limit.of(measure, given, self.locate(name)))
            elif measure not in replaced:
                limits.append(Limit.of(measure, default, f"the default of {_LIMIT_OPTIONS[name]}"))
        return limits

    @property
    def limits(self) -> list[Limit]:
        """The limits of `thresholds`."""
        return [parse_limit(text, self.places.get(text, _LIMIT_OPTIONS["thresholds"])) for text in self.thresholds]

    @property
    def schedule(self) -> Shape | None:
        """When visits are due; None without a rate."""
        return Shape.of(self.shape, self.rate, self.duration) if self.rate else None

    def locate(self, name: str) -> str:
        """Return what set one of the limits `max_*`; its option if nothing did."""
        return self.places.get(name, _LIMIT_OPTIONS[name])

    def as_env(self, names: Collection[str] | None = None) -> dict[str, str]:
        """Return all settings that have a value, or those named, as environment variables."""
        values = {name: getattr(self, name) for name in _KINDS if names is None or name in names}
        return {PREFIX + name.upper(): _write(value) for name, value in values.items() if value is not None}

    @classmethod
    def from_env(
        cls, environ: Mapping[str, str], defaults: LoadSettings | None = None, *, from_options: bool = False
    ) -> LoadSettings:
        """Read the settings from environment variables; missing ones are those of `defaults`.

        `from_options` says that the command has made the variables of its options, which messages then name.

        Raises:
            SightlineError: a variable has an invalid value.
        """
        settings = defaults or cls()
        for name in _KINDS:
            variable = PREFIX + name.upper()
            if variable in environ:
                where = _LIMIT_OPTIONS.get(name, variable) if from_options else variable
                settings = settings.change(name, environ[variable], where=where)
        return settings

    def change(self, name: str, value: object, *, where: str) -> LoadSettings:
        """Return the settings with another value, given as itself or as text. Thresholds are added, not replaced.

        Raises:
            SightlineError: there is no such setting, or the value is invalid; `where` is its place.
        """
        if name not in _KINDS:
            raise SightlineError(
                "unknown setting", where=where, help=suggestion(name, _KINDS, "see docs/synthetics/load-reference.md")
            )
        text = _write(value)
        try:
            read = _read(name, _KINDS[name], text)
        except ValueError as error:
            raise SightlineError(
                "invalid setting", where=where, why=f"{text[:60]!r} is not allowed", help=f"use {error}"
            ) from None
        changed = [name]
        if name == "thresholds":
            changed = [parse_limit(rule).text for rule in read]
            read = tuple(dict.fromkeys((*self.thresholds, *changed)))
        return replace(self, places={**self.places, **dict.fromkeys(changed, where)}, **{name: read})


_KINDS = {item.name: item.type for item in fields(LoadSettings) if item.name != "places"}


def _write(value: object) -> str:
    return "\n".join(map(str, value)) if isinstance(value, tuple | list) else str(value)


def _read(name: str, kind: object, text: str) -> Any:
    """Return the value of a setting; the message of a `ValueError` is what would be valid."""
    if name == "slo_vars" and any(line.find("=") < 1 for line in text.splitlines()):
        raise ValueError("NAME=VALUE")
    if name == "allowed_redirects" and any(ARROW not in line.strip() for line in text.splitlines()):
        raise ValueError("ENDPOINT -> DESTINATION, such as `GET /latest -> /posts/*`")
    if kind == tuple[str, ...]:
        return tuple(line.strip() for line in text.split("\n") if line.strip())
    if kind is bool:
        return text.lower() in {"true", "1"}
    if kind not in {str, str | None}:
        return _read_number(name, kind, text)
    if name in _CHOICES and text not in _CHOICES[name]:
        raise ValueError(f"one of {', '.join(_CHOICES[name])}")
    if name == "run_id" and (len(text) > MAX_RUN_ID or not text.isprintable()):
        raise ValueError(f"up to {MAX_RUN_ID} printable characters")
    return text


def _read_number(name: str, kind: object, text: str) -> float:
    if name in {"duration", "stop_timeout", "abort_after", "warm_up"}:
        seconds = parse_duration(text, _DURATION)
        if seconds is None:
            raise ValueError("a duration such as 90s, 10m or 1h30m")
        return float(seconds)
    try:
        number = int(text) if kind is int else float(text)
    except ValueError:
        number = math.nan
    if name == "seed" and isinstance(number, int):
        return number
    maximum = 1 if name in _SHARES else _MAX_NUMBER if name == "rate" else math.inf
    if not 0 <= number <= maximum or number == math.inf:
        bounds = "of 0 or more" if maximum == math.inf else f"from 0 to {maximum}"
        raise ValueError(f"a whole number {bounds}" if kind is int else f"a number {bounds}")
    return number
