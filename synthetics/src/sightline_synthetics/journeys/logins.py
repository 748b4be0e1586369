"""Keeps the cookies and the storage of a login between runs, in a file that only its user can read."""

from __future__ import annotations

import hashlib
import json
import time
from contextlib import suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.atomic import write_bytes
from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from pathlib import Path

    from sightline_synthetics.journeys.messages import Order
    from sightline_synthetics.journeys.model import Journey


@dataclass(frozen=True, slots=True)
class KeptLogin:
    """The login of one journey at one target. It is a cache: if it cannot be read or written, the journey logs in."""

    file: Path
    kept_s: float

    @classmethod
    def of(cls, journey: Journey, order: Order) -> KeptLogin:
        """Return where a journey's login is kept. Journeys do not share one, since sessions hold carts and the like."""
        key = hashlib.sha256(json.dumps([str(order.file), order.target, order.location]).encode()).hexdigest()
        return cls(order.logins / f"{journey.name}-{key[:16]}.json", journey.login_kept_s)

    def read(self) -> Any:
        """Return Playwright's storage state; None if there is none, or it is too old."""
        with suppress(OSError, ValueError):
            if 0 <= time.time() - self.file.stat().st_mtime < self.kept_s:
                state = json.loads(self.file.read_bytes())
                return state if isinstance(state, dict) else None
        return None

    def write(self, state: Any) -> None:
        """Keep a storage state."""
        self.forget()  # a file with the same content would keep its old time
        with suppress(OSError, SightlineError):
            self.file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            write_bytes(self.file, json.dumps(state).encode(), mode=0o600)

    def forget(self) -> None:
        """Delete the state."""
        with suppress(OSError):
            self.file.unlink()
