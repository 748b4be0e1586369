"""The ID of a load test's run, which its requests carry as W3C baggage and its spans as an attribute."""

import re
from urllib.parse import unquote

KEY = "sightline.load.run"
"""The name of the baggage member, and of the attribute."""

_MEMBER = re.compile(rf"(?:^|,) *{re.escape(KEY)} *= *([^,; ]+)")
_MAX_HEADER = 8192  # the limit of the specification
_MAX_ID = 100


def read_run_id(baggage: str) -> str:
    """Return the run's ID in a `baggage` header; empty if it has none that is short and printable.

    Anyone can send one, so it only labels traces: what counts as load is decided by `traffic_tokens`.
    """
    match = _MEMBER.search(baggage) if KEY in baggage and len(baggage) <= _MAX_HEADER else None
    run_id = unquote(match[1]) if match else ""
    return run_id if len(run_id) <= _MAX_ID and run_id.isprintable() else ""
