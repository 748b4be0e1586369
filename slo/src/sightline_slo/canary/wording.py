"""Names the requests that count against an SLO, in the SLO's own terms."""

FAILED = "failed requests"


def name_beyond(limit: float, unit_s: float) -> str:
    """Return the name of the requests beyond a limit. `unit_s` is its unit in seconds; 0 if that is not known."""
    if not unit_s:
        return f"requests beyond the limit of {limit:,.12g}"
    seconds = limit * unit_s
    if seconds < 1:
        return f"requests slower than {1000 * seconds:g} ms"
    return f"requests slower than {seconds:g} s"
