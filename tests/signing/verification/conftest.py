"""The fixture of the tests of verification."""

import pytest

from tests.signing.verification.world import World


@pytest.fixture
def world(tmp_path):
    """A file, an image, keys and a Sigstore without servers."""
    return World(tmp_path)
