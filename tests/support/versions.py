"""For tests that also run with the lowest versions of the dependencies (`make test-lowest`)."""

from importlib import metadata

from packaging.version import Version


def is_older(distribution: str, version: str) -> bool:
    """Return whether the installed version of a distribution is lower than `version`."""
    return Version(metadata.version(distribution)) < Version(version)
