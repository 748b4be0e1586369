"""Creates and renews a TUF repository with the two parts of a trust file, by python-tuf.

The root key signs `root` and `targets`, which change with the trust file. The online key signs `snapshot` and
`timestamp`, which expire soon, so that a mirror cannot hold back a change for long.
"""

import json
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from typing import TYPE_CHECKING, Any

from tuf.api.exceptions import RepositoryError
from tuf.api.metadata import (  # type: ignore[attr-defined]  # no __all__
    Metadata,
    MetaFile,
    Root,
    Snapshot,
    TargetFile,
    Targets,
    Timestamp,
)
from tuf.api.serialization.json import JSONSerializer

from sightline_core.errors import SightlineError
from sightline_core.files import read_text

if TYPE_CHECKING:
    from securesystemslib.signer import Signer  # type: ignore[attr-defined]  # no __all__

    from sightline_signing.policy.model import Trust

LIFETIME, ONLINE_LIFETIME = timedelta(days=365), timedelta(days=14)
_ROLES = ("root", "targets", "snapshot", "timestamp")
_DOWNLOAD = "download the whole repository again; see the runbook renew-tuf"


@dataclass(frozen=True, slots=True)
class Update:
    """The new files in the order in which to publish them, and when each role expires."""

    files: dict[str, bytes]
    expires: dict[str, datetime]


def publish(folder: Path, trust: Trust, root_key: Signer, online_key: Signer, now: datetime) -> Update:
    """Return the next version of all roles; of an empty folder, the first.

    Only version numbers are taken from the folder, so the root key signs nothing that a publisher wrote.

    Raises:
        SightlineError: The folder is damaged, or its root has another key.
    """
    old = {role: _read_newest(folder, role) for role in _ROLES}
    if any(old.values()) and not all(old.values()):
        raise SightlineError("the TUF repository is incomplete", where=str(folder), help=_DOWNLOAD)
    versions = {role: metadata.signed.version + 1 if metadata else 1 for role, metadata in old.items()}
    if (earlier := old["root"]) and earlier.signed.roles["root"].keyids != [root_key.public_key.keyid]:
        why, fix = "clients would refuse the new root", "use the account and the region of the instance"
        raise SightlineError("the TUF repository has another root key", where=str(folder), why=why, help=fix)
    root = Root(versions["root"], expires=now + LIFETIME)
    targets = Targets(versions["targets"], expires=now + LIFETIME)
    for role in _ROLES:
        root.add_key((root_key if role in {"root", "targets"} else online_key).public_key, role)
    files = {}
    for name, content in _list_targets(trust).items():
        targets.targets[name] = TargetFile.from_data(name, content, ["sha256"])
        files[f"targets/{targets.targets[name].get_prefixed_paths()[0]}"] = content
    files[f"{targets.version}.targets.json"] = _sign(targets, root_key)
    files[f"{root.version}.root.json"] = _sign(root, root_key)
    files |= _stamp(targets.version, versions["snapshot"], versions["timestamp"], online_key, now)
    return Update(files, {"root": root.expires, "timestamp": now + ONLINE_LIFETIME})


def renew(folder: Path, online_key: Signer, now: datetime) -> Update:
    """Return the next snapshot and timestamp for the newest targets.

    Raises:
        SightlineError: The folder has no whole repository, or clients would refuse the result.
    """
    root, targets, snapshot, timestamp = (_read_newest(folder, role) for role in _ROLES)
    if not (root and targets and snapshot and timestamp):
        raise SightlineError("there is no whole TUF repository", where=str(folder), help=_DOWNLOAD)
    expires = min(root.signed.expires, targets.signed.expires)
    is_signed = root.signed.get_verification_result("targets", targets.signed_bytes, targets.signatures)
    for is_wrong, why in (
        (expires <= now, f"its root expired on {expires:%Y-%m-%d}"),
        (root.signed.roles["timestamp"].keyids != [online_key.public_key.keyid], "its root has another online key"),
        (not is_signed, "its targets are not signed by the root key"),
    ):
        if is_wrong:
            fix = "run the command without --renew, as a key administrator"
            raise SightlineError("cannot renew the TUF repository", where=str(folder), why=why, help=fix)
    files = _stamp(targets.signed.version, snapshot.signed.version + 1, timestamp.signed.version + 1, online_key, now)
    return Update(files, {"root": expires, "timestamp": now + ONLINE_LIFETIME})


def _list_targets(trust: Trust) -> dict[str, bytes]:
    """Return the files under the names that Sigstore's clients ask for."""
    parts = {"trusted_root.json": trust.trusted_root, "signing_config.v0.2.json": trust.signing_config}
    return {name: json.dumps(part, indent=1).encode() for name, part in parts.items() if part}


def _stamp(targets: int, snapshot: int, timestamp: int, key: Signer, now: datetime) -> dict[str, bytes]:
    expires = now + ONLINE_LIFETIME
    listing = Snapshot(snapshot, expires=expires, meta={"targets.json": MetaFile(targets)})
    stamp = Timestamp(timestamp, expires=expires, snapshot_meta=MetaFile(snapshot))
    return {f"{snapshot}.snapshot.json": _sign(listing, key), "timestamp.json": _sign(stamp, key)}


def _sign(role: Any, key: Signer) -> bytes:
    metadata = Metadata(role)
    # Unlike `Metadata.sign`, this keeps the error of KMS.
    signature = key.sign(metadata.signed_bytes)
    metadata.signatures[signature.keyid] = signature
    return metadata.to_bytes(JSONSerializer())


def _read_newest(folder: Path, role: str) -> Metadata[Any] | None:
    files = list(folder.glob("timestamp.json" if role == "timestamp" else f"[1-9]*.{role}.json"))
    if not files:
        return None
    file = max(files, key=lambda path: (len(path.name), path.name))
    try:
        metadata: Metadata[Any] = Metadata.from_bytes(read_text(file).encode())
    except RepositoryError as error:
        raise SightlineError("not metadata of TUF", where=str(file), help=_DOWNLOAD) from error
    if metadata.signed.type != role or file.name not in {"timestamp.json", f"{metadata.signed.version}.{role}.json"}:
        raise SightlineError("the metadata does not fit the name of its file", where=str(file), help=_DOWNLOAD)
    return metadata
