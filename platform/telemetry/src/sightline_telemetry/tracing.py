"""The tracer protocol, implemented once per mode in `providers`."""

from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Literal, Protocol

from sightline_telemetry.ids import SpanIds

if TYPE_CHECKING:
    from flask import Flask
    from sqlalchemy import Engine

Kind = Literal["internal", "server", "client", "producer", "consumer"]
AttributeValue = str | bool | int | float
Attributes = Mapping[str, AttributeValue]
TEMPLATE_LIBRARIES = frozenset({"jinja2", "django"})


@dataclass(frozen=True, slots=True)
class Step:
    """Work inside a request or task that the tracers' integrations leave out, such as opening a connection.

    `attributes` have OpenTelemetry's names, and are read when the step ends. `template` is the name of the one that
    it renders. Without `shows_errors`, its span has only the type of an error.
    """

    name: str
    kind: Kind
    attributes: dict[str, AttributeValue]
    template: str | None = None
    shows_errors: bool = False


@dataclass(frozen=True, slots=True)
class RemoteContext:
    """The trace context of another process, read from headers or message fields.

    `ids` is None if `carrier` has no trace context; `native` is an object of the tracer.
    """

    ids: SpanIds | None = None
    carrier: Mapping[str, str] = field(default_factory=dict)
    native: Any = None


class SpanHandle(Protocol):
    """An active span."""

    @property
    def ids(self) -> SpanIds | None:
        """The IDs of the span."""
        ...

    def set_attribute(self, key: str, value: AttributeValue) -> None:
        """Set an attribute."""
        ...

    def record_error(self, error: BaseException) -> None:
        """Mark the span as failed and record the error."""
        ...


class Tracing(Protocol):
    """A tracer. Its methods are thread-safe and do not raise if the receiver is unavailable."""

    library: str
    """The package of the tracer's integrations; empty if it has none."""

    def span(
        self,
        name: str,
        *,
        kind: Kind = "internal",
        attributes: Attributes | None = None,
        parent: RemoteContext | None = None,
        links: Sequence[RemoteContext] = (),
    ) -> AbstractContextManager[SpanHandle]:
        """Run the block in a new span, a child of `parent` or of the current span."""
        ...

    def wants_step(self, library: str) -> bool:
        """Whether a step of `library` needs a span: one is open, the library is on, and no integration traces it."""
        ...

    def step(self, step: Step) -> AbstractContextManager[None]:
        """Run the block in the span of a step that the tracer wants."""
        ...

    def current(self) -> SpanHandle | None:
        """Return the active span, if any."""
        ...

    def entry(self) -> SpanHandle | None:
        """Return the entry span of the current request or message in this process, if any."""
        ...

    def suppress_tracing(self) -> AbstractContextManager[None]:
        """Run the block without tracing it."""
        ...

    def inject(self, carrier: dict[str, str]) -> None:
        """Write the current context as W3C and Datadog headers."""
        ...

    def extract(self, carrier: Mapping[str, str]) -> RemoteContext:
        """Read the context of W3C or Datadog headers with lower-case names."""
        ...

    def instrument_flask(self, app: Flask) -> None:
        """Trace every request of `app`."""
        ...

    def wrap_wsgi(self, app: Any) -> Any:
        """Return a WSGI app that runs each request of `app` in a server span."""
        ...

    def wrap_asgi(self, app: Any) -> Any:
        """Return an ASGI app that runs each request of `app` in a server span."""
        ...

    def server_span(self) -> SpanHandle | None:
        """Return the server span that a middleware further out has opened, if any."""
        ...

    def rename(self, span: Any, name: str) -> None:
        """Set the name by which a span of this tracer is grouped."""
        ...

    def context(self) -> Any:
        """Return the current context, for `use_context`."""
        ...

    def use_context(self, context: Any) -> AbstractContextManager[None]:
        """Run the block in `context`; with None, outside of any trace."""
        ...

    def lend_context(self, is_valid: Callable[[], bool]) -> Any:
        """Return a context for a thread that may outlive the request. It has the current span at most while valid."""
        ...

    def instrument_celery(self) -> None:
        """Trace the tasks that are published and run."""
        ...

    def instrument_engine(self, engine: Engine) -> None:
        """Trace every statement of `engine`."""
        ...

    def add_propagation_headers(self, headers: dict[str, str]) -> None:
        """Add the propagation headers to an HTTP request, unless an instrumentation of the client does so."""
        ...

    def flush(self, timeout_s: float) -> None:
        """Send the buffered spans. Both tracers may take longer than `timeout_s`, so call it in a thread."""
        ...

    def shutdown(self, timeout_s: float) -> None:
        """Send the buffered spans and stop."""
        ...
