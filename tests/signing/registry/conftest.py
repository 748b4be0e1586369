"""A registry in this process, with one image."""

import pytest

from tests.signing.registry.memory import serve_registry


@pytest.fixture
def memory():
    with serve_registry() as made:
        yield made


@pytest.fixture
def image(memory):
    return memory.push()


@pytest.fixture
def environ(tmp_path):
    """Without the logins of this machine."""
    return {"DOCKER_CONFIG": str(tmp_path), "XDG_CONFIG_HOME": str(tmp_path)}
