"""The error for unsupported monitors and SLOs."""


class NotEvaluatedError(Exception):
    """Something is not supported or not available, as the message says. The monitor is NOT EVALUATED then, never OK."""


def number_of(value: object, what: str) -> float:
    """Convert a value to a number.

    Raises:
        NotEvaluatedError: it is not a number; the message names it as `what`.
    """
    if isinstance(value, int | float | str):
        try:
            return float(value)
        except ValueError, OverflowError:
            pass
    raise NotEvaluatedError(f"{what} is not a number: {str(value)[:50]!r}")
