"""Compares a run with the report of an earlier one: each figure gets a limit that allows for the noise of both."""

import json
import math
from dataclasses import dataclass
from pathlib import Path
from statistics import NormalDist
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_synthetics.load.measurements import SETUP, Tally, Timings
from sightline_synthetics.load.thresholds import FAIL_RATIO, Check, Limit, RequestsResult, format_ms

if TYPE_CHECKING:
    from sightline_synthetics.load.settings import LoadSettings

_FALSE_ALARMS = 0.01
"""The chance that sampling alone fails a run; its comparisons share it (Bonferroni)."""
_MIN_REQUESTS = {FAIL_RATIO: 10, "p50": 30, "p95": 200}
_MIN_TOLERANCE_MS = 2.0
_TAIL_SAMPLES_PER_S = 10
"""One hiccup slows all requests of its moment, so more than these say no more about the p95."""


@dataclass(frozen=True, slots=True)
class Baseline:
    """An earlier run: its endpoints (the empty name has all), and the ways in which it differs from this one."""

    endpoints: dict[str, RequestsResult]
    seconds: float
    notes: tuple[str, ...] = ()
    has_setup: bool = True
    """Whether its figures include set-up and tear-down, as those of older versions do."""

    def check(self, tally: Tally, seconds: float, tolerance: float) -> tuple[list[Check], list[str]]:
        """Return the results, and what was not compared."""
        current = {"": tally.sum_all(), **{" ".join(key).strip(): value for key, value in tally.endpoints.items()}}
        pairs, notes = [], list(self.notes)
        names = sorted(current.keys() | self.endpoints.keys())
        alone = [
            (current.get(name) or self.endpoints[name]).requests for name in current.keys() ^ self.endpoints.keys()
        ]
        if len(self.endpoints) > 1 and max(alone, default=0) >= _MIN_REQUESTS["p50"]:
            names.remove("")
            notes.append("all requests: not compared: the runs have different endpoints")
        if self.has_setup and SETUP in tally.left_out:
            mixed = {"", *(" ".join(key).strip() for key in tally.left_out[SETUP].endpoints)}
            names = [name for name in names if name not in mixed]
            notes.append(f"all requests, and the endpoints of {SETUP}: not compared: the baseline counted {SETUP}")
        for name in names:
            old, new = self.endpoints.get(name, RequestsResult.of(Timings())), current.get(name, Timings())
            samples = min(old.requests, new.requests, new.counts.total())
            pairs += [(name, measure, old, new) for measure, least in _MIN_REQUESTS.items() if samples >= least]
            if few := [f"{measure} (needs {least})" for measure, least in _MIN_REQUESTS.items() if samples < least]:
                counts = f"{old.requests} requests in the baseline, {new.requests} now"
                notes.append(f"{name or 'all requests'}: not compared: {', '.join(few)}; {counts}")
        checks, z = [], NormalDist().inv_cdf(1 - _FALSE_ALARMS / max(len(pairs), 1))
        for name, measure, old, new in pairs:
            sizes: list[float] = [old.requests, new.requests]
            if measure == FAIL_RATIO:
                # One more, because a baseline without failures does not show that there never are any.
                value = _add_noise((old.failures + 1) / old.requests * (1 + tolerance), sizes, z)
                limit = Limit.of(measure, round(value, 8), "--baseline", f"baseline {old.fail_ratio:.2%}")
            else:
                percent, before = (50, old.p50_ms) if measure == "p50" else (95, old.p95_ms)
                if measure == "p95":
                    sizes = [min(size, max(min(seconds, self.seconds), 1) * _TAIL_SAMPLES_PER_S) for size in sizes]
                noise = new.percentile(percent) - new.percentile(100 - 100 * _add_noise(1 - percent / 100, sizes, z))
                value = before + max(before * tolerance, _MIN_TOLERANCE_MS) + noise
                limit = Limit.of(measure, round(value, 2), "--baseline", f"baseline {format_ms(before)}")
            checks.append(limit.apply(name, new))
        return [check for check in checks if check], notes


def _add_noise(share: float, sizes: list[float], z: float) -> float:
    """Return a share plus `z` standard errors of the difference of two samples, on the arcsine scale."""
    angle = math.asin(math.sqrt(min(share, 1))) + z / 2 * math.sqrt(sum(1 / size for size in sizes))
    return math.sin(min(angle, math.pi / 2)) ** 2


def read_baseline(settings: LoadSettings, users: int | None, target: str) -> Baseline:
    """Read the report that the settings name; `users` is None if the locustfile varies their number.

    Raises:
        SightlineError: it is no report of a run that passed under the same load, or this run would overwrite it.
    """
    path, written = Path(settings.baseline), Path(settings.report, "report.json")
    path = path / written.name if path.is_dir() else path

    def refuse(why: str, advice: str) -> SightlineError:
        return SightlineError("cannot use the baseline", where=str(path), why=why, help=advice)

    text = read_text(path, help="make a baseline with --report or --json")
    if settings.report and written.exists() and written.samefile(path):
        raise refuse("this run's report would replace it, even if the run fails", "give --report another directory")
    try:
        data = json.loads(text)["data"]
        rows = {f"{row['method']} {row['name']}".strip(): row for row in data.get("endpoints", ())}
        endpoints = {name: RequestsResult.from_json(row) for name, row in {**rows, "": data["requests"]}.items()}
        if data["held"] is not True:
            raise refuse(f"that run did not pass: {data['reasons'][0]}", "use the report of a run that passed")
        if "rate" not in data:
            return Baseline(endpoints, math.inf, ("the baseline is of an older version, and does not say its load",))
        before = _name_load(data["rate"]["peak"], data["rate"]["shape"], users and data["users"])
        seconds = float(data["seconds"])
        notes = [f"the baseline had another target: {data['target']}"] if data["target"] != target else []
        has_setup = data.get("count_setup") is not False
        if data.get("warm_up_s", 0) != settings.warm_up or (settings.count_setup and not has_setup):
            notes.append("the baseline had another --warm-up or --count-setup, so it measured other requests")
        if settings.rate and "late" not in data["visits"]:
            notes.append("the baseline is of an older version, whose times leave out the wait of late visits")
    except (ValueError, LookupError, TypeError, AttributeError, OverflowError, RecursionError) as error:
        why = f"it is not the JSON report of a load test ({type(error).__name__}: {error})"
        raise refuse(why, "use report.json of --report, or the output of --json") from error
    if before != (now := _name_load(settings.rate, settings.shape, users)):
        raise refuse(f"it had {before}, and this run has {now}", "use the same load, or make a new baseline")
    if settings.duration and not math.isclose(seconds, settings.duration, rel_tol=0.1):
        notes.append(f"the baseline had another duration: {seconds:g} s")
    return Baseline(endpoints, seconds, tuple(notes), has_setup)


def _name_load(rate: float, shape: str, users: int | None) -> str:
    return f"--rate {rate:g} --shape {shape}" if rate else f"--rate 0 --users {users}" if users else "--rate 0"
