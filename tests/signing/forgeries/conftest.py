"""The registry of all scenes, and the scene with keys."""

import pytest

from tests.signing.forgeries.parties import KeyHolder
from tests.signing.forgeries.scene import Scene
from tests.signing.registry.memory import serve_registry


@pytest.fixture(scope="module")
def stage():
    """A registry with two images, and a copy of the first in `acme/copy` and in `evil/shop`."""
    pytest.importorskip("sigstore", reason="no sigstore: install the extra `signing`")
    with serve_registry() as registry:
        image, other = registry.push(tag="1"), registry.push(tag="2")
        for path in ("acme/copy", "evil/shop"):
            registry.copy(image, path)
        registry.save()
        yield registry, image, other


@pytest.fixture(autouse=True)
def _no_logins(tmp_path, monkeypatch):
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))


@pytest.fixture
def scene(stage, tmp_path):
    """The policy knows the keys of `owner` and `second`, and not that of `stranger`."""
    owner, second = KeyHolder(), KeyHolder()
    signers = {}
    for name, holder in (("owner", owner), ("second", second)):
        (tmp_path / f"{name}.pub").write_bytes(holder.pem)
        signers[name] = {"key": {"public": f"{name}.pub"}}
    made = Scene(tmp_path, *stage, owner, signers)
    made.second, made.stranger = second, KeyHolder()
    return made
