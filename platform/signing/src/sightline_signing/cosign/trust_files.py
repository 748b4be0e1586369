"""Makes the one file that names a Sigstore instance: a `ClientTrustConfig`."""

import json
import tempfile
from importlib import resources
from pathlib import Path
from typing import Any
from urllib.parse import quote

from sigstore_models.trustroot.v1 import SigningConfig, TrustedRoot
from tuf.api import exceptions
from tuf.ngclient.updater import Updater

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.http_client import is_http_url, without_credentials

PUBLIC_MIRROR = "https://tuf-repo-cdn.sigstore.dev"
_MEDIA_TYPE = "application/vnd.dev.sigstore.clienttrustconfig.v0.1+json"
_TRUSTED_ROOT, _SIGNING_CONFIG = "trusted_root.json", "signing_config.v0.2.json"
_MODELS: dict[str, type[TrustedRoot | SigningConfig]] = {
    "trusted root": TrustedRoot,
    "signing configuration": SigningConfig,
}


def join_trust(trusted_root: Path, signing_config: Path | None) -> dict[str, Any]:
    """Return the trust of cosign's two files. Without the second it is a trusted root, which only verifies.

    Raises:
        SightlineError: A file cannot be read, or has another content.
    """
    root = _parse("trusted root", read_text(trusted_root), str(trusted_root))
    if signing_config is None:
        return root
    return _join(root, _parse("signing configuration", read_text(signing_config), str(signing_config)))


def fetch_trust(mirror: str, tuf_root: Path | None) -> dict[str, Any]:
    """Return the trust that a TUF repository publishes now. Without `tuf_root`, it must be public Sigstore's.

    No cache is read or written, so the result depends on the root and the mirror alone.

    Raises:
        SightlineError: The repository cannot be reached, has expired, or is not signed by the keys of the root.
    """
    where, mirror = without_credentials(mirror), mirror.rstrip("/")
    if not is_http_url(mirror):
        raise SightlineError("invalid mirror", where=where, help="give the https:// URL of the TUF repository")
    bootstrap = read_text(tuf_root, help="correct --root").encode() if tuf_root else _read_public_root()
    with tempfile.TemporaryDirectory(prefix="sightline-tuf-") as folder:
        try:
            updater = Updater(folder, mirror, folder, f"{mirror}/targets", bootstrap=bootstrap)
            root, services = (_download(updater, name) for name in (_TRUSTED_ROOT, _SIGNING_CONFIG))
        except exceptions.ExpiredMetadataError as error:
            fix = "have its operator sign it again (runbook renew-tuf), and check this machine's clock"
            raise SightlineError("the TUF repository has expired", where=where, why=str(error), help=fix) from None
        except exceptions.RepositoryError as error:
            fix = "give the root.json of this repository with --root; if it is that, do not trust the mirror"
            raise SightlineError("the TUF repository does not verify", where=where, why=str(error), help=fix) from None
        except exceptions.DownloadError as error:
            why, fix = without_credentials(str(error)), "check the URL and the network; name a CA in SSL_CERT_FILE"
            raise SightlineError("cannot read the TUF repository", where=where, why=why, help=fix) from None
    if root is None:
        raise SightlineError(f"the TUF repository has no {_TRUSTED_ROOT}", where=where, help="publish it as a target")
    parsed = _parse("trusted root", root, where)
    return parsed if services is None else _join(parsed, _parse("signing configuration", services, where))


def compare_trust(file: Path, wanted: dict[str, Any]) -> list[str]:
    """Return the fields in which a file differs, such as `trustedRoot.tlogs`; all of them if it has no trust."""
    try:
        present = _flatten(json.loads(read_text(file))) if file.is_file() else {}
    except SightlineError, ValueError, RecursionError:
        present = {}
    fields = _flatten(wanted)
    return sorted(name for name in present.keys() | fields.keys() if present.get(name) != fields.get(name))


def _flatten(trust: Any) -> dict[str, Any]:
    if not isinstance(trust, dict):
        return {}
    parts = trust if "trustedRoot" in trust else {"trustedRoot": trust}
    return {
        f"{part}.{key}": value
        for part, fields in parts.items()
        if isinstance(fields, dict)
        for key, value in fields.items()
    }


def _join(root: dict[str, Any], services: dict[str, Any]) -> dict[str, Any]:
    return {"mediaType": _MEDIA_TYPE, "trustedRoot": root, "signingConfig": services}


def _parse(what: str, text: str | bytes, where: str) -> dict[str, Any]:
    try:
        content: dict[str, Any] = json.loads(text)
        if _MODELS[what] is TrustedRoot:
            _add_empty_fields(content)
        _MODELS[what].from_json(json.dumps(content))
    except ValueError, RecursionError, AttributeError, TypeError:
        # The error of the parser quotes the file, which may be a key that was given by mistake.
        fix = "create it with `cosign trusted-root create` or `cosign signing-config create`"
        raise SightlineError(f"not a {what} of Sigstore", where=where, help=fix) from None
    return content


def _add_empty_fields(root: dict[str, Any]) -> None:
    """Add what cosign leaves out because it is empty, and sigstore-python requires."""
    for name in ("tlogs", "certificateAuthorities", "ctlogs"):
        root.setdefault(name, [])
    for authority in (*root["certificateAuthorities"], *root.get("timestampAuthorities", ())):
        authority["subject"] = {"organization": "", "commonName": ""} | authority.get("subject", {})
        authority.setdefault("uri", "")
    for log in (*root["tlogs"], *root["ctlogs"]):
        log.setdefault("baseUrl", "")


def _download(updater: Updater, name: str) -> bytes | None:
    target = updater.get_targetinfo(name)
    return Path(updater.download_target(target)).read_bytes() if target else None


def _read_public_root() -> bytes:
    """Return the root that comes with sigstore-python; TUF leads from it to the current one."""
    return (resources.files("sigstore._store") / quote(PUBLIC_MIRROR, safe="") / "root.json").read_bytes()
