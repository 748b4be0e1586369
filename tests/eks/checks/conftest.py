"""Fixtures that decide which stock tools a test has."""

import pytest

from sightline_core.programs import name_variable
from sightline_eks.checks.programs import find_tool

TOOLS = ("cfn-lint", "checkov", "kubeconform", "kubectl", "helm")


@pytest.fixture
def no_tools(monkeypatch):
    """Hide all stock programs."""
    for name in TOOLS:
        monkeypatch.setenv(name_variable(name), "")


@pytest.fixture(scope="session")
def _all_tools():
    if missing := [name for name in TOOLS if find_tool(name) is None]:
        pytest.skip(f"no {', '.join(missing)}: run `make tools`")
