"""Reads the audit log after each request, and moves its entries into the simulated calendar."""

import json
import re
import time
from bisect import bisect_right
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from tests.secops.vault_set.server import to_loopback

START = datetime(2026, 3, 2, tzinfo=UTC)
"""A Monday. Simulated times are seconds since then."""

# Hashes do not compress. Their beginnings still show which values are equal.
_HASH = re.compile(r"(hmac-sha256:[0-9a-f]{10})[0-9a-f]{54}")
_TIME = re.compile(r'"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)"')


def format_time(seconds: float, precision: str = "milliseconds") -> str:
    moment = datetime.fromtimestamp(START.timestamp() + seconds, UTC)
    return moment.isoformat(timespec=precision).replace("+00:00", "Z")


class Recording:
    """The entries since it was created, as `lines` of JSON. Requests must be sent one at a time."""

    def __init__(self, log: Path) -> None:
        self.lines: list[str] = []
        self._log = log
        self._position = log.stat().st_size
        self._real, self._simulated = [time.time()], [0.0]

    def collect(self, now: float, address: str, issued: float | None) -> list[str]:
        """Take the entries of the request that just ended, and return its ID, if it was logged.

        `issued` is the simulated time at which its token was issued.
        """
        with self._log.open("rb") as log:
            log.seek(self._position)
            data = log.read()
        self._position += len(data)
        self._real.append(time.time())
        self._simulated.append(now)
        ids = []
        for line in data.decode().splitlines():
            entry: dict[str, Any] = json.loads(_TIME.sub(self._move_time, _HASH.sub(r"\1", line)))
            entry["time"] = format_time(now + (0.002 if entry["type"] == "response" else 0))
            if issued is not None and "token_issue_time" in entry.get("auth", {}):
                entry["auth"]["token_issue_time"] = format_time(issued, "seconds")
            request = entry["request"]
            if "remote_address" in request:
                assert request["remote_address"] == to_loopback(address), "an entry of another request came late"
                request["remote_address"] = address
                ids.append(request["id"])
            self.lines.append(json.dumps(entry, separators=(",", ":")))
        return list(dict.fromkeys(ids))

    def _move_time(self, match: re.Match[str]) -> str:
        """Return the time of the request during which a past time fell; a future one keeps its distance."""
        real = datetime.fromisoformat(match[1]).timestamp()
        if real <= 0:
            return match[0]
        index = min(bisect_right(self._real, real), len(self._real) - 1)
        return f'"{format_time(self._simulated[index] + max(0, real - self._real[-1]), "seconds")}"'
