"""What the plugin does with each library that sends telemetry."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from sightline_testing.addresses import Addresses
from sightline_testing.tracers.patches import Hooks

LOAD_EARLY = "run pytest with `-p sightline_testing`, on the command line or in `addopts`"


class Library:
    """A library that the application may import. Once `closed` is set, it sends nothing."""

    def __init__(self, addresses: Addresses, env: str) -> None:
        self.addresses = addresses
        self.env = env
        self.closed = False
        self.failures: set[str] = set()

    def list_hooks(self) -> Hooks:
        """Return what redirects each of its modules."""
        raise NotImplementedError

    def check(self) -> None:
        """Raise a `SightlineError` if it could send elsewhere."""

    def flush(self) -> bool:
        """Send what is buffered, and return whether the application uses the library."""
        return False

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
        failure = f"an export of {type(self).__name__} has failed; if the test blocks sockets, allow 127.0.0.1"
        try:
            result = send(*arguments, **options)
        except Exception:
            self.failures.add(failure)
            raise
        if getattr(result, "name", None) == "FAILURE":
            self.failures.add(failure)
        return result
