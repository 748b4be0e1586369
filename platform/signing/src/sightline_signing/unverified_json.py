"""Reads JSON of any shape, and the statements in bundles and envelopes. No signature is verified."""

import base64
from pathlib import Path
from typing import Any

from sightline_core.base64_alphabets import to_standard_alphabet
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.typed_values import pick, pick_text
from sightline_signing import dsse

_MAX_CONTAINERS = 1_000_000
"""More than the largest SBOM has. Parsed, empty objects take thirty times their size."""


def read_documents(file: Path) -> list[Any]:
    """Return the value of a JSON file, or of each line of JSON Lines. A bundle or an envelope becomes its statement.

    Raises:
        SightlineError: It cannot be read, or is not JSON.
    """
    return [unwrap(parse_json(part, where), where) for where, part in split_documents(read_text(file), str(file))]


def split_documents(text: str, name: str) -> list[tuple[str, str]]:
    """Return the place and the text of each line of JSON Lines, or else of the whole text."""
    first, _, rest = text.strip().partition("\n")
    if not (first.rstrip().endswith("}") and rest.lstrip().startswith("{")):
        return [(name, text)]
    return [(f"{name}:{number}", line) for number, line in enumerate(text.split("\n"), 1) if line.strip()]


def parse_json(text: str, where: str) -> Any:
    """Return the value of JSON without duplicate keys.

    Raises:
        SightlineError: It is something else, or has too many values.
    """
    if text.count("{") + text.count("[") > _MAX_CONTAINERS:
        raise SightlineError("invalid JSON", where=where, why=f"more than {_MAX_CONTAINERS:,} objects and lists")
    try:
        return dsse.strict_json(text.encode(errors="replace"), where)
    except dsse.VerificationError as error:
        raise SightlineError("invalid JSON", where=error.where, why=error.why) from error


def unwrap(value: Any, where: str) -> Any:
    """Return the statement of a bundle or an envelope; any other value as it is.

    Raises:
        SightlineError: The payload is not JSON in base64.
    """
    envelope = pick(value, "dsseEnvelope") or value
    if not pick_text(envelope, "payloadType"):
        return value
    try:
        payload = base64.b64decode(to_standard_alphabet(pick_text(envelope, "payload"))).decode()
    except ValueError as error:
        raise SightlineError("invalid envelope", where=where, why="its payload is not a text in base64") from error
    return parse_json(payload, f"{where}, payload")
