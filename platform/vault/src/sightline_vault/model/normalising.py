"""Accepts values in the forms in which AWS and registries print them: ARNs, `s3://` URLs, images with a tag."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import TYPE_CHECKING, TypeVar

from sightline_vault.model.cluster import Helper, Snapshots, Software
from sightline_vault.model.names import Problem

if TYPE_CHECKING:
    from sightline_vault.model.cluster import Cluster, VaultClusterSpec

_Image = TypeVar("_Image", Software, Helper)

_ALIAS = re.compile(r"(?:arn:aws[a-z-]*:kms:(?P<region>[a-z0-9-]+):\d{12}:)?alias/(?P<name>.+)")
_KEY_ID = re.compile(r"arn:.*|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|mrk-[0-9a-f]{32}")
_BUCKET = re.compile(r"(?:s3://|arn:aws[a-z-]*:s3:::)(?P<name>[^/]+)/?(?P<prefix>.*)")
_IMAGE = re.compile(r"(?P<name>[^@]*?)(?::(?P<tag>[\w.-]+))?(?:@(?P<digest>.*))?", re.DOTALL)


def normalise(spec: VaultClusterSpec) -> tuple[VaultClusterSpec, list[Problem]]:
    """Return the spec with each value in the form that the outputs use, and the values that are refused."""
    refused: list[Problem] = []
    software = replace(spec.software, version=spec.software.version.removeprefix("v"))
    network = spec.network
    normalised = replace(
        spec,
        software=_split_image(software, "software", refused),
        helper=_split_image(spec.helper, "helper", refused),
        seal=replace(
            spec.seal,
            key=_read_alias(spec.seal.key, "key", spec.region, refused),
            retired_key=_read_alias(spec.seal.retired_key, "retired_key", spec.region, refused),
        ),
        snapshots=_split_bucket(spec.snapshots, refused),
        network=replace(network, kms_cidrs=_to_cidrs(network.kms_cidrs), s3_cidrs=_to_cidrs(network.s3_cidrs)),
        clusters=tuple(map(_normalise_cluster, spec.clusters)),
        mounts=tuple(replace(mount, path=mount.path.strip("/")) for mount in spec.mounts),
        transit=tuple(replace(key, mount=key.mount.strip("/")) for key in spec.transit),
        pki_roles=tuple(replace(role, mount=role.mount.strip("/")) for role in spec.pki_roles),
    )
    return normalised, refused


def _normalise_cluster(cluster: Cluster) -> Cluster:
    # `vault auth list` prints `kubernetes/`, and the agent injector takes `auth/kubernetes`.
    path = cluster.auth_path.strip("/").removeprefix("auth/") or cluster.auth_path
    return replace(cluster, api_cidrs=_to_cidrs(cluster.api_cidrs), auth_path=path)


def _read_alias(key: str, field: str, region: str, refused: list[Problem]) -> str:
    if alias := _ALIAS.fullmatch(key):
        if alias["region"] not in {None, region}:
            text = f"the key is in {alias['region']}, but the cluster is in {region}"
            refused.append(Problem(("seal", field), text, "use a key in the cluster's region"))
        return alias["name"]
    if _KEY_ID.fullmatch(key):
        way_out = "use an alias such as vault-seal: the CloudFormation template creates the key with this alias"
        refused.append(Problem(("seal", field), f"`{key}` is not the alias of a key", way_out))
    return key


def _split_bucket(snapshots: Snapshots, refused: list[Problem]) -> Snapshots:
    url = _BUCKET.fullmatch(snapshots.bucket)
    if url is None:
        return snapshots
    prefix = f"{url['prefix'].rstrip('/')}/" if url["prefix"] else snapshots.prefix
    if snapshots.prefix not in {prefix, Snapshots("").prefix}:
        text = f"the bucket has the prefix {prefix}, but `prefix` is {snapshots.prefix}"
        refused.append(Problem(("snapshots", "prefix"), text, "remove one of the two"))
    return replace(snapshots, bucket=url["name"], prefix=prefix)


def _split_image(image: _Image, field: str, refused: list[Problem]) -> _Image:
    parts = _IMAGE.fullmatch(image.image)
    if parts is None:
        return image
    if parts["digest"] and image.digest not in {"", parts["digest"]}:
        refused.append(Problem((field, "digest"), "`image` has another digest", "remove one of the two"))
    tagged = re.match(r"v?(\d+\.\d+\.\d+)", parts["tag"] or "")
    if isinstance(image, Software) and tagged and tagged[1] != image.version:
        text = f"the image has the tag {parts['tag']}, but `version` is {image.version}"
        refused.append(Problem((field, "image"), text, "use the version of the image"))
    return replace(image, image=parts["name"], digest=image.digest or parts["digest"] or "")


def _to_cidrs(networks: tuple[str, ...]) -> tuple[str, ...]:
    """Return networks with a prefix length, which a single IPv4 address may lack."""
    return tuple(f"{each}/32" if re.fullmatch(r"[\d.]+", each) else each for each in networks)
