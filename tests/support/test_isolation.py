"""Packages for tests do not hide a missing dependency."""

import builtins
import runpy
import sys
from types import SimpleNamespace

import pytest

from tests.support.isolation import pytest_load_initial_conftests


def test_only_tests_can_import_a_test_only_package(tmp_path, monkeypatch):
    """Even after a test has imported it."""
    (tmp_path / "test_only_library.py").write_text("VALUE = 1")
    script = tmp_path / "script.py"
    script.write_text("import json\nfrom test_only_library import VALUE")
    monkeypatch.setattr(builtins, "__import__", builtins.__import__)
    monkeypatch.setattr(sys, "path", list(sys.path))
    options = SimpleNamespace(test_only_packages=str(tmp_path))
    pytest_load_initial_conftests(SimpleNamespace(known_args_namespace=options))
    assert runpy.run_path(str(script), run_name="tests.example")["VALUE"] == 1
    with pytest.raises(ModuleNotFoundError, match="test_only_library"):
        runpy.run_path(str(script), run_name="sightline_core.example")
