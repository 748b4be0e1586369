"""The fields of `admission` in a policy file."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from typing import Annotated, Literal

from sightline_core.spec import Doc, spec_class


@spec_class
class Admission:
    """What a cluster admits. Namespaces that are not named are not checked."""

    namespaces: Annotated[Mapping[str, Literal["audit", "enforce"]], Doc("The mode of each namespace.")] = field(
        default_factory=dict
    )
    on_failure: Annotated[
        Literal["deny", "allow"], Doc("What happens to a pod in an enforced namespace if it cannot be checked.")
    ] = "deny"
    kyverno: Annotated[str, Doc("The version of Kyverno in the cluster.")] = "1.18.2"
