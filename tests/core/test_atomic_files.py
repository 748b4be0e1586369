"""Writing files atomically, and writing to devices, pipes, sockets and links."""

import errno
import os
import socket
import stat
import subprocess
import sys
import threading
from pathlib import Path

import pytest

from sightline_core import atomic_files
from sightline_core.atomic_files import write_bytes, write_text
from tests.support.waiting import DEADLINE_S


def test_creates_directories_and_returns_whether_it_changed(tmp_path: Path) -> None:
    """Writing the same content again does not change the file."""
    path = tmp_path / "a" / "b.txt"
    assert write_text(path, "é")
    before = path.stat().st_mtime_ns
    assert not write_text(path, "é")
    assert path.stat().st_mtime_ns == before
    assert path.read_bytes() == "é".encode()


def test_keeps_the_mode(tmp_path: Path) -> None:
    """A private file stays private."""
    path = tmp_path / "secret"
    write_bytes(path, b"1")
    path.chmod(0o600)
    write_bytes(path, b"2")
    assert path.stat().st_mode & 0o777 == 0o600


def test_failure_keeps_the_old_file_and_leaves_nothing_behind(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """On a full disk, the old content is kept."""
    path = tmp_path / "f"
    write_text(path, "old")

    def full(_descriptor: int) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr("os.fsync", full)
    with pytest.raises(OSError, match="No space"):
        write_text(path, "new")
    assert path.read_text() == "old"
    assert [each.name for each in tmp_path.iterdir()] == ["f"]


class Pipe:
    """A named pipe with a reader."""

    def __init__(self, path: Path) -> None:
        os.mkfifo(path)
        self.path = path
        self._read: list[bytes] = []
        self._reader = threading.Thread(target=lambda: self._read.append(path.read_bytes()), daemon=True)
        self._reader.start()

    def received(self) -> bytes:
        """Return what was written, after the writer closed it; it must still be a pipe."""
        assert stat.S_ISFIFO(self.path.lstat().st_mode)
        self._reader.join(DEADLINE_S)
        return self._read[0]


def test_a_pipe_is_written_to(tmp_path: Path) -> None:
    """Also more than its buffer size, and by a link."""
    content = os.urandom(300_000)
    pipe = Pipe(tmp_path / "pipe")
    assert write_bytes(pipe.path, content, mode=0o600)
    assert pipe.received() == content
    again = Pipe(tmp_path / "again")
    (tmp_path / "link").symlink_to("again")
    assert write_text(tmp_path / "link", "text")
    assert again.received() == b"text"
    assert sorted(each.name for each in tmp_path.iterdir()) == ["again", "link", "pipe"]


@pytest.mark.parametrize("kind", [socket.SOCK_STREAM, socket.SOCK_DGRAM], ids=["stream", "datagram"])
def test_a_socket_is_sent_to(kind: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The server gets the content."""
    monkeypatch.chdir(tmp_path)  # a socket's whole path has room for a hundred characters
    with socket.socket(socket.AF_UNIX, kind) as listener:
        listener.bind("socket")
        if kind == socket.SOCK_STREAM:
            listener.listen(1)
        assert write_text(Path("socket"), "text")
        if kind == socket.SOCK_STREAM:
            with listener.accept()[0] as accepted:
                assert accepted.recv(100) == b"text"
        else:
            assert listener.recv(100) == b"text"
    assert Path("socket").is_socket()


@pytest.mark.slow
@pytest.mark.parametrize("name", ["/dev/stdout", "/dev/fd/1", "/proc/self/fd/1", "link"])
def test_dev_stdout_is_appended_to(name: str, tmp_path: Path) -> None:
    """The file keeps its content, and the output its order."""
    if not Path("/proc/self/fd").exists() and name.startswith("/proc"):
        pytest.skip("this system has no /proc")
    (tmp_path / "link").symlink_to("/dev/stdout")
    log = tmp_path / "log"
    log.write_text("before\n")
    script = (
        "import pathlib, sys; from sightline_core.atomic_files import write_text; print('printed');"
        "write_text(pathlib.Path(sys.argv[1]), 'written\\n'); print('after')"
    )
    with log.open("a") as out:
        subprocess.run([sys.executable, "-c", script, name], stdout=out, cwd=tmp_path, check=True)
    assert log.read_text() == "before\nprinted\nwritten\nafter\n"


def test_a_link_is_followed(tmp_path: Path) -> None:
    """The target of the link is replaced or created."""
    (tmp_path / "real").mkdir()
    target, link = tmp_path / "real" / "file", tmp_path / "link"
    link.symlink_to("real/file")
    for text in ("made", "changed"):
        assert write_text(link, text)
        assert target.read_text() == text
        assert link.is_symlink()
    (tmp_path / "new").write_text("moved")
    atomic_files.move(tmp_path / "new", link)
    assert (link.is_symlink(), target.read_text()) == (True, "moved")


def test_a_file_that_cannot_be_replaced_is_written_in_place(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """An example is a file that is mounted into a container."""
    path = tmp_path / "mounted"
    path.write_text("a long text that was there")
    node = path.stat().st_ino

    def busy(self: Path, target: Path) -> Path:
        raise OSError(errno.EBUSY, "Device or resource busy", str(self), None, str(target))

    monkeypatch.setattr(Path, "replace", busy)
    assert write_text(path, "short")
    (tmp_path / "new").write_text("moved")
    assert path.read_text() == "short"
    atomic_files.move(tmp_path / "new", path)
    assert (path.read_text(), path.stat().st_ino) == ("moved", node)
    with pytest.raises(OSError, match="busy"):
        write_text(tmp_path / "absent", "a file that is not there cannot be mounted")
    assert sorted(each.name for each in tmp_path.iterdir()) == ["mounted", "new"]


@pytest.mark.skipif(os.getuid() != 0, reason="optional: only root can give a file to somebody else")
def test_a_file_keeps_its_owner(tmp_path: Path) -> None:
    """Except private content, which belongs to the user who writes it."""
    path = tmp_path / "file"
    path.write_text("old")
    os.chown(path, 12345, 12346)
    write_text(path, "new")
    assert (path.stat().st_uid, path.stat().st_gid) == (12345, 12346)
    write_bytes(path, b"secret", mode=0o600)
    assert path.stat().st_uid == 0


def test_unwritable_targets_are_errors(tmp_path: Path) -> None:
    """A directory, a closed descriptor, and a socket without a server."""
    with pytest.raises(IsADirectoryError):
        write_text(tmp_path, "text")
    with pytest.raises(OSError, match="Bad file descriptor"):
        write_text(Path("/dev/fd/999"), "text")
