"""One run of the scenario per mode serves every test that looks at it."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.redis import redis_server
from tests.telemetry.runs import Run, run


@pytest.fixture(scope="session")
def redis_url() -> Iterator[str]:
    """A real Redis of one's own."""
    with redis_server() as (address, _):
        yield address


@pytest.fixture(scope="session")
def runs(tmp_path_factory: pytest.TempPathFactory, redis_url: str) -> dict[str, Run]:
    """The modes' runs, made on first use."""
    return _Lazy(tmp_path_factory.mktemp("runs"), redis_url)


class _Lazy(dict[str, Run]):
    def __init__(self, folder: Path, redis_url: str) -> None:
        super().__init__()
        self._folder = folder
        self._redis_url = redis_url

    def __missing__(self, mode: str) -> Run:
        self[mode] = run(mode, self._folder, self._redis_url)
        return self[mode]
