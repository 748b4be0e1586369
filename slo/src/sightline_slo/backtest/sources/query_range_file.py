"""Histories from a file with a response of Prometheus' `query_range`.

One series has the label `count="total"`, another one `count="bad"` or `count="good"`. The optional label `slo` is the
key of an SLO. Each value is the number of events in the step before its time.
"""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.indexes import TermIndex
from sightline_slo.backtest.resolution import spread_rows
from sightline_slo.evaluate.history import STEP_S, History, from_rows
from sightline_slo.model import Slo


class QueryRangeFile:
    """A parsed response."""

    def __init__(self, path: Path) -> None:
        self._path = path
        try:
            body: Any = json.loads(read_text(path))
            series = [(dict(each["metric"]), list(each["values"])) for each in body["data"]["result"]]
            self._series = TermIndex(series, lambda entry: [entry[0].get("slo")])
        except (ValueError, KeyError, TypeError) as error:
            why = f"{type(error).__name__}: {error}"
            raise SightlineError("not a response of query_range", where=str(path), why=why) from error

    def history(self, slo: Slo) -> History | None:
        """Return the history of an SLO; None without a series for `total`."""
        counts: dict[str, dict[float, float]] = {}
        for labels, values in self._series.find_any([slo.key, None]):
            if labels.get("count") in {"bad", "good", "total"}:
                into = counts.setdefault(labels["count"], {})
                for second, value in values:
                    into[float(second)] = into.get(float(second), 0.0) + float(value)
        total = counts.get("total")
        if not total:
            return None
        bad, good = counts.get("bad", {}), counts.get("good")
        rows = [
            (
                second - STEP_S,
                max(number - good.get(second, 0.0), 0.0) if good is not None else bad.get(second, 0.0),
                number,
            )
            for second, number in total.items()
        ]
        try:
            history = spread_rows(from_rows(rows), np.array(rows)[:, 0])
        except ValueError as error:
            raise SightlineError("invalid history", where=f"{self._path}, {slo.key}", why=str(error)) from error
        # A value's time is the end of its step.
        return replace(history, start=history.start - max(history.resolution_s // STEP_S - 1, 0) * STEP_S)
