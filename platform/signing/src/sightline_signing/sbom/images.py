"""The SBOM of a container image, by syft."""

import json
import re
import tarfile
import tempfile
from collections.abc import Collection, Mapping
from pathlib import Path
from platform import machine
from typing import Any

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_core.loopback import is_loopback
from sightline_signing.registry.manifests import Descriptor
from sightline_signing.registry.references import parse_image
from sightline_signing.sbom.normal_form import SPEC_VERSION, normalise
from sightline_signing.sbom.platforms import read_platforms
from sightline_signing.sbom.programs import require_tool, run_tool

_SETTINGS = {
    "SYFT_CHECK_FOR_APP_UPDATE": "false",
    # A component for each file of each package makes the attestation many times larger, and no scanner reads them.
    "SYFT_FILE_METADATA_SELECTION": "none",
}
PLATFORM = "sightline:image:platform"
_DENIED = re.compile(r"UNAUTHORIZED|DENIED|\b40[13] (Unauthorized|Forbidden)")


def list_platforms(name: str, environ: Mapping[str, str], *, required: bool = False) -> dict[str, Descriptor]:
    """Return the images of an index by their platform; none for a single image.

    Raises:
        SightlineError: Syft is missing, or the index is `required` and cannot be read.
    """
    require_tool("syft", environ)
    try:
        return read_platforms(Path(name) if _is_local(name) else parse_image(name), environ)
    except SightlineError as error:
        # syft has a configuration of its own, with which it may still read the image.
        if required:
            raise SightlineError(error.message, where=name, why=error.why, help=error.help) from error
        return {}


def choose_platforms(platforms: Collection[str], wanted: str | None, *, every: bool) -> list[str | None]:
    """Return the platforms to describe: the wanted one, or else the only one, `every` one, or this machine's.

    Raises:
        SightlineError: There are several, and none is this machine's.
    """
    if not platforms:
        return [wanted]
    if not wanted and (every or len(platforms) == 1):
        return list(platforms)
    name = wanted or ("linux/arm64" if machine().lower() in {"aarch64", "arm64"} else "linux/amd64")
    found = [platform for platform in sorted(platforms) if f"{platform}/".startswith(f"{name}/")]
    if not found and not wanted:
        fix = "name one with --platform, or describe each with --out-dir"
        raise SightlineError("the image has several platforms", why=", ".join(platforms), help=fix)
    # syft knows further spellings, such as `aarch64`.
    return [found[0] if found else wanted]


def describe_image(
    name: str,
    environ: Mapping[str, str],
    *,
    platform: str | None = None,
    platforms: Mapping[str, Descriptor] | None = None,
) -> dict[str, Any]:
    """Return the SBOM of an image in a registry, an OCI layout, or an archive of `docker save` or of a layout.

    `platforms` is the result of `list_platforms`.

    Raises:
        SightlineError: Syft is missing, or cannot read the image.
    """
    chosen = platforms.get(platform or "") if platforms else None
    settings, path = dict(_SETTINGS), Path(name)
    options = [f"--platform={platform}"] if platform and not chosen else []
    with tempfile.TemporaryDirectory(prefix="sightline-sbom-") as scratch:
        # The scheme is always given: without it syft prefers a Docker daemon's image of that name to the registry's.
        if _is_local(name):
            layout = _link_layout(path, chosen, Path(scratch)) if chosen else path.absolute()
            source, shown = f"{_find_scheme(path)}:{layout}", path.resolve().name
        else:
            image = parse_image(name)
            digest = chosen.digest if chosen else image.digest
            source, shown = f"registry:{image.pin(digest) if digest else image}", image.repository
            options.append(f"--source-version={image.digest or image.tag}")
            if is_loopback(image.host):
                settings["SYFT_REGISTRY_INSECURE_USE_HTTP"] = "true"
        command = [require_tool("syft", environ), "scan", source, "--source-name", shown]
        command += ["--output", f"cyclonedx-json@{SPEC_VERSION}", *options]
        try:
            output, _ = run_tool(command, {**environ, **settings}, failure="syft cannot read the image", where=name)
        except SightlineError as error:
            fix = f"name one of its platforms: {', '.join(platforms)}" if platforms and not chosen else _advise(error)
            raise SightlineError(error.message, where=name, why=error.why, help=error.help or fix) from error
    try:
        bom = json.loads(output)
        if chosen:
            bom["metadata"].setdefault("properties", []).append({"name": PLATFORM, "value": platform})
        return normalise(bom)
    except (ValueError, KeyError, AttributeError, TypeError) as error:
        raise SightlineError("syft wrote no SBOM", where=command[0], help="install syft 1 or later") from error


def _advise(error: SightlineError) -> str:
    if _DENIED.search(error.why):
        return "check the name; for a private registry, run `docker login`"
    if "oci-archive" in error.why:
        return "if the archive has an index of platforms, unpack it and name the folder"
    return "check the name and the platform"


def _link_layout(layout: Path, image: Descriptor, folder: Path) -> Path:
    """Return a layout with only this image, because syft reads no index in a layout."""
    for name in ("blobs", "oci-layout"):
        (folder / name).symlink_to(layout.absolute() / name)
    entry = {"mediaType": image.media_type, "digest": image.digest, "size": image.size}
    atomic_files.write_text(folder / "index.json", json.dumps({"schemaVersion": 2, "manifests": [entry]}))
    return folder


def _is_local(name: str) -> bool:
    """Whether it is a path. A folder `shop` with sources does not hide the image `shop`."""
    path = Path(name)
    return name.startswith((".", "/")) or name.endswith(".tar") or path.is_file() or (path / "oci-layout").is_file()


def _find_scheme(path: Path) -> str:
    if (path / "oci-layout").is_file():
        return "oci-dir"
    fix = "name an image, the folder of an OCI layout, or an uncompressed archive of `docker save`"
    try:
        with tarfile.open(path, "r:") as archive:
            names = {name.removeprefix("./") for name in archive.getnames()}
    except (OSError, tarfile.TarError) as error:
        why = getattr(error, "strerror", None) or "not a tar archive"
        raise SightlineError("not an image", where=str(path), why=why, help=fix) from error
    if not names & {"manifest.json", "oci-layout"}:
        raise SightlineError("not an image", where=str(path), why="it has no manifest.json and no oci-layout", help=fix)
    return "docker-archive" if "manifest.json" in names else "oci-archive"
