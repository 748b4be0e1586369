"""Heartbeats: a job reports that it has run, and its silence is the failure."""

from __future__ import annotations

import hmac
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Protocol

from sightline_synthetics.probes.model import Probe
from sightline_synthetics.secret_values import MissingSecretError, read_secret


class Heartbeats(Protocol):
    """The store of the beats. Times are Unix seconds."""

    def last_beat(self, name: str) -> float | None:
        """Return the time of the latest beat; None if there was none."""
        ...

    def watched_since(self, name: str) -> float:
        """Return since when beats are received: silence before that time does not count."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class HeartbeatProbe(Probe):
    """Fails if no beat has arrived for `period_s` and `grace_s`.

    Args:
        period_s: the interval of the job. `every_s` is how often the silence is checked.
        grace_s: how late a beat may be.
        token_secret: the name of the secret that a beat must present; empty = none is needed.
    """

    kind: str = "heartbeat"
    period_s: int
    grace_s: int = 60
    token_secret: str = ""

    @property
    def address(self) -> str:
        """`heartbeat:NAME`."""
        return f"heartbeat:{self.name}"

    def accepts(self, token: str, environ: Mapping[str, str]) -> bool:
        """Whether a beat with this token counts, in constant time. None does while the secret is missing."""
        if not self.token_secret:
            return True
        try:
            expected = read_secret(self.token_secret, environ)
        except MissingSecretError:
            return False
        given, wanted = (text.encode(errors="surrogatepass") for text in (token, expected))
        return bool(wanted) and hmac.compare_digest(given, wanted)
