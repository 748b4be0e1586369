"""When a container is used, and when the embedded server."""

import threading
from collections.abc import Iterator
from contextlib import nullcontext
from pathlib import Path

import pytest

from tests.support.containers import MODE_VARIABLE, Engine
from tests.support.service import Asked, Reply, peer


@pytest.fixture(autouse=True)
def _no_engine(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.delenv(MODE_VARIABLE, raising=False)
    monkeypatch.setenv("DOCKER_HOST", f"unix://{tmp_path}/sock")
    monkeypatch.setattr("testcontainers.core.config.testcontainers_config.tc_properties", {})


@pytest.fixture
def refuse_pull(monkeypatch: pytest.MonkeyPatch) -> Iterator[threading.Event]:
    """An engine without images, whose pulls hang until the event is set, and then fail."""
    refuse = threading.Event()

    def answer(asked: Asked) -> Reply:
        if "/images/create" in asked.path:
            refuse.wait()
            return 500, {"message": "registry unreachable"}
        return 200, {"ApiVersion": "1.41"} if asked.path == "/version" else []

    with peer(answer) as engine:
        monkeypatch.setenv("DOCKER_HOST", engine.url.replace("http", "tcp"))
        yield refuse
        refuse.set()


def fall_back(engine: Engine) -> str:
    """Ask for Redis, expect the embedded one, and return the note that says why."""
    with engine.provide("redis", engine.run("redis", port=6379, is_ready=bool), nullcontext("embedded")) as server:
        assert server == "embedded"
    [note] = engine.notes
    return note


def test_no_engine() -> None:
    assert "no Docker engine answers" in fall_back(Engine())


def test_an_image_that_cannot_be_pulled(refuse_pull: threading.Event) -> None:
    refuse_pull.set()
    assert "registry unreachable" in fall_back(Engine())


@pytest.mark.usefixtures("refuse_pull")
def test_a_pull_that_hangs() -> None:
    assert "in time" in fall_back(Engine(pull_budget_s=0.02))


def test_always_does_not_fall_back(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(MODE_VARIABLE, "always")
    with pytest.raises(RuntimeError, match="no Docker engine answers"):
        fall_back(Engine())


@pytest.mark.parametrize(("mode", "used"), [("auto", "container"), ("never", "embedded")])
def test_a_failing_test_is_not_hidden(monkeypatch: pytest.MonkeyPatch, mode: str, used: str) -> None:
    monkeypatch.setenv(MODE_VARIABLE, mode)
    provided = Engine().provide("redis", nullcontext("container"), nullcontext("embedded"))
    with pytest.raises(ValueError, match=used), provided as server:
        raise ValueError(server)
