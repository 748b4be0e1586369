"""Replaces functions of libraries for the life of a worker."""

import functools
from collections.abc import Callable
from typing import Any


def wrap(holder: object, name: str, wrapper: Callable[..., Any]) -> None:
    """Have `wrapper` called in place of a module's or a class's function, with that as its first argument."""
    original = getattr(holder, name)
    setattr(holder, name, functools.wraps(original)(lambda *args, **options: wrapper(original, *args, **options)))
