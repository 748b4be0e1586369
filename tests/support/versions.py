"""For tests that also run with the lowest versions of the dependencies, or on Python 3.15."""

import sys
from importlib import metadata

import pytest
from packaging.version import Version


def is_older(distribution: str, version: str) -> bool:
    """Return whether the installed version of a distribution is lower than `version`."""
    return Version(metadata.version(distribution)) < Version(version)


def require_build(library):
    """Skip a test that needs trestle or Quix Streams on a Python that their extras leave them out on."""
    if sys.version_info >= (3, 15):
        pytest.skip(f"optional: the dependencies of {library} have no build for Python 3.15")
