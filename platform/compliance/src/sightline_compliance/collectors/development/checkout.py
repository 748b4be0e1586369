"""The files and the commit of the source code."""

import hashlib
import os
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from sightline_compliance.project.model import Project, require
from sightline_core.errors import SightlineError
from sightline_core.git import run_git

_NOT_BUILT = frozenset({".yarn", "node_modules", "testdata", "third_party", "vendor"})


@dataclass(frozen=True, slots=True)
class Source:
    """Source code.

    Attributes:
        folder: Where it is, relative to the project.
        files: The regular files that git tracks, relative to the folder; all files, outside a git repository.
            Signed evidence is left out.
        commit: Empty outside a git repository.
        changed: The files that are not as the commit has them.
        revision: The commit, or the last one before it that changed more than the evidence.
        time: When that was committed.
    """

    folder: str
    files: tuple[str, ...]
    commit: str = ""
    changed: tuple[str, ...] = ()
    revision: str = ""
    time: datetime | None = None

    def describe(self) -> dict[str, Any]:
        """Return the facts that say which version it is."""
        return {"commit": self.commit} | ({"uncommitted": list(self.changed[:100])} if self.changed else {})

    def describe_lack(self, what: str) -> str:
        """Return the sentence that there is no such file. In a repository, there may be one that was not added."""
        return f"git tracks no {what}" if self.commit else f"the source code has no {what}"

    def locate(self, name: str) -> str:
        """Return the path of a file, relative to the project."""
        return os.path.normpath(Path(self.folder, name))

    def list_own(self) -> list[str]:
        """Return the files outside the folders for copies of others' code and for test data."""
        return [name for name in self.files if _NOT_BUILT.isdisjoint(name.split("/")[:-1])]


def find_source(project: Project) -> Source:
    """Return the source code.

    Raises:
        SightlineError: It is not configured, has no files, or git cannot read it.
    """
    return project.once(_collect)


def list_remotes(project: Project) -> list[str]:
    """Return the addresses of the source code's remotes, which can have logins."""
    if not (project.development.source and find_source(project).commit):
        return []
    lines = _read_git(project.root / project.development.source, "remote", "-v").splitlines()
    return [address for line in lines for address in line.split()[1:2]]


def _collect(project: Project) -> Source:
    name = require(project.development.source, "development.source")
    folder, commit = (project.root / name).resolve(), ""
    if not folder.is_dir():
        raise SightlineError("no such folder", where=name, help="correct `development.source`")
    if any((parent / ".git").exists() for parent in (folder, *folder.parents)):
        commit = _read_git(folder, "rev-parse", "--verify", "HEAD").strip()
        listed = set(_read_git(folder, "ls-files", "-z").split("\0"))
    else:
        listed = {Path(at, file).relative_to(folder).as_posix() for at, _, files in os.walk(folder) for file in files}
    evidence = Path(os.path.relpath((project.root / project.evidence).resolve(), folder)).as_posix()
    signed = {path for path in listed if path.startswith(f"{evidence}/") and path.endswith(".dsse.json")}
    _check_complete(folder, listed - signed, name)
    files = tuple(
        sorted(path for path in listed - signed if (folder / path).is_file() and not (folder / path).is_symlink())
    )
    if not files:
        raise SightlineError("no source files", where=name, help="name a checkout in `development.source`")
    source = Source(name, files)
    if commit:
        project.record(f"{name} (git commit {commit})", os.fsencode(_read_git(folder, "cat-file", "commit", commit)))
        # Committing the evidence must not make the reports outdated.
        paths = ["--", ".", f":(exclude,literal){evidence}"] if signed else ["--"]
        last = _read_git(folder, "log", "-1", "--no-show-signature", "--format=%H %ct", commit, *paths).split()
        revision, time = (last[0], datetime.fromtimestamp(int(last[1]), UTC)) if last else (commit, None)
        source = Source(name, files, commit, _list_changed(folder, commit, files, listed), revision, time)
    if source.changed or not commit:
        # One digest for all, since that of a small file could reveal a secret in it.
        names = sorted(files, key=os.fsencode)
        listing = "".join(f"{_hash_file(folder / path, 'sha256')}  ./{path}\0" for path in names)
        project.record(f"{name} (files)", os.fsencode(listing))
    return source


def _list_changed(folder: Path, commit: str, files: tuple[str, ...], listed: set[str]) -> tuple[str, ...]:
    """Compare the bytes with the commit's. `git diff` could run the repository's filters."""
    rows = (row.partition("\t") for row in _read_git(folder, "ls-tree", "-rz", commit).split("\0") if row)
    blobs = {path: fields.split()[2] for fields, _, path in rows}
    algorithm = "sha1" if len(commit) == 40 else "sha256"
    changed = [
        file
        for file in files
        if blobs.get(file) != _hash_file(folder / file, algorithm, b"blob %d\0" % (folder / file).stat().st_size)
    ]
    return tuple(sorted({*changed, *(blobs.keys() - listed)}))


def _hash_file(path: Path, algorithm: str, prefix: bytes = b"") -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, lambda: hashlib.new(algorithm, prefix, usedforsecurity=False)).hexdigest()


def _check_complete(folder: Path, listed: set[str], name: str) -> None:
    """Refuse a sparse checkout, or one with deleted files: what is missing would pass every check."""
    if missing := sorted(path for path in listed if path and not os.path.lexists(folder / path)):
        why = f"{len(missing)} tracked files are missing, such as {missing[0]}"
        raise SightlineError("incomplete checkout", where=name, why=why, help="check out all files, or commit")


def _read_git(folder: Path, *arguments: str) -> str:
    result = run_git(folder, *arguments)
    if result.returncode:
        why = result.stderr.strip().partition("\n")[0]
        raise SightlineError("git cannot read the source code", where=str(folder), why=why)
    return os.fsdecode(result.stdout)
