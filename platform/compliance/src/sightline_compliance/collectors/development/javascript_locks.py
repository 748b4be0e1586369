"""Reads the lock files of npm, Yarn, pnpm and Bun. `locks.read_packages` reports what is malformed."""

from __future__ import annotations

import re
from collections.abc import Iterator

from sightline_compliance.collectors.development.inputs import parse_yaml
from sightline_compliance.collectors.development.packages import Package, has_hash
from sightline_signing.unverified_json import parse_json


def read_npm(text: str, name: str) -> Iterator[Package]:
    """Read `package-lock.json`, in all three versions."""
    document = parse_json(text, name)
    if document["lockfileVersion"] > 1:
        listed = [(path, each) for path, each in document["packages"].items() if "node_modules/" in path]
    else:
        listed = list(document.get("dependencies", {}).items())
        for _, each in listed:
            listed.extend(each.get("dependencies", {}).items())  # the list is the queue
    for path, each in listed:
        version = each.get("version", "")
        # A bundled package is inside another, whose hash covers it.
        if not (each.get("link") or each.get("inBundle") or each.get("bundled") or version.startswith("file:")):
            pinned = has_hash(each.get("integrity"), f"{each.get('resolved', version)}".partition("#")[2])
            package = each.get("name") or path.rpartition("node_modules/")[2]
            yield Package("npm", str(package), _keep_version(version), pinned)


def _keep_version(text: str) -> str:
    """Drop a URL in the place of a version, which can have a password."""
    return text if re.fullmatch(r"[\w.+-]+", text) else ""


def read_yarn(text: str, _name: str) -> Iterator[Package]:
    """Read `yarn.lock`, of Yarn 1 or later."""
    if "yarn lockfile v1" not in text and "__metadata:" not in text:
        raise ValueError("no header")
    for block in re.split(r"\n(?=[^\s#])", text)[1:]:
        head = block.partition("\n")[0]
        if head.startswith("__metadata") or re.search(r"@(workspace|link|portal|file|patch):", head):
            continue
        fields = dict(re.findall(r'^  (\w+):? "?([^"\n]*)', block, re.MULTILINE))
        package = re.findall(r'^"?(?:@?[^@]+@npm:(?=@?[^@,]+@))?(@?[^@]+)@', head)[0]
        commit = re.findall(r"(?:#|commit=|tar\.gz/)(\w+)$", fields.get("resolved") or fields.get("resolution", ""))
        # Yarn records no checksum for a package that is installed on some platforms only.
        pinned = bool(fields.keys() & {"checksum", "conditions"}) or has_hash(fields.get("integrity"), commit)
        yield Package("npm", package, _keep_version(fields["version"]), pinned)


def read_pnpm(text: str, name: str) -> Iterator[Package]:
    """Read `pnpm-lock.yaml`."""
    document = parse_yaml(text, name)[-1].value
    old = float(document["lockfileVersion"]) < 6
    for key, each in (document.get("packages") or {}).items():
        resolution, plain = each["resolution"], key.lstrip("/").partition("(")[0]
        if resolution.get("type") != "directory":
            package, version = re.findall(r"(.+)/([^_/]*)[^/]*$" if old else r"(@?[^@]+)@?(.*)", plain)[0]
            commit = re.findall(r"tar\.gz/(\w+)$", resolution.get("tarball", ""))
            pinned = has_hash(resolution.get("integrity"), resolution.get("commit"), commit)
            yield Package("npm", each.get("name") or package, _keep_version(version), pinned)


def read_bun(text: str, name: str) -> Iterator[Package]:
    """Read `bun.lock`, which is JSON with trailing commas."""
    for entry in parse_json(re.sub(r",(?=\s*[}\]])", "", text), name)["packages"].values():
        package, version = re.findall(r"(@?[^@]+)@(.*)", entry[0])[0]
        if not version.startswith(("workspace:", "link:", "file:", "root:")):
            pinned = has_hash(entry[1:][-1:], version.partition("#")[2])
            yield Package("npm", package, _keep_version(version), pinned)
