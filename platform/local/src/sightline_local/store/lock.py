"""A lock file for the data directory, which contains the ID of the process that holds it."""

import fcntl
import os
import re
from pathlib import Path

from sightline_core.errors import SightlineError


class DirectoryLock:
    """An exclusive lock. The system releases it when the process ends for any reason."""

    def __init__(self, directory: Path) -> None:
        """Acquire the lock.

        Raises:
            SightlineError: another process (or this one) holds it; `why` names the process.
        """
        path = directory / "lock"
        self._file = path.open("a+", encoding="utf-8", errors="replace")
        try:
            fcntl.flock(self._file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError as error:
            self._file.seek(0)
            holder = _name_holder(self._file.read())
            self._file.close()
            raise SightlineError(
                "the data directory is in use",
                where=str(directory),
                why=f"locked by {holder}",
                help="stop that process, or use another directory with --data",
            ) from error
        self._file.truncate(0)
        self._file.write(f"process {os.getpid()}")
        self._file.flush()

    def release(self) -> None:
        """Release the lock."""
        self._file.close()


def _name_holder(content: str) -> str:
    """Return the process that a lock file names. Earlier releases added its command line, which may hold keys."""
    match = re.match(r"process [0-9]+", content)
    return match[0] if match else "an unknown process"
