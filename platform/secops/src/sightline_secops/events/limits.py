"""How much a stream may keep in memory."""

from collections.abc import Mapping
from dataclasses import dataclass, fields


@dataclass(frozen=True, slots=True)
class Limits:
    """The most that the reorder buffer, role sessions and remembered requests take. Quiet logs need far less."""

    max_buffer_bytes: int = 256 << 20
    max_session_bytes: int = 64 << 20
    max_requests: int = 500_000

    @classmethod
    def select(cls, given: Mapping[str, int | None]) -> Limits:
        """Return the limits of a stream among all that are given, with defaults for the rest."""
        return cls(**{limit.name: size for limit in fields(cls) if (size := given.get(limit.name))})


DEFAULT_LIMITS = Limits()
