"""A plugin for `.make/isolated`: a folder of packages that tests can import, and the code under test cannot.

pytest-httpserver brings werkzeug, for example. In the environment itself, it would hide that an extra lacks it.
"""

import builtins
import pkgutil
import sys


def pytest_addoption(parser):
    parser.addoption("--test-only-packages", metavar="FOLDER", help="packages that only tests may import")


def pytest_load_initial_conftests(early_config):
    folder = early_config.known_args_namespace.test_only_packages
    packages = {module.name for module in pkgutil.iter_modules([folder])}
    original_import = builtins.__import__

    # A finder in `sys.meta_path` would not be asked for a module that a test has imported before.
    def guarded_import(name, globals=None, locals=None, fromlist=(), level=0):  # noqa: A002 - the names in `__import__`
        package = name.partition(".")[0]
        if level == 0 and package in packages:
            importer = (globals or {}).get("__name__", "").partition(".")[0]
            if importer not in {"tests", *packages}:
                raise ModuleNotFoundError(f"No module named {package!r}", name=package)
        return original_import(name, globals, locals, fromlist, level)

    sys.path.append(folder)
    builtins.__import__ = guarded_import
