"""Gives each call of a library's function a span, unless it is part of another step of the same sort."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any

from sightline_telemetry._compatibility import tolerate
from sightline_telemetry.frameworks.patches import Active, beneath_tracers
from sightline_telemetry.tracing import TEMPLATE_LIBRARIES, Attributes, Step

_EFFECT = "some templates, connections or mails have no span"
_open_sort: ContextVar[str | None] = ContextVar("sightline_open_sort", default=None)


def trace_calls(
    active: Active,
    library: str,
    owner: Any,
    name: str,
    describe: Callable[..., Step | None],
    *,
    read_result: Callable[[Any], Attributes] | None = None,
) -> None:
    """Trace the function or coroutine function `owner.name`.

    `describe` gets the arguments of a call, and returns None if it needs no span. `read_result` returns the
    attributes that only the result has. An error in either is a warning.
    """
    sort = "templates" if library in TEMPLATE_LIBRARIES else library

    def find_step(args: Any, kwargs: Any) -> Step | None:
        if _open_sort.get() != sort and active().tracing.wants_step(library):
            with tolerate(library, _EFFECT):
                return describe(*args, **kwargs)
        return None

    @contextmanager
    def enter(step: Step) -> Iterator[None]:
        with _open_sort.set(sort), active().tracing.step(step):
            yield

    def complete(step: Step, result: Any) -> Any:
        if read_result is not None:
            with tolerate(library, _EFFECT):
                step.attributes.update(read_result(result))
        return result

    def call(original: Any, /, *args: Any, **kwargs: Any) -> Any:
        step = find_step(args, kwargs)
        if step is None:
            return original(*args, **kwargs)
        with enter(step):
            return complete(step, original(*args, **kwargs))

    async def call_async(original: Any, /, *args: Any, **kwargs: Any) -> Any:
        step = find_step(args, kwargs)
        if step is None:
            return await original(*args, **kwargs)
        with enter(step):
            return complete(step, await original(*args, **kwargs))

    beneath_tracers(owner, name, call, call_async)
