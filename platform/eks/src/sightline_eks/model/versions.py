"""The table of versions: `data/versions.yaml`, and the entries that a user's file replaces."""

from collections.abc import Iterator, Mapping
from dataclasses import field
from functools import cache
from pathlib import Path
from typing import Annotated

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.spec import Codes, Doc, Pattern, Spec, read_spec_text, spec_class
from sightline_eks.model.field_types import Date
from sightline_eks.model.remote_hosts import find_port
from sightline_eks.model.revisions import MOVING, is_range

VERSION = "sightline/eks-versions/v1"
INVALID = Code(
    "EKS001",
    "invalid spec",
    "A spec or the table of versions has an unknown or missing field, or a value of the wrong type.",
    fix="Fix the field in the message. `sightline schema eks` lists all fields, as do `eks-hub` and `eks-versions`.",
)
MAX_SKEW = 3
"""The number of minor versions that a kubelet may be behind the API server."""
DATA = Path(__file__).resolve().parents[1] / "data"
_Source = Annotated[str, Doc("Where the entry comes from, such as the URL of a release.")]


@spec_class
class Minor:
    """A minor version of Kubernetes on EKS, with the last days of its support."""

    standard_support: Annotated[Date, Doc("The last day of standard support.")]
    extended_support: Date
    source: _Source
    amis_after: Annotated[
        str,
        Pattern("(v[0-9]{8})?", help="write a release of the AMIs: v20260505"),
        Doc("The last release of the AMIs that has no image for it. `readiness` fails up to that one."),
    ] = ""


@spec_class
class Addon:
    """An EKS add-on, with its version for each minor. Without one, EKS installs its default version."""

    source: _Source
    versions: Annotated[Mapping[str, str], Doc("Its version for each minor.")] = field(default_factory=dict)


@spec_class
class Chart:
    """A Helm chart. `kubernetes` is the oldest and the newest minor that its makers support; empty if not stated."""

    repository: str
    chart: str
    version: str
    source: _Source
    kubernetes: Annotated[tuple[str, ...], Doc("The oldest and the newest minor that its makers support.")] = ()


@spec_class
class Image:
    """A container image. Its digest is in the lock file."""

    repository: str
    tag: str
    source: _Source


@spec_class
class Ami:
    """The version of a family of AMIs."""

    version: str
    source: _Source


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


def order_minor(minor: str) -> tuple[int, str]:
    """Return a key that sorts 1.9 before 1.10. It takes any text, as a user chooses the keys of a table."""
    return len(minor), minor


def check_table(table: Spec[Versions]) -> Iterator[Diagnostic]:
    """Yield the invalid ports and the ranges of versions in a user's table."""
    repositories = {("charts", name): chart.repository for name, chart in table.value.charts.items()}
    repositories |= {("images", name): image.repository for name, image in table.value.images.items()}
    for path, repository in repositories.items():
        if find_port(repository) is None:
            span = table.document.span_of((*path, "repository"))
            yield Diagnostic.error(INVALID, "invalid port", span, "use one from 1 to 65535")
    for name, chart in table.value.charts.items():
        if is_range(chart.version):
            message = f"`{chart.version}` is a range: Argo CD would deploy each new chart in it, in production too"
            span = table.document.span_of(("charts", name, "version"))
            yield Diagnostic.warning(MOVING, message, span, "write one version")


@cache
def read_builtin_versions(name: str = "versions.yaml") -> Versions:
    """Return the table of this release, or another of its data files."""
    file = DATA / name
    spec, findings = read_spec_text(Versions, file.read_text("utf-8"), str(file), Codes(INVALID), version=VERSION)
    if spec is None:
        raise ValueError(f"{findings[0].span}: {findings[0].message}")
    return spec.value
