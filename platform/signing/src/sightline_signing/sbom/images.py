"""The SBOM of a container image, by syft."""

from __future__ import annotations

import json
import tarfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.loopback import is_loopback
from sightline_signing.registry.references import parse_image
from sightline_signing.sbom.normal_form import SPEC_VERSION, normalise
from sightline_signing.sbom.programs import require_tool, run_tool

_SETTINGS = {
    "SYFT_CHECK_FOR_APP_UPDATE": "false",
    # A component for each file of each package makes the attestation many times larger, and no scanner reads them.
    "SYFT_FILE_METADATA_SELECTION": "none",
}


def describe_image(name: str, environ: Mapping[str, str], *, platform: str | None = None) -> dict[str, Any]:
    """Return the SBOM of an image in a registry, an OCI layout, or an archive of `docker save` or of a layout.

    Raises:
        SightlineError: Syft is missing, or cannot read the image.
    """
    settings, path = dict(_SETTINGS), Path(name)
    # The scheme is always given: without it syft prefers a Docker daemon's image of that name to the registry's.
    if _is_local(name):
        source, shown = f"{_find_scheme(path)}:{path.absolute()}", path.resolve().name
    else:
        image = parse_image(name)
        reference = f"@{image.digest}" if image.digest else f":{image.tag}"
        source, shown = f"registry:{image.repository}{reference}", image.repository
        if is_loopback(image.host):
            settings["SYFT_REGISTRY_INSECURE_USE_HTTP"] = "true"
    command = [require_tool("syft", environ), "scan", source, "--source-name", shown]
    command += ["--output", f"cyclonedx-json@{SPEC_VERSION}", *([f"--platform={platform}"] if platform else [])]
    fix = "check the name; for a private registry, run `docker login`"
    output, _ = run_tool(command, {**environ, **settings}, failure="syft cannot read the image", where=name, fix=fix)
    try:
        return normalise(json.loads(output))
    except (ValueError, KeyError, AttributeError) as error:
        raise SightlineError("syft wrote no SBOM", where=command[0], help="install syft 1 or later") from error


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
