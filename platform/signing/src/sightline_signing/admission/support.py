"""What each kind of Kyverno's policies verifies, as measured by tests/signing/admission/test_support.py."""

from __future__ import annotations

import json
from functools import cache
from importlib.resources import files

KIND = "ClusterPolicy"
"""The kind that is rendered: in the table, no other verifies more while it pins digests and sees every container."""


@cache
def read_table() -> dict[str, dict[str, dict[str, str]]]:
    """Return the results by version, kind and case: `yes`, `refuses` the good image, `admits` a bad one, `crashes`."""
    table: dict[str, dict[str, dict[str, str]]] = json.loads(files(__package__).joinpath("support.json").read_text())
    return table


def is_supported(version: str, case: str) -> bool:
    """Whether a measured version admits the good image of a case, and refuses the bad ones."""
    return read_table()[version][KIND].get(case) == "yes"
