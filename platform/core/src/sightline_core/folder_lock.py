"""Gives one process a state folder for itself."""

import fcntl
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.state_folders import create_state_folder


@contextmanager
def lock_folder(folder: Path) -> Iterator[None]:
    """Create the folder, and keep other processes out of it. The system releases the lock when the process ends.

    Raises:
        SightlineError: It cannot be created, or is in use.
    """
    try:
        create_state_folder(folder, 0o700)
        held = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    except OSError as error:
        raise SightlineError("cannot open the state folder", where=str(folder), why=str(error.strerror)) from error
    try:
        try:
            fcntl.flock(held, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError as error:
            help_text = "stop the other command that uses it, or use another folder with --state"
            raise SightlineError("the state folder is in use", where=str(folder), help=help_text) from error
        yield
    finally:
        os.close(held)
