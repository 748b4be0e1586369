"""Text: findings on stderr, and nothing on stdout."""

from sightline_core.formats.report import Report

NAME = "text"
QUIET = False


def render(report: Report) -> str:
    """Return an empty string."""
    del report
    return ""
