"""Reads the predicate of a new attestation."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_signing.canonical import canonical
from sightline_signing.dsse import VerificationError, strict_json
from sightline_signing.predicates import NAMES, PROVENANCE, SBOM, SUMMARY, VEX, name_predicate_type

_MARKS = {
    PROVENANCE: ("buildDefinition", "write it with `sightline slsa provenance`"),
    SBOM: ("bomFormat", "write CycloneDX with `sightline sbom`, or use --type spdx for SPDX"),
    NAMES["spdx"]: ("spdxVersion", "use SPDX 2 in JSON, or --type sbom for CycloneDX"),
    VEX: ("statements", "use an OpenVEX document"),
    SUMMARY: ("verificationResult", "use a verification summary of SLSA v1"),
}
"""A field that each document of a type has. It catches a wrong file, whose signature could not be taken back."""


@dataclass(frozen=True, slots=True)
class Predicate:
    """What an attestation claims."""

    type: str
    content: Mapping[str, Any] = field(repr=False)


def read_predicate(file: Path, kind: str) -> Predicate:
    """Read a predicate of a type.

    Raises:
        SightlineError: It cannot be read, or is not a JSON object of this type.
    """
    text, where = read_text(file, help="check the path given to --predicate"), str(file)
    try:
        content = strict_json(text.encode(), where)
        canonical(content)
    except VerificationError as error:
        raise SightlineError("invalid predicate", where=where, why=error.why, help="use a JSON object") from None
    except (ValueError, RecursionError) as error:
        raise SightlineError("invalid predicate", where=where, why=str(error), help="correct the value") from None
    if not isinstance(content, dict):
        raise SightlineError("invalid predicate", where=where, why="it is not a JSON object")
    if {"_type", "predicate"} <= content.keys():
        raise SightlineError("this is a whole statement", where=where, help="give only its `predicate`")
    if kind in _MARKS and _MARKS[kind][0] not in content:
        mark, fix = _MARKS[kind]
        message = f"this is no predicate of the type {name_predicate_type(kind)}"
        raise SightlineError(message, where=where, why=f"it has no `{mark}`", help=fix)
    return Predicate(kind, content)
