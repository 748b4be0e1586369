"""Wraps the places of locust that have no event: the start of a task, and the sending of a request."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from locust import TaskSet
from locust.clients import HttpSession
from locust.contrib.fasthttp import LocustUserAgent
from locust.user.task import DefaultTaskSet

if TYPE_CHECKING:
    from collections.abc import Callable

    from sightline_synthetics.load.in_locust.generator import Generator


def install(find_generator: Callable[[], Generator | None]) -> None:
    """Let the generator, while there is one, start each task and mark each request."""
    for tasks in (TaskSet, DefaultTaskSet):
        tasks.execute_task = _wrap_task(tasks.execute_task, find_generator)
    # Both are also called for each redirect, which may lead to a third party.
    HttpSession.send = _wrap_request(HttpSession.send, find_generator)
    LocustUserAgent._urlopen = _wrap_request(LocustUserAgent._urlopen, find_generator)  # noqa: SLF001 - it has no public one


def _wrap_task(execute: Callable[..., None], find_generator: Callable[[], Generator | None]) -> Callable[..., None]:
    def execute_task(self: Any, task: Any) -> None:
        generator = find_generator()
        # A nested task set runs until it is interrupted; its tasks are the visits.
        if generator is None or hasattr(task, "tasks"):
            execute(self, task)
            return
        with generator.visit():
            execute(self, task)

    return execute_task


def _wrap_request(send: Callable[..., Any], find_generator: Callable[[], Generator | None]) -> Callable[..., Any]:
    def send_request(self: Any, request: Any, **options: Any) -> Any:
        generator = find_generator()
        if generator is None:
            return send(self, request, **options)
        with generator.request(str(request.url), request.headers):
            return send(self, request, **options)

    return send_request
