"""Wraps functions of other libraries, and declares what the wrappers need."""

import functools
import inspect
from collections.abc import Callable, Mapping
from typing import Any, Protocol

from wrapt import FunctionWrapper

from sightline_telemetry.http_client import TokenSource
from sightline_telemetry.request import Reporter
from sightline_telemetry.settings import Settings
from sightline_telemetry.tracing import Tracing
from sightline_telemetry.traffic_tokens import TrafficKind


class ProcessTelemetry(Protocol):
    """The part of `Telemetry` that hooks use."""

    settings: Settings
    tracing: Tracing
    reporter: Reporter
    call_token: TokenSource

    def instrument_wsgi(self, app: Any) -> Any:
        """Return the WSGI app with the middleware."""

    def instrument_asgi(self, app: Any) -> Any:
        """Return the ASGI app with the middleware."""

    def inject(self) -> dict[str, str]:
        """Return the current context as a carrier."""

    def traffic_of(self, carrier: Mapping[str, str]) -> TrafficKind:
        """Return the kind of traffic of a carrier."""

    def flush(self) -> None:
        """Send the buffered spans and metrics."""


Active = Callable[[], ProcessTelemetry]


def around(owner: Any, name: str) -> Callable[[Callable[..., Any]], None]:
    """Replace `owner.name` by the decorated function, which gets the original as its first argument.

    Not by wrapt: ddtrace takes its wrappers for its own, and would leave the function alone.
    """

    def install(wrapper: Callable[..., Any]) -> None:
        original = getattr(owner, name)

        @functools.wraps(original, updated=())
        def call(*args: Any, **kwargs: Any) -> Any:
            return wrapper(original, *args, **kwargs)

        setattr(owner, name, call)

    return install


def beneath_tracers(owner: Any, name: str, wrapper: Callable[..., Any], async_wrapper: Callable[..., Any]) -> None:
    """Wrap a function, method or class method as `around` does; a coroutine function by `async_wrapper`.

    The wrapper goes inside those of the tracers. So it sees their spans, whichever came first, and OpenTelemetry
    still finds its own wrapper to remove it.
    """
    found = vars(owner)[name]
    while isinstance(found, FunctionWrapper):
        owner = found
        name = "__wrapped__"
        found = found.__wrapped__
    original = found.__func__ if isinstance(found, classmethod) else found

    def call(*args: Any, **kwargs: Any) -> Any:
        return wrapper(original, *args, **kwargs)

    async def call_async(*args: Any, **kwargs: Any) -> Any:
        return await async_wrapper(original, *args, **kwargs)

    replacement = functools.wraps(original)(call_async if inspect.iscoroutinefunction(original) else call)
    setattr(owner, name, classmethod(replacement) if isinstance(found, classmethod) else replacement)
