"""What users suffer while an SLO burns its budget: the first thing that a page says, in every backend."""

import re

from sightline_core.durations import format_duration
from sightline_slo.model import Slo

UNKNOWN_IMPACT = "get a bad result."
"""How the generated impact ends if the SLI does not name requests."""
_JOURNEY_IMPACT = "A synthetic journey fails too often, so users probably meet the same fault."
_REQUESTS_IMPACT = re.compile(r"Too many requests to \S+ (fail|take longer than \S+)\.")


def describe_impact(slo: Slo) -> str:
    """Return what users suffer while the budget burns, as far as the SLI tells."""
    if slo.kind == "journey":
        return _JOURNEY_IMPACT
    if slo.requests is None:
        return f"Too many users of {slo.service} {UNKNOWN_IMPACT}"
    if slo.requests.within_s is None:
        return f"Too many requests to {slo.requests.service} fail."
    within = format_duration(slo.requests.within_s, ("s", "ms"))
    return f"Too many requests to {slo.requests.service} take longer than {within}."


def find_own_impact(slo: Slo) -> str:
    """Return the impact that a user wrote. A generated one, which an import copies, does not fit missing events."""
    is_generated = slo.impact == _JOURNEY_IMPACT or _REQUESTS_IMPACT.fullmatch(slo.impact)
    return "" if is_generated else slo.impact
