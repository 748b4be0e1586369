"""Changes a library as soon as the application has imported it, so before it can send anything."""

from __future__ import annotations

import functools
import gc
import importlib.util
import sys
from collections.abc import Callable, Mapping
from importlib.machinery import ModuleSpec
from typing import Any

Hooks = Mapping[str, Callable[[Any], object]]


def wrap(owner: Any, name: str, wrapper: Callable[..., Any]) -> None:
    """Replace a function by `wrapper(original, *arguments)`. It takes the place of the wrapper of an earlier run."""
    current = getattr(owner, name)
    original = getattr(current, "sightline_original", current)

    @functools.wraps(original)
    def call(*arguments: Any, **options: Any) -> Any:
        return wrapper(original, *arguments, **options)

    call.sightline_original = original  # type: ignore[attr-defined]  # functions take any attribute
    setattr(owner, name, call)


def find_instances(kind: type) -> list[Any]:
    """Return the existing objects of a class and of its direct subclasses. It takes milliseconds."""
    return [found for found in gc.get_referrers(kind, *kind.__subclasses__()) if issubclass(type(found), kind)]


def watch_instances(kind: type, on_created: Callable[[Any], None]) -> None:
    """Call `on_created` with each new object of a class."""

    def create(original: Callable[..., None], instance: Any, /, *arguments: Any, **options: Any) -> None:
        original(instance, *arguments, **options)
        on_created(instance)

    wrap(kind, "__init__", create)


class ImportWatcher:
    """Calls a hook with its module: at once if it is imported, and after each import. It imports nothing itself.

    Attributes:
        failures: by module, what a hook has missed in it. The application's import does not fail for that.
    """

    def __init__(self, hooks: Hooks) -> None:
        self.failures: dict[str, str] = {}
        self._hooks = hooks
        self._searched: set[str] = set()
        sys.meta_path.insert(0, self)
        for name in hooks:
            if sys.modules.get(name):
                self._call_hook(name, sys.modules[name])

    def find_spec(self, name: str, _path: object = None, _target: object = None) -> ModuleSpec | None:
        """Return what the other finders find, with a loader that calls the hook."""
        if name not in self._hooks or name in self._searched or name in sys.modules:
            return None
        self._searched.add(name)
        try:
            spec = importlib.util.find_spec(name)
        finally:
            self._searched.discard(name)
        if spec is not None and spec.loader is not None:
            hook = functools.partial(self._call_hook, name)
            spec.loader = _Loader(spec.loader, hook)  # type: ignore[assignment]  # it forwards the rest
        return spec

    def close(self) -> None:
        """Stop watching."""
        if self in sys.meta_path:
            sys.meta_path.remove(self)

    def _call_hook(self, name: str, module: Any) -> None:
        try:
            self._hooks[name](module)
        except (AttributeError, KeyError) as error:
            self.failures[name] = str(error)


class _Loader:
    def __init__(self, loader: Any, hook: Callable[[Any], None]) -> None:
        self._loader = loader
        self._hook = hook

    def __getattr__(self, name: str) -> Any:
        return getattr(self._loader, name)

    def exec_module(self, module: Any) -> None:
        self._loader.exec_module(module)
        self._hook(module)
