"""The arguments of cosign for a signer and an artifact."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any

import rfc8785

from sightline_core.errors import SightlineError
from sightline_core.http_client import require_encryption
from sightline_core.loopback import is_loopback
from sightline_core.outputs.times import format_timestamp
from sightline_signing.intoto import STATEMENT
from sightline_signing.policy.model import KeySigner, Trust, TrustedSigner

if TYPE_CHECKING:
    from sightline_signing.cosign.model import Artifact, Job, Predicate

BUNDLE = "bundle.sigstore.json"
NO_LOG = "--tlog-upload=false"
_ROOT, _SERVICES, _STATEMENT = "trusted-root.json", "signing-config.json", "statement.json"
_SIGNED_AT = "signed-at"
"""Anybody can get a new timestamp for an old signature by a key, so only a signed time bounds its age."""
# Without these two files, cosign would ask public Sigstore even for a key.
_NO_ROOT = {"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}
_NO_SERVICES = {"mediaType": "application/vnd.dev.sigstore.signingconfig.v0.2+json"}


@dataclass(frozen=True, slots=True)
class Steps:
    """The runs of cosign for one artifact. The bundle is verified between `sign` and `upload`."""

    inputs: Mapping[str, bytes]
    """The files that they read from the working folder, by name. None is secret."""
    sign: tuple[str, ...]
    upload: tuple[str, ...]
    """Empty for a file."""


def plan_bundle(job: Job, trust: Trust | None, folder: Path, now: datetime) -> Steps:
    """Return the steps that sign an artifact, or attest a predicate for it.

    Raises:
        SightlineError: The trust file lacks a service that the signer needs.
    """
    artifact, signer, predicate, inputs = job.artifact, job.signer, job.predicate, _write_trust(job, trust)
    options = [*_name_signer(signer), f"--bundle={folder / BUNDLE}"]
    options += [f"--trusted-root={folder / _ROOT}", f"--signing-config={folder / _SERVICES}"] if inputs else []
    if predicate:
        # From a predicate, cosign would write an in-toto statement of version 0.1.
        inputs[_STATEMENT] = _write_statement(artifact, predicate, now)
        sign = ["attest-blob", *options, f"--statement={folder / _STATEMENT}"]
    elif artifact.file:
        sign = ["sign-blob", *options, str(artifact.file.absolute())]
    else:
        sign = ["sign", *options, "--upload=false", *_annotate(artifact, now), *_name_image(artifact)]
    upload = (
        [] if artifact.file else ["attach", "attestation", f"--attestation={folder / BUNDLE}", *_name_image(artifact)]
    )
    return Steps(inputs, tuple(sign), tuple(upload))


def plan_legacy(job: Job, trust: Trust | None, folder: Path, now: datetime) -> tuple[str, ...]:
    """Return the arguments that write the `.sig` tag of an image; they read the inputs of `plan_bundle`.

    That format holds a proof of Rekor v1 or none, and cosign takes its servers only as options.

    Raises:
        SightlineError: The trust file has no current Fulcio for a keyless signer.
    """
    artifact, signer = job.artifact, job.signer
    # The default policy of podman rejects a signature that names neither the tag nor the digest.
    reference = f"{artifact.name}:{artifact.tag}" if artifact.tag else str(artifact)
    options = ["--new-bundle-format=false", "--use-signing-config=false", f"--sign-container-identity={reference}"]
    if job.offline:
        options += [NO_LOG]
    elif trust:
        rekor, timestamps, fulcio = (_find_url(trust, kind, now) for kind in ("rekorTlogUrls", "tsaUrls", "caUrls"))
        options += [f"--trusted-root={folder / _ROOT}", f"--rekor-url={rekor}" if rekor else NO_LOG]
        options += [f"--timestamp-server-url={timestamps}"] if timestamps else []
        if not isinstance(signer, KeySigner):
            if not fulcio:
                raise _report_missing(trust, "Fulcio")
            options += [f"--fulcio-url={fulcio}"]
    return ("sign", *_name_signer(signer), *options, *_annotate(artifact, now), *_name_image(artifact))


def _annotate(artifact: Artifact, now: datetime) -> list[str]:
    return [f"--annotations=repository={artifact.name}", f"--annotations={_SIGNED_AT}={format_timestamp(now)}"]


def _write_statement(artifact: Artifact, predicate: Predicate, now: datetime) -> bytes:
    subject: dict[str, Any] = {
        "name": artifact.name,
        "digest": {"sha256": artifact.digest.removeprefix("sha256:")},
        "annotations": {_SIGNED_AT: format_timestamp(now)},
    }
    return rfc8785.dumps(
        {"_type": STATEMENT, "subject": [subject], "predicateType": predicate.type, "predicate": predicate.content}
    )


def _name_signer(signer: TrustedSigner) -> list[str]:
    if isinstance(signer, KeySigner):
        return ["--yes", f"--key={signer.private}"]
    return ["--yes", "--identity-token=/dev/stdin", "--oidc-disable-ambient-providers"]


def _name_image(artifact: Artifact) -> list[str]:
    return [*(["--allow-http-registry"] if is_loopback(artifact.name.partition("/")[0]) else []), str(artifact)]


def _write_trust(job: Job, trust: Trust | None) -> dict[str, bytes]:
    """Return cosign's two files; none for public Sigstore, which cosign finds by TUF."""
    if job.offline:
        return {_ROOT: json.dumps(_NO_ROOT).encode(), _SERVICES: json.dumps(_NO_SERVICES).encode()}
    if trust is None:
        return {}
    if not _list_services(trust, "rekorTlogUrls"):
        raise _report_missing(trust, "transparency log")
    if not isinstance(job.signer, KeySigner):
        for service in _list_services(trust, "caUrls"):
            require_encryption(service["url"], why=f"it is the Fulcio of {trust.file}")
    return {_ROOT: json.dumps(trust.trusted_root).encode(), _SERVICES: json.dumps(trust.signing_config).encode()}


def _list_services(trust: Trust, kind: str) -> list[Mapping[str, Any]]:
    services = (trust.signing_config or {}).get(kind)
    listed = services if isinstance(services, list) else []
    return [service for service in listed if isinstance(service, dict) and isinstance(service.get("url"), str)]


def _find_url(trust: Trust, kind: str, now: datetime) -> str:
    """Return the first current service with version 1 of its API; a signing configuration lists the newest first."""
    services = _list_services(trust, kind)
    return next(
        (entry["url"] for entry in services if entry.get("majorApiVersion") == 1 and _is_current(entry, now)), ""
    )


def _is_current(service: Mapping[str, Any], now: datetime) -> bool:
    try:
        start, end = service["validFor"]["start"], service["validFor"].get("end")
        return datetime.fromisoformat(start) <= now and (end is None or now <= datetime.fromisoformat(end))
    except KeyError, TypeError, ValueError:
        return False


def _report_missing(trust: Trust, service: str) -> SightlineError:
    why = "a trusted root is enough to verify, but signing needs the signing configuration too"
    fix = "write the file with `sightline signing trust`"
    return SightlineError(f"the trust file has no URL of a {service}", where=str(trust.file), why=why, help=fix)
