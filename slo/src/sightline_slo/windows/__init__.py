"""The default windows of burn-rate alerts, from one YAML file for each catalogue and period."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from sightline_core.durations import parse_seconds
from sightline_core.yaml_document import load_all
from sightline_slo.model import Severity, Window


@dataclass(frozen=True, slots=True)
class Table:
    """The alert windows for one period; `source` is the reference for them."""

    catalogue: str
    period_s: int
    source: str
    windows: tuple[Window, ...]


Catalogue = dict[int, Table]
"""The tables of one catalogue by their period in seconds."""

DATADOG, GOOGLE = "datadog", "google"


@cache
def catalogues() -> Mapping[str, Catalogue]:
    """Return all catalogues by name."""
    result: dict[str, Catalogue] = {}
    for file in sorted(Path(__file__).parent.glob("*.yaml")):
        name = file.name.partition("-")[0]
        ((document,), _) = load_all(file.read_text(encoding="utf-8"), str(file))
        parsed = table(name, document.value)
        result.setdefault(name, {})[parsed.period_s] = parsed
    return result


@cache
def default() -> Catalogue:
    """Return the default tables: those of Datadog, and Google's for other periods."""
    return {**catalogues()[GOOGLE], **catalogues()[DATADOG]}


def table(name: str, data: Mapping[str, Any]) -> Table:
    """Convert a parsed YAML file; each pair of windows has `burn_rate`, `budget` or both."""
    period_s = _seconds(data["period"])
    return Table(name, period_s, data["source"], tuple(_window(pair, period_s) for pair in data["windows"]))


def _window(data: Mapping[str, Any], period_s: int) -> Window:
    long_s, short_s = _seconds(data["long"]), _seconds(data["short"])
    pair = (long_s, short_s)
    return window(
        data["name"],
        Severity(data["severity"]),
        period_s,
        pair,
        burn_rate=data.get("burn_rate"),
        budget=data.get("budget"),
    )


def window(
    name: str,
    severity: Severity,
    period_s: int,
    pair: tuple[int, int],
    *,
    burn_rate: float | None = None,
    budget: float | None = None,
) -> Window:
    """Return a pair of windows, from the burn rate or from the percentage of the budget that it uses up.

    Args:
        name: the name, such as `fast`.
        severity: page or ticket.
        period_s: the period of the SLO in seconds.
        pair: the long and the short window in seconds.
        burn_rate: the threshold; default: computed from `budget`.
        budget: the percentage of the budget that this burn rate uses up in the long window.
    """
    long_s, short_s = pair
    if burn_rate is None:
        # Without rounding, 5 % of 28 days in 6 hours would be 5.6000000000000005.
        burn_rate = round((budget or 0) / 100 * period_s / long_s, 10)
    if budget is None:
        budget = round(burn_rate * long_s / period_s * 100, 10)
    return Window(name, severity, long_s, short_s, float(burn_rate), float(budget))


def fastest(windows: Iterable[Window], severity: Severity) -> float:
    """Return the highest burn rate of a severity; 0 if it has no windows."""
    return max((pair.burn_rate for pair in windows if pair.severity is severity), default=0.0)


def _seconds(text: str) -> int:
    seconds = parse_seconds(text)
    if seconds is None:
        raise ValueError(f"invalid duration `{text}`")
    return seconds
