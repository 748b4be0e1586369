"""The table of versions: `data/versions.yaml`, and the entries that a user's file replaces."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from functools import cache
from pathlib import Path

from sightline_core.codes import Code
from sightline_core.spec import Codes, read_spec_text, spec_class
from sightline_eks.model.spec import Date

VERSION = "sightline/eks-versions/v1"
INVALID = Code(
    "EKS001",
    "invalid spec",
    "A spec or the table of versions has an unknown or missing field, or a value of the wrong type.",
    fix="Fix the field in the message. `docs/eks/spec.md` lists all fields.",
)
MAX_SKEW = 3
"""The number of minor versions that a kubelet may be behind the API server."""
DATA = Path(__file__).resolve().parents[1] / "data"


@spec_class
class Minor:
    """A minor version of Kubernetes on EKS, with the last days of its support."""

    standard_support: Date
    extended_support: Date
    source: str


@spec_class
class Addon:
    """An EKS add-on, with its version for each minor. Without one, EKS installs its default version."""

    source: str
    versions: Mapping[str, str] = field(default_factory=dict)


@spec_class
class Chart:
    """A Helm chart. `kubernetes` is the oldest and the newest minor that its makers support; empty if not stated."""

    repository: str
    chart: str
    version: str
    source: str
    kubernetes: tuple[str, ...] = ()


@spec_class
class Image:
    """A container image. Its digest is in the lock file."""

    repository: str
    tag: str
    source: str


@spec_class
class Ami:
    """The version of a family of AMIs."""

    version: str
    source: str


@spec_class
class Versions:
    """All versions by name."""

    kubernetes: Mapping[str, Minor] = field(default_factory=dict)
    addons: Mapping[str, Addon] = field(default_factory=dict)
    amis: Mapping[str, Ami] = field(default_factory=dict)
    charts: Mapping[str, Chart] = field(default_factory=dict)
    images: Mapping[str, Image] = field(default_factory=dict)

    def updated(self, other: Versions) -> Versions:
        """Return this table with the entries of another."""
        return Versions(
            {**self.kubernetes, **other.kubernetes},
            {**self.addons, **other.addons},
            {**self.amis, **other.amis},
            {**self.charts, **other.charts},
            {**self.images, **other.images},
        )


@cache
def read_builtin_versions() -> Versions:
    """Return the table of this release."""
    file = DATA / "versions.yaml"
    spec, findings = read_spec_text(Versions, file.read_text("utf-8"), str(file), Codes(INVALID), version=VERSION)
    if spec is None:
        raise ValueError(f"{findings[0].span}: {findings[0].message}")
    return spec.value
