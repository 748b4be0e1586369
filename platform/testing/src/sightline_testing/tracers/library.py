"""What the plugin does with each library that sends telemetry."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from sightline_testing.addresses import Addresses
from sightline_testing.patches import Hooks


class Sender(NamedTuple):
    """A client of the application. It is connected if it is known to be, or if one of its marks has arrived."""

    name: str
    marks: Sequence[str] = ()
    is_connected: bool = False


class Library:
    """A library that the application may import. Once `closed` is set, it sends nothing."""

    def __init__(self, addresses: Addresses) -> None:
        self.addresses = addresses
        self.closed = False
        self.failures: set[str] = set()

    def list_hooks(self) -> Hooks:
        """Return what redirects each of its modules."""
        raise NotImplementedError

    def check(self) -> None:
        """Raise a `FixtureError` if it could send elsewhere."""

    def flush(self) -> bool:
        """Send what is buffered, and return whether the application uses the library."""
        return False

    def probe_spans(self, *, has_data: bool) -> list[Sender]:  # noqa: ARG002 - for subclasses
        """Return the tracers that must be connected. Unless the test `has_data`, send a probe through them."""
        return []

    def probe_metrics(self, metric: str, *, has_data: bool) -> list[Sender]:  # noqa: ARG002 - as above
        """Probe and return the clients that could send a metric."""
        return []

    def list_unfinished(self) -> list[str]:
        """Describe the open spans that were started since `begin_test`."""
        return []

    def begin_test(self) -> None:
        """Forget the open spans, and leave the current one."""

    def send_unless_closed(self, original: Callable[..., Any], /, *arguments: Any, **options: Any) -> Any:
        """Wrap a function that sends: at exit the backend is gone, and the library would retry and complain."""
        return None if self.closed else self.note_failure(original, *arguments, **options)

    def note_failure(self, send: Callable[..., Any], /, *arguments: Any, **options: Any) -> Any:
        """Call a function that sends, and add to `failures` if it raises or returns OpenTelemetry's `FAILURE`."""
        failure = f"an export of {type(self).__name__} has failed"
        try:
            result = send(*arguments, **options)
        except Exception:
            self.failures.add(failure)
            raise
        if getattr(result, "name", None) == "FAILURE":
            self.failures.add(failure)
        return result
