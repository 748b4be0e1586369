"""Where checks are monitored, and who is notified."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING
from urllib.parse import quote

from sightline_core.outputs.markdown import flat

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Check

HANDLE = re.compile(r"@[A-Za-z0-9][\w.+/@-]*")
_ACTIVE = re.compile(r"[@{]|\$(?=\{)")
_MAX_TEXT_LENGTH = 500


@dataclass(frozen=True, slots=True, kw_only=True)
class Policy:
    """The settings of the monitors.

    Args:
        env: the tag `env` of the runners.
        locations: the locations that have runners; empty = unknown.
        min_locations: at how many locations a check must fail to page, if it has that many.
        notify: the handles that all monitors notify.
        objective: the percentage of good runs; None = no SLOs.
        combine_as: the name of the site, if the checks notify together; empty = each by itself.
        notify_tickets: who gets the tickets of the SLOs. Default: whoever is paged, but nobody with `combine_as`.
    """

    env: str
    locations: tuple[str, ...] = ()
    min_locations: int = 2
    notify: tuple[str, ...] = ()
    objective: float | None = 99.0
    combine_as: str = ""
    notify_tickets: tuple[str, ...] = ()

    def covers(self, check: Check) -> bool:
        """Whether a runner runs the check."""
        return not self.locations or any(map(check.runs_at, self.locations))

    def list_locations(self, check: Check) -> list[str]:
        """Return where a check runs; none if that is unknown."""
        return sorted({location for location in self.locations or check.locations if check.runs_at(location)})

    def count_needed(self, locations: Sequence[str]) -> int:
        """Return how many of these locations must fail."""
        return max(1, min(self.min_locations, len(locations)))

    def write_scope(self, checks: Sequence[Check], locations: Sequence[str]) -> str:
        """Return the filter for the series of these checks at these locations; without locations, at all."""
        terms = [f"env:{self.env}"]
        for tag, values in (("journey", sorted(check.name for check in checks)), ("location", locations)):
            if values:
                terms.append(f"{tag} IN ({', '.join(values)})" if len(values) > 1 else f"{tag}:{values[0]}")
        return " AND ".join(terms)

    def list_handles(self, check: Check) -> list[str]:
        """Return who is notified about a check."""
        return list(dict.fromkeys((*([check.owner] if HANDLE.fullmatch(check.owner) else ()), *self.notify)))


def escape_text(text: str) -> str:
    """Return a text in which Datadog sees no handle and no template, and a plan no reference."""
    return _ACTIVE.sub("\\g<0>\N{ZERO WIDTH SPACE}", flat(text, _MAX_TEXT_LENGTH))


def escape_url(url: str) -> str:
    """Return the same URL without the characters of handles and templates."""
    return quote(url, safe="%/:?#[]!$&'()*+,;=", errors="replace")
