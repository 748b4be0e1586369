"""Reads specs as they were at a git revision."""

import json
from collections.abc import Sequence
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.files import YAML, check_size
from sightline_core.git import run_git
from sightline_slo.files.specs import make_selector


def at_revision(
    specs: Sequence[str], revision: str, include: Sequence[str] = (), exclude: Sequence[str] = ()
) -> dict[str, str]:
    """Return the texts of the specs at a revision; files that did not exist are left out.

    `include` and `exclude` are the same regular expressions as in `files.specs.read`.

    Raises:
        SightlineError: git is not installed, or there is no such repository or revision.
    """
    is_selected = make_selector(include, exclude)
    texts: dict[str, str] = {}
    for spec in specs:
        path = Path(spec)
        folder = path if path.is_dir() else path.parent
        commit = _git(folder, "rev-parse", "--verify", "--quiet", "--end-of-options", f"{revision}^{{commit}}").strip()
        prefix = _git(folder, "rev-parse", "--show-prefix").strip()
        wanted = prefix if path.is_dir() else f"{prefix}{path.name}"
        root = _git(folder, "rev-parse", "--show-toplevel").strip()
        # Run in the root directory, so that the names are relative to it.
        listed = _git(Path(root), "ls-tree", "-r", "-z", "--long", commit, "--", wanted or ".")
        for entry in filter(None, listed.split("\0")):
            details, _, name = entry.partition("\t")
            _, _, object_id, size = details.split()  # the size is `-` for a submodule
            inside = Path(name).relative_to(prefix) if prefix else Path(name)
            if not path.is_dir() or (_is_spec(inside) and is_selected(str(path / inside))):
                check_size(int(size) if size.isdigit() else 0, f"{revision}:{name}")
                content = _run(Path(root), "cat-file", "blob", object_id)
                # Invalid encoding at that revision must not block the change that fixes it.
                texts[f"{revision}:{name}"] = content.decode(json.detect_encoding(content), "replace")
    return texts


def _is_spec(inside: Path) -> bool:
    """Whether a file in a directory, by its path there, is YAML and not hidden."""
    return inside.suffix.lower() in YAML and not any(part.startswith(".") for part in inside.parts)


def _git(folder: Path, *arguments: str) -> str:
    return _run(folder, *arguments).decode("utf-8")


def _run(folder: Path, *arguments: str) -> bytes:
    result = run_git(folder, *arguments)
    if result.returncode:
        why = result.stderr.strip() or "no such revision"
        raise SightlineError(
            "cannot read the specs at the other revision", where=str(folder), why=why, help="use an existing revision"
        )
    return result.stdout
