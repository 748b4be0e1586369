"""Lets a service start with a version of a library that lacks something which Sightline uses."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from sightline_telemetry.logs import get_logger

_warned: set[tuple[str, str]] = set()


def warn_once(library: str, effect: str, error: Exception) -> None:
    """Log what the service loses because of `error`, once for each effect."""
    if (library, effect) in _warned:
        return
    _warned.add((library, effect))
    help_ = f"upgrade sightline-toolkit, or go back to the previous version of {library}"
    get_logger(__name__).warning(effect, library=library, reason=f"{type(error).__name__}: {error}", help=help_)


@contextmanager
def tolerate(library: str, effect: str = "library not instrumented") -> Iterator[None]:
    """Turn an error in the block into a warning."""
    try:
        yield
    except Exception as error:  # noqa: BLE001 - another version can fail in any way
        warn_once(library, effect, error)


def get_instrumentor(instrumentor_class: Any) -> Any:
    """Return the only instance of an OpenTelemetry instrumentor. Creating it again would reset it."""
    return getattr(instrumentor_class, "_instance", None) or instrumentor_class()
