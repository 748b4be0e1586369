"""Where the evidence of failures is kept, and for how long."""

import re
import shutil
import time
from contextlib import suppress
from pathlib import Path

_STAMP = "%Y%m%dT%H%M%SZ"
_RUN = re.compile(r"(\d{8}T\d{6}Z)-[0-9a-f]{32}")
_PRUNE_EVERY_S = 3600


class EvidenceStore:
    """A directory with `<journey>/<UTC time>-<run ID>/try-N/`. Nothing else in it is ever deleted."""

    def __init__(self, directory: Path, keep_s: float) -> None:
        self._directory = directory
        self._keep_s = keep_s
        self._pruned = float("-inf")

    def locate_run(self, journey: str, run_id: str, started_at: float) -> Path:
        """Return the directory of a run, which is created only if there is evidence."""
        return self._directory / journey / f"{_format_time(started_at)}-{run_id}"

    def prune(self, now: float) -> None:
        """Delete the runs that are too old, unless that was done recently."""
        if now - self._pruned < min(_PRUNE_EVERY_S, self._keep_s):
            return
        self._pruned = now
        oldest = _format_time(now - self._keep_s)
        with suppress(OSError):
            for run in self._directory.glob("*/*Z-*"):
                if (match := _RUN.fullmatch(run.name)) and match[1] < oldest:
                    shutil.rmtree(run, ignore_errors=True)


def _format_time(moment: float) -> str:
    return time.strftime(_STAMP, time.gmtime(moment))
