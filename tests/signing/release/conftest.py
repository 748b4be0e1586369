"""A publisher in the current folder."""

import pytest

from tests.signing.release.publisher import Publisher


@pytest.fixture
def publisher(tmp_path, monkeypatch):
    """Its policy is the default of all commands."""
    pytest.importorskip("sigstore", reason="no sigstore: install the extra `signing`")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))
    monkeypatch.delenv("SIGHTLINE_SIGNING_POLICY", raising=False)
    return Publisher(tmp_path)
