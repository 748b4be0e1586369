"""Keeps released modules importable by their old names, which `moved_modules.txt` lists.

Their packages import `sightline_core`, which installs the finder. It comes after the finders of Python, so it only
sees imports that would fail otherwise.
"""

import sys
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any, cast


def read_moves() -> dict[str, str]:
    """Return the current name of each moved module by its old name."""
    # Imported here, because every process imports this module, and few need the table.
    from importlib.resources import files

    lines = files("sightline_core").joinpath("moved_modules.txt").read_text(encoding="utf-8").splitlines()
    return dict(line.split() for line in lines if not line.startswith("#"))


class MovedModuleFinder:
    """Finds and loads a module by its old name."""

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        """Return a spec for an old name, and None for any other."""
        del path, target
        current = read_moves().get(name) if name.startswith("sightline_") else None
        # The base class of loaders is slow to import, and not required.
        return ModuleSpec(name, cast("Any", self), loader_state=current, is_package=True) if current else None

    def create_module(self, spec: ModuleSpec) -> None:
        """Let Python create the empty module."""

    def exec_module(self, module: ModuleType) -> None:
        """Make the old name stand for the current module."""
        current = import_module(cast("ModuleSpec", module.__spec__).loader_state)
        if hasattr(current, "__path__"):
            # With the package's own path, Python would run its modules a second time under their old names.
            vars(module)["__getattr__"] = lambda name: getattr(current, name)
        else:
            sys.modules[module.__name__] = current
