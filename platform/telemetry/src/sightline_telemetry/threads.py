"""Threads that keep the trace context of the request that starts them.

Python does not copy context variables to new threads.
"""

from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import copy_context
from threading import Thread
from typing import Any


class ContextExecutor(ThreadPoolExecutor):
    """A thread pool whose tasks run in the context of their submitter."""

    def submit(self, fn: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Future[Any]:
        """Submit `fn` with a copy of the current context."""
        return super().submit(copy_context().run, fn, *args, **kwargs)


def context_thread(target: Callable[[], None], *, name: str) -> Thread:
    """Return a daemon thread, not started yet, that runs in a copy of the current context."""
    return Thread(target=copy_context().run, args=(target,), name=name, daemon=True)
