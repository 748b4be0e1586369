"""The lock installs the same everywhere, and nothing committed names where from."""

import json
import re
import subprocess
import tomllib
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

ROOT = Path(__file__).resolve().parents[2]
LOCK = (ROOT / "requirements.lock").read_text()
STANZAS = re.findall(r"^[A-Za-z0-9].*?(?=^[A-Za-z0-9]|\Z)", LOCK, re.MULTILINE | re.DOTALL)


def _declared() -> list[Requirement]:
    content = tomllib.loads((ROOT / "pyproject.toml").read_text())
    lists = [content["project"]["dependencies"], content["build-system"]["requires"]]
    lists += content["project"]["optional-dependencies"].values()
    lists.append(content["dependency-groups"]["dev"])
    found = [Requirement(line) for each in lists for line in each]
    return [each for each in found if not each.name.startswith("sightline")]


def test_covers_and_satisfies_what_is_declared() -> None:
    """Each third party that is declared is locked, at a version that is accepted."""
    locked: dict[str, list[str]] = {}
    for stanza in STANZAS:
        match = re.match(r"([A-Za-z0-9._-]+)==(\S+)", stanza)
        assert match, f"not pinned: {stanza.splitlines()[0]}"
        locked.setdefault(canonicalize_name(match[1]), []).append(match[2])
    for wanted in _declared():
        versions = locked.get(canonicalize_name(wanted.name), [])
        assert any(wanted.specifier.contains(version, prereleases=True) for version in versions), (
            f"{wanted} is not in the lock"
        )


@pytest.mark.known_harm
def test_no_ddtrace_is_accepted_whose_fork_hook_can_hang():
    """The hang is a race, so a run with the lowest versions would find it only now and then."""
    accepted = {wanted.specifier.contains("4.0.0") for wanted in _declared() if wanted.name == "ddtrace"}
    assert accepted == {False}


def test_every_entry_has_hashes_and_no_address() -> None:
    """In hash mode, pip accepts it from whichever index the machine uses."""
    assert [stanza.splitlines()[0] for stanza in STANZAS if "--hash=sha256:" not in stanza] == []
    assert not re.search(r"https?://|file:|--index|--find-links|--extra-index", LOCK)


def test_the_project_itself_is_not_locked() -> None:
    """This project follows as an editable, which hash mode refuses."""
    assert "sightline" not in LOCK


def test_npm_lock_records_no_download_addresses() -> None:
    """`resolved` would bind every machine to one registry."""
    for path in ROOT.glob("platform/*/*/package-lock.json"):
        if "node_modules" not in path.parts:
            packages = json.loads(path.read_text())["packages"]
            assert [name for name, each in packages.items() if str(each.get("resolved", "")).startswith("http")] == []
            assert [name for name, package in packages.items() if name and "integrity" not in package] == []


def test_nothing_names_this_machine_or_a_registry() -> None:
    """No tracked file holds an absolute path of a developer's checkout, or a registry's host."""
    hosts = [
        "pypi." + "org",
        "registry.npmjs" + ".org",
        "files.python" + "hosted.org",
        "proxy.golang" + ".org",
        "deb.debian" + ".org",
    ]
    patterns = [f"-e{each}" for each in [*hosts, f"{ROOT}/"]]
    command = ["git", "grep", "-nIF", *patterns]
    assert subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False).stdout == ""
