"""Finds the clients that `mock.patch` or `monkeypatch` has replaced. They would pass a probe, but are out of use."""

from __future__ import annotations

import re
from collections.abc import Callable
from importlib import import_module
from inspect import getattr_static
from types import FunctionType, MethodType, ModuleType
from typing import Any

from sightline_testing.patches import find_instances, wrap

_MODULES = {
    "spans": r"ddtrace(\._trace\..*)?|opentelemetry((\.sdk)?\.trace\b|\.instrumentation\.|.*\.trace_exporter\b).*",
    "metrics": (
        r"datadog(\.dogstatsd\..*)?|opentelemetry((\.sdk)?\.metrics|.*\.metric_exporter)\b.*"
        r"|sightline_telemetry\.meters\b.*"
    ),
    "logs": r"logging|structlog\b.*|sightline_telemetry\.logs|opentelemetry.*\._?log_exporter\b.*",
}
"""The modules of each signal's clients."""
_PATCHERS = (("unittest.mock", "_patch", "__exit__"), ("pytest", "MonkeyPatch", "undo"))


class Mocks:
    """The patches that are active, and those that have ended in this test."""

    def __init__(self) -> None:
        self._patchers: list[type] = []
        self._ended: dict[str, str] = {}

    def begin_test(self) -> None:
        """Forget the patches that have ended, and watch for further ones."""
        self._ended.clear()
        if not self._patchers:
            for module, name, method in _PATCHERS:
                self._patchers.append(getattr(import_module(module), name))
                wrap(self._patchers[-1], method, self._note_end)

    def find_replaced(self, signal: str) -> str:
        """Return the name of a signal's client, or of a function of it, that was replaced; empty if none was."""
        replaced = dict(self._ended)
        for kind in self._patchers:
            for patcher in find_instances(kind):
                replaced |= _find_clients(patcher)
        return replaced.get(signal, "")

    def _note_end(self, original: Callable[..., Any], patcher: Any, *arguments: Any) -> Any:
        self._ended |= _find_clients(patcher)
        return original(patcher, *arguments)


def _find_clients(patcher: Any) -> dict[str, str]:
    """Return the name of what it has replaced, by signal. A spy, or another real client, is no mock."""
    patches = getattr(patcher, "_setattr", [])
    if hasattr(patcher, "temp_original"):
        patches = [(patcher.target, patcher.attribute, patcher.temp_original)]
    names = {}
    for target, name, original in patches:
        # pytest keeps no original of a method that it hides on an instance.
        if signal := _find_signal(original) or _find_signal(getattr_static(type(target), name, None)):
            replacement = getattr(target, name, None)
            if _find_signal(replacement) != signal and not _is_spy(replacement):
                names[signal] = f"{target.__name__}.{name}" if type(target) is ModuleType else name
    return names


def _is_spy(replacement: object) -> bool:
    """Whether a mock calls the original, as with `wraps=` or pytest-mock's `spy`."""
    attributes = getattr(replacement, "__dict__", {})
    return attributes.get("_mock_wraps") is not None or "spy_return" in attributes


def _find_signal(value: Any) -> str:
    # An attribute of any other object, such as Flask's `request`, may run the application's code.
    if type(value) is ModuleType:
        module = value.__name__
    elif type(value) in {FunctionType, MethodType} or issubclass(type(value), type):
        module = getattr(value, "__module__", "")
    else:
        module = type(value).__module__
    return next((signal for signal, pattern in _MODULES.items() if re.fullmatch(pattern, str(module))), "")
