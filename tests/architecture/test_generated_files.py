"""`.gitattributes` marks the generated files."""

import re
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def list_files(*arguments):
    return subprocess.check_output(["git", "ls-files", *arguments], cwd=ROOT, text=True).splitlines()


def test_every_pattern_matches_a_tracked_file():
    patterns = re.findall(r"(?m)^(\S+) linguist-generated$", (ROOT / ".gitattributes").read_text())
    assert patterns
    assert [pattern for pattern in patterns if not list_files("--cached", "--ignored", "--exclude", pattern)] == []


def test_rendered_golden_and_lock_files_are_marked():
    unmarked = list_files(":(attr:!linguist-generated)", ":!tests/released")
    assert "Makefile" in unmarked
    assert [name for name in unmarked if re.search(r"/(rendered|golden)/|\.lock$", name)] == []


def test_no_source_file_is_marked():
    assert [name for name in list_files(":(attr:linguist-generated)") if name.endswith((".py", ".ts", ".tsx"))] == []
