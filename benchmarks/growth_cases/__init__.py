"""The cases of `growth.py`. Each module may have a list `WORKLOADS` and a list `REFUSALS`."""

from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass
from pathlib import Path


class CaseError(Exception):
    """A case did not do the work that was to be measured."""


@dataclass(frozen=True)
class Workload[Prepared]:
    """An input that can have any size, and the commands or pages that are measured on it."""

    objects: str
    """What is counted, such as `monitors in one file`."""
    size: int
    """The number of objects at 1x."""
    prepare: Callable[[Path, int], AbstractContextManager[Prepared]]
    """Sets up so many objects in an empty folder: files, or a running backend. Both sizes exist at the same time."""
    cases: Mapping[str, Callable[[Prepared], float]]
    """By name, functions that do the work and return its CPU seconds. Each may be called several times."""


@dataclass(frozen=True)
class Refusal:
    """Input past the size limit."""

    name: str
    measure: Callable[[Path], float]
    """Gets an empty folder, and returns the CPU seconds until the refusal; raises `CaseError` if there is none."""
