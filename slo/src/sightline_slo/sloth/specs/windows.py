"""Alert windows: Sloth's built-in tables, or a directory of `AlertWindows` that replaces them."""

from functools import cache
from pathlib import Path
from typing import Any

from sightline_core.files import read_bytes
from sightline_slo.sloth.go import formats
from sightline_slo.sloth.model import Pair, SlothError, Windows
from sightline_slo.sloth.specs.decoder import Document
from sightline_slo.sloth.specs.yaml_parser import parse_yaml_with_text

API_VERSION, KIND = "sloth.slok.dev/v1", "AlertWindows"
_HOUR = 3_600_000
_DAY = 24 * _HOUR
# https://sre.google/workbook/alerting-on-slos/#recommended_parameters_for_an_slo_based_a
_GOOGLE = ((2, 5 * 60_000, _HOUR), (5, _HOUR // 2, 6 * _HOUR), (10, 2 * _HOUR, _DAY), (10, 6 * _HOUR, 3 * _DAY))
_PARTS = (("page", "quick"), ("page", "slow"), ("ticket", "quick"), ("ticket", "slow"))


def _windows(period_ms: int, pairs: tuple[tuple[float, int, int], ...]) -> Windows:
    alerts = []
    for percent, short_ms, long_ms in pairs:
        # Computed in the same order as in Sloth, whose rules contain 5.6000000000000005 for 28d.
        hours = percent * (period_ms / _HOUR) / 100
        alerts.append(Pair(short_ms, long_ms, percent, hours / (long_ms / _HOUR)))
    return Windows(period_ms, *alerts)


@cache
def built_in() -> dict[int, Windows]:
    """Return Sloth's built-in windows for periods of 30 and 28 days, by period."""
    return {days * _DAY: _windows(days * _DAY, _GOOGLE) for days in (30, 28)}


def read_catalogue(directory: Path) -> dict[int, Windows]:
    """Return the windows in the YAML files below a directory, by period.

    Raises:
        SlothError: a file is not a table of alert windows, or two tables differ for the same period.
    """
    catalogue: dict[int, Windows] = {}
    if not directory.is_dir():
        raise SlothError(f"could not discover period windows: stat {directory}: no such file or directory")
    for file in sorted(path for path in directory.rglob("*") if path.suffix in {".yaml", ".yml"} and not path.is_dir()):
        try:
            windows = _read(read_bytes(file).decode())
        except (SlothError, formats.DurationError, OSError, UnicodeDecodeError) as error:
            raise SlothError(f'could not load "{file.relative_to(directory)}" alert windows: {error}') from error
        if catalogue.setdefault(windows.period_ms, windows) != windows:
            raise SlothError(f'"{formats.format_ms(windows.period_ms)}" slo period is already loaded')
    return catalogue


def _read(text: str) -> Windows:
    if not text:
        raise SlothError("spec is required")
    document = Document(parse_yaml_with_text(text))
    if document.text("apiVersion") != API_VERSION or document.text("kind") != KIND:
        raise SlothError("invalid spec version")
    spec = document.inner("spec")
    period_ms = formats.parse_duration(spec.text("sloPeriod")) if spec.has("sloPeriod") else 0
    pairs = tuple(_pair(spec.inner(severity).inner(speed), f"{severity} {speed}") for severity, speed in _PARTS)
    if period_ms == 0:
        raise SlothError("invalid alerting window: slo period is required")
    return _windows(period_ms, pairs)


def _pair(window: Document, where: str) -> tuple[float, int, int]:
    values: dict[str, Any] = {
        "error budget": window.number("errorBudgetPercent"),
        "short window": formats.parse_duration(window.text("shortWindow")) if window.has("shortWindow") else 0,
        "long window": formats.parse_duration(window.text("longWindow")) if window.has("longWindow") else 0,
    }
    for name, value in values.items():
        if value == 0:
            raise SlothError(f"invalid alerting window: invalid {where}: {name} is required")
    return values["error budget"], values["short window"], values["long window"]
