"""What a night is made of."""

import contextlib
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Literal

from system import Change, System, Trigger

Symptom = Literal["errors", "latency", "silence"]
Script = Callable[[System], Iterator[Trigger | None]]


@dataclass(frozen=True)
class Fault:
    """It begins `at` seconds after the baseline. `place` is the service, store or third party that is to blame."""

    id: str
    description: str
    at: float
    seconds: float
    symptom: Symptom
    services: tuple[str, ...]
    place: str
    apply: Callable[[System], contextlib.AbstractContextManager[Trigger | None]]


@dataclass(frozen=True)
class HarmlessChange:
    """It begins `at` seconds after the baseline."""

    at: float
    apply: Callable[[System], Change]


def fault(*, at: float, seconds: float, symptom: Symptom, services: tuple[str, ...], place: str) -> Callable:
    """Mark a generator that breaks something, yields its trigger if it has one, and mends it again."""

    def define(script: Script) -> Fault:
        apply = contextlib.contextmanager(script)
        return Fault(script.__name__, script.__doc__, at, seconds, symptom, services, place, apply)

    return define


@contextlib.contextmanager
def repeating(step: Callable[[threading.Event], None], pause_seconds: float) -> Iterator[None]:
    """Repeat a step in the background. The step gets an event that is set when it should end."""
    stopped = threading.Event()

    def repeat() -> None:
        while not stopped.is_set():
            step(stopped)
            stopped.wait(pause_seconds)

    with ThreadPoolExecutor() as pool:
        future = pool.submit(repeat)
        try:
            yield
        finally:
            stopped.set()
        future.result()
