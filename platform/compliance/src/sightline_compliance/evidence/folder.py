"""The evidence folder: `000001/run.dsse.json`, `000001/checks/CHECK.dsse.json`, `000002/…`."""

import hashlib
import os
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.files import read_bytes
from sightline_signing import dsse

RECORD = "run.dsse.json"


def name_run(number: int) -> str:
    """Return the name of a run's folder."""
    return f"{number:06d}"


def name_observation(check: str) -> str:
    """Return the path of an observation in its run's folder."""
    return f"checks/{check}.dsse.json"


def list_runs(folder: Path) -> list[int]:
    """Return the numbers of the runs in ascending order, without verifying anything.

    Raises:
        SightlineError: The folder exists, but cannot be read.
    """
    return sorted(map(int, filter(_is_run, _list_names(folder))))


def list_strays(folder: Path) -> list[str]:
    """Return the names that are not those of runs. Hidden ones are left out: Git and unfinished runs have them."""
    return sorted(name for name in _list_names(folder) if not (_is_run(name) or name.startswith(".")))


def list_files(run: Path) -> set[str]:
    """Return the paths of all files in a run's folder."""
    walked = ((Path(at).relative_to(run).as_posix(), names) for at, _, names in os.walk(run))
    return {f"{at}/{name}".removeprefix("./") for at, names in walked for name in names}


def _is_run(name: str) -> bool:
    return name.isascii() and name.isdigit() and name == name_run(int(name))


def _list_names(folder: Path) -> list[str]:
    try:
        return [path.name for path in folder.iterdir()]
    except FileNotFoundError:
        return []
    except OSError as error:
        raise SightlineError("cannot read the evidence", where=str(folder), why=error.strerror or "") from error


def read_envelope(file: Path) -> tuple[bytes, dsse.Envelope]:
    """Return the content of a file and its envelope, which is not verified.

    Raises:
        SightlineError: It cannot be read, or is not an envelope.
    """
    try:
        # A pipe in its place would never end.
        if not file.is_file():
            raise SightlineError("the file is missing")
        content = read_bytes(file)
    except OSError as error:
        raise SightlineError("cannot read the file", why=error.strerror or "") from error
    return content, dsse.load(content, str(file))


def hash_statement(envelope: dsse.Envelope) -> str:
    """Return the SHA-256 of an envelope's payload."""
    return hashlib.sha256(envelope.payload).hexdigest()
