"""The context of the OpenTelemetry API, which the modes `otel` and `none` share."""

from collections.abc import Iterator
from contextlib import contextmanager

from opentelemetry.context import Context, attach, detach, get_current


class OtelContext:
    """The methods of a tracer that move its context."""

    def context(self) -> Context:
        """Return the current context."""
        return get_current()

    @contextmanager
    def use_context(self, context: Context | None) -> Iterator[None]:
        """Run the block in `context`."""
        token = attach(context or Context())
        try:
            yield
        finally:
            detach(token)
