"""Says whether a pinned AMI exists for a minor version of Kubernetes, as far as the table of versions tells.

A release of the AMIs is named by its date, and has images only for the minors that EKS supported on that day.
https://github.com/awslabs/amazon-eks-ami/blob/v20260724/CHANGELOG.md
"""

import datetime as dt
import re
from typing import TYPE_CHECKING, Literal

from sightline_eks.model.versions import Versions, order_minor, read_builtin_versions

if TYPE_CHECKING:
    from sightline_eks.model.spec import EnvironmentSpec

FAMILY = "al2023"
FIX = "pin a release that has this version: see docs/runbooks/eks/upgrade.md"
Judgment = tuple[Literal["ok", "unknown", "fail"], str]
"""A status and its reason. `ok` and `fail` are certain."""


def find_alias(spec: EnvironmentSpec, versions: Versions) -> str:
    """Return the AMI of Karpenter's nodes, such as `al2023@v20260714`."""
    return spec.karpenter.ami or f"{FAMILY}@{versions.amis[FAMILY].version}"


def name_group_pin(minor: str) -> str:
    """Return the entry of `amis` for the managed node groups of a minor."""
    return f"node-groups-{minor}"


def find_date(pin: str) -> dt.date | None:
    """Return the day of an alias or a release; None if its name ends with no date, as `al2023@latest`."""
    try:
        return dt.date.fromisoformat(re.split("@v|-", pin)[-1])
    except ValueError:
        return None


def judge_alias(alias: str, minor: str, versions: Versions) -> Judgment:
    """Judge Karpenter's AMI in a cluster whose control plane has a minor version."""
    family, _, release = alias.partition("@")
    subject = f"Karpenter's AMI {alias}"
    if not release or (family == FAMILY and not re.fullmatch("v[0-9]{8}|latest", release)):
        return "fail", f"{subject} does not have the form {FAMILY}@vYYYYMMDD"
    if family == FAMILY and release != "latest":
        if obstacle := _find_obstacle(release, minor, versions):
            return "fail", f"{subject} has no image for {minor}: {obstacle}"
        ours = read_builtin_versions()
        if release == ours.amis[FAMILY].version and minor in ours.kubernetes:
            return "ok", f"{subject} has an image for {minor}"
    return "unknown", f"only AWS knows whether {subject} has an image for {minor}"


def judge_release(release: str, minor: str, versions: Versions) -> Judgment:
    """Judge the release of a managed node group, such as `1.36.2-20260714`, for the group's minor version."""
    subject = f"the node groups' release {release}"
    match = re.fullmatch(rf"{re.escape(minor)}\.[0-9]+-([0-9]{{8}})", release)
    if match is None:
        return "fail", f"{subject} does not have the form {minor}.PATCH-YYYYMMDD"
    if obstacle := _find_obstacle(f"v{match[1]}", minor, versions):
        return "fail", f"{subject} does not exist: {obstacle}"
    ours = read_builtin_versions().amis.get(name_group_pin(minor))
    if ours and ours.version == release:
        return "ok", f"{subject} exists"
    return "unknown", f"only AWS knows whether {subject} exists"


def _find_obstacle(release: str, minor: str, versions: Versions) -> str:
    """Return why a release, `vYYYYMMDD`, cannot have a minor; empty if it may."""
    ours = read_builtin_versions()
    entry = versions.kubernetes.get(minor)
    # Our own facts count too, because a user's copy of an entry may lack them.
    too_old = [known.amis_after for known in (entry, ours.kubernetes.get(minor)) if known]
    # Our table goes up to the newest minor of our pin.
    if order_minor(minor) > max(map(order_minor, ours.kubernetes)):
        too_old.append(ours.amis[FAMILY].version)
    if release <= max(too_old, default=""):
        return f"only releases after {max(too_old)} can have {minor}"
    if entry and release > f"v{entry.extended_support:%Y%m%d}":
        return f"the images of {minor} end with its extended support, on {entry.extended_support}"
    return ""
