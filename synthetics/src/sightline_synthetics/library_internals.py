"""Checks for the internal names of Playwright, pytest and locust, which any of their releases may change."""

from importlib.metadata import version
from operator import attrgetter

from sightline_core.errors import SightlineError


class UnsupportedVersionError(SightlineError):
    """A library lacks an internal name without which a result could be wrong."""


def require_internals(library: str, holder: object, *names: str) -> None:
    """Raise UnsupportedVersionError unless `holder`, an object of `library`, has these dotted attributes."""
    for name in names:
        try:
            attrgetter(name)(holder)
        except AttributeError:
            installed = version(library)
            raise UnsupportedVersionError(
                f"{library} {installed} is not supported: it lacks the internal name `{name}`",
                help=f"upgrade Sightline, or install '{library}<{installed}'",
            ) from None
