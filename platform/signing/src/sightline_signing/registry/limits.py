"""What a registry may cost, in memory and in time. Whoever can push to a repository decides what it answers."""

from dataclasses import dataclass

from sightline_core.errors import SightlineError

KIB, MIB = 2**10, 2**20


@dataclass(frozen=True, slots=True)
class Limits:
    """The limits for one image; sizes are in bytes."""

    manifest: int = 4 * MIB
    """Also a page of referrers. The distribution specification asks clients to accept this much."""
    small: int = 256 * KIB
    """A token, the manifest of a referrer, the payload of a legacy signature."""
    bundle: int = 16 * MIB
    blobs: int = 64 * MIB
    """The bundles and payloads together, which stay in memory."""
    total: int = 128 * MIB
    """All answers together."""
    pages: int = 20
    referrers: int = 200
    """Also the number of bundles, and of legacy signatures."""
    redirects: int = 5
    answer_s: float = 10.0
    """The time for an answer, which grows by a second for each `bytes_per_s` that arrived."""
    bytes_per_s: int = 128 * KIB
    timeouts: int = 8
    """After this many answers that did not come in time, no more are asked for."""
    total_s: float = 60.0


LIMITS = Limits()


class BadResponseError(SightlineError):
    """The registry answered, but what it has stored is too large, invalid or missing. Asking again will not help."""

    def __init__(self, message: str, *, where: str = "", why: str = "", help: str = "") -> None:  # noqa: A002 - as in `SightlineError`
        super().__init__(message, where=where, why=why, help=help or "check the registry and the proxy")
