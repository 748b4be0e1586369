"""A service without a configured key generates one, once."""

import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_service.secret_key import load_secret_key
from sightline_service.settings import from_env


def load(data: Path, **environ: str) -> str:
    return load_secret_key(from_env("rentals", {"SIGHTLINE_DATA": str(data), **environ}))


def test_workers_and_restarts_share_one_key(tmp_path: Path, database_url: str) -> None:
    """Eight start at once, each with its own connection or file lock, and share nothing but the database's URL."""
    barrier = threading.Barrier(8)

    def start(worker: int) -> str:
        barrier.wait()
        return load(tmp_path / str(worker), SIGHTLINE_DATABASE_URL=database_url)

    with ThreadPoolExecutor(8) as pool:
        keys = set(pool.map(start, range(8)))
    assert keys == {load(tmp_path / "restarted", SIGHTLINE_DATABASE_URL=database_url)}


def test_a_key_is_random_and_private(tmp_path: Path) -> None:
    assert load(tmp_path / "a") != load(tmp_path / "b")
    assert (tmp_path / "a/rentals.key").stat().st_mode & 0o777 == 0o600


def test_a_configured_key_is_not_stored(tmp_path: Path) -> None:
    assert load(tmp_path, SIGHTLINE_TRAFFIC_KEY="configured") == "configured"
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize("content", [b"", b"abc", b"\xff" * 64])
def test_a_damaged_key_is_neither_used_nor_replaced(tmp_path: Path, content: bytes) -> None:
    (tmp_path / "rentals.key").write_bytes(content)
    with pytest.raises(SightlineError, match="invalid secret key"):
        load(tmp_path)
    assert (tmp_path / "rentals.key").read_bytes() == content


def test_an_unusable_directory_is_an_error(tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    with pytest.raises(SightlineError, match="cannot read or create"):
        load(tmp_path / "file")
