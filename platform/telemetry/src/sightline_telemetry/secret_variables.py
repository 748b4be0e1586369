"""Reads a secret from a variable, or from the file that `NAME_FILE` names, as Vault's agent and Docker provide it."""

from collections.abc import Mapping
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.files import read_text


def read_secret(env: Mapping[str, str], name: str) -> str:
    """Return the variable `name`, or the text of its file without the final line break; empty if neither is set.

    Raises:
        SightlineError: both are set, or the file is empty or cannot be read.
    """
    path = env.get(f"{name}_FILE")
    if not path:
        return env.get(name, "")
    if env.get(name):
        raise SightlineError("a secret is set twice", where=f"{name} and {name}_FILE", help="unset one of them")
    text = read_text(Path(path), help=f"check {name}_FILE").rstrip("\r\n")
    if not text:
        # Otherwise the service would use its default, such as a database of its own.
        raise SightlineError("the file of a secret is empty", where=path, help=f"write the value, or unset {name}_FILE")
    return text
