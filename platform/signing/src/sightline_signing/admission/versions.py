"""The versions of Kyverno, and the kinds of policy that are rendered for them.

`support.json` has what each kind verifies, as measured by tests/signing/admission/test_support.py.
"""

import json
import re
from functools import cache
from importlib.resources import files
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Admission

CLUSTER_POLICY, IMAGE_POLICY = "ClusterPolicy", "ImageValidatingPolicy"
NEWEST = "1.19.1"
_MINORS = {
    "1.18": ("1.18.2", (CLUSTER_POLICY,)),
    "1.19": (NEWEST, (CLUSTER_POLICY, IMAGE_POLICY)),
    "1.20": (NEWEST, (IMAGE_POLICY,)),
}
"""The measured version that stands for each, and its usable kinds with the default first."""


@cache
def read_table() -> dict[str, dict[str, dict[str, str]]]:
    """Return the results by version, kind and case: `yes`, `refuses` the good image, `admits` a bad one, `crashes`."""
    table: dict[str, dict[str, dict[str, str]]] = json.loads(files(__package__).joinpath("support.json").read_text())
    return table


def find_support(version: str) -> tuple[str, tuple[str, ...]]:
    """Return the measured version that stands for a version, and its usable kinds; both empty if it is unknown."""
    match = re.fullmatch(r"(.*)\.[0-9]{1,4}", version)
    return _MINORS.get(match[1] if match else "", ("", ()))


def list_kinds(admission: Admission) -> tuple[str, ...]:
    """Return the kinds to render."""
    if admission.kind == "both":
        return CLUSTER_POLICY, IMAGE_POLICY
    return (admission.kind,) if admission.kind else find_support(admission.kyverno)[1][:1]
