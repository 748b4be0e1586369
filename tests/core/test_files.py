"""Reading files: directories, encodings and errors."""

import io
from importlib.util import find_spec
from pathlib import Path

import pytest

from sightline_core import files
from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_core.files import YAML, read_text, read_texts

TEXT = "service: café\nslos: []\n"


def test_directories_are_read_recursively_and_sorted(tmp_path: Path) -> None:
    """Only .yaml and .yml files that are not hidden are read."""
    for name in ("b.yaml", "a.yml", "deep/er/c.YAML", ".hidden/d.yaml", ".e.yaml", "notes.md", "dir.yaml/f.txt"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(name)
    assert [name.removeprefix(f"{tmp_path}/") for name in read_texts([str(tmp_path)], YAML)] == [
        "a.yml",
        "b.yaml",
        "deep/er/c.YAML",
    ]


def test_each_file_is_read_once(tmp_path: Path) -> None:
    """Also if it is given by its directory, another spelling or a link."""
    (tmp_path / "a.yaml").write_text(TEXT)
    (tmp_path / "link.yaml").symlink_to(tmp_path / "a.yaml")
    (tmp_path / "loop").symlink_to(tmp_path, target_is_directory=True)
    found = read_texts([str(tmp_path), f"{tmp_path}/a.yaml", f"{tmp_path}/../{tmp_path.name}/a.yaml"])
    assert list(found) == [f"{tmp_path}/a.yaml"]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32"])
def test_all_unicode_encodings_are_read(tmp_path: Path, encoding: str) -> None:
    """Windows editors write a byte order mark, and PowerShell's `>` writes UTF-16."""
    (tmp_path / "a.yaml").write_bytes(TEXT.encode(encoding))
    assert read_text(tmp_path / "a.yaml") == TEXT


def test_standard_input_is_a_file(monkeypatch: pytest.MonkeyPatch) -> None:
    """Its name is `<stdin>`."""
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(TEXT.encode())))
    assert read_texts(["-"]) == {"<stdin>": TEXT}


@pytest.mark.parametrize(
    ("content", "why"),
    [
        (None, "No such file or directory"),
        (b"\x89PNG\r\n\x1a\n\x00", "byte 0x89 in line 1 is not UTF-8"),
        ("slos: []\nservice: café".encode("cp1252"), "byte 0xe9 in line 2 is not UTF-8"),
        (b"#" * 3000, "more than 2,000 bytes"),
    ],
)
def test_unreadable_files(tmp_path: Path, content: bytes | None, why: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """A missing, binary, differently encoded or huge file."""
    monkeypatch.setattr(files, "MAX_FILE_BYTES", 2000)
    if content is not None:
        (tmp_path / "a.yaml").write_bytes(content)
    with pytest.raises(SightlineError) as caught:
        read_texts([f"{tmp_path}/a.yaml"])
    assert (caught.value.where, caught.value.why) == (f"{tmp_path}/a.yaml", why)


def test_broken_links_are_errors(tmp_path: Path) -> None:
    """Also in a directory."""
    (tmp_path / "a.yaml").symlink_to(tmp_path / "gone")
    with pytest.raises(SightlineError, match="cannot read"):
        read_texts([str(tmp_path)])
    (tmp_path / "a.yaml").unlink()
    (tmp_path / "a.yaml").symlink_to(tmp_path / "a.yaml")
    with pytest.raises(SightlineError, match="cannot read"):
        read_texts([f"{tmp_path}/a.yaml"])


@pytest.mark.parametrize(
    "command",
    [
        "kube check big.yaml",
        "datadog check big.yaml",
        "datadog apply big.yaml",
        "slo sloth validate -i big.yaml",
        "slo sloth @big.yaml",
        "load ledger big.yaml",
    ],
)
def test_commands_refuse_what_is_too_large(
    command: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """All use the same limit, and name the file."""
    if command.startswith("load") and not find_spec("locust"):
        pytest.skip("the extra `load` is not in this environment")
    monkeypatch.setattr(files, "MAX_FILE_BYTES", 1024**2)
    monkeypatch.chdir(tmp_path)
    (tmp_path / "big.yaml").write_bytes(b"#" * (files.MAX_FILE_BYTES + 1))
    assert run(command.split()) == 2
    error = capsys.readouterr().err
    assert "--> big.yaml" in error
    assert "more than 1 MiB" in error
