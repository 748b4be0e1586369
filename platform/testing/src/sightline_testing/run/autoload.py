"""The module that any pytest under `sightline run` loads. On an old Python or pytest, only the fixture fails."""

import inspect
import sys

import pytest

_HAS_WRAPPERS = "wrapper" in inspect.signature(pytest.hookimpl).parameters

if sys.hexversion >= 0x030A0000 and getattr(pytest, "version_tuple", ()) >= (7, 2) and _HAS_WRAPPERS:
    pytest_plugins = ["sightline_testing"]
else:

    @pytest.fixture
    def sightline() -> None:
        """Say what the fixture needs."""
        pytest.fail("the fixture `sightline` needs Python 3.10, pytest 7.2 and pluggy 1.2, or later", pytrace=False)
