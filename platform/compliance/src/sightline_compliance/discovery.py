"""Finds the built-in checks."""

import pkgutil
from collections.abc import Mapping
from functools import cache
from importlib import import_module
from types import MappingProxyType, ModuleType

from sightline_compliance.checking import Check

_PACKAGE = "sightline_compliance.checks"


@cache
def find_checks() -> Mapping[str, Check]:
    """Return the checks of all modules below `checks/`, sorted by ID."""
    checks: dict[str, Check] = {}
    for module in pkgutil.walk_packages(import_module(_PACKAGE).__path__, f"{_PACKAGE}."):
        for check in list_checks(import_module(module.name)):
            if checks.setdefault(check.id, check) is not check:
                raise ValueError(f"two checks are called {check.id}")
    return MappingProxyType(dict(sorted(checks.items())))


def list_checks(module: ModuleType) -> list[Check]:
    """Return the checks that a module has."""
    return [value for value in vars(module).values() if isinstance(value, Check)]
