"""Reads Sigstore bundles and cosign's older formats into one form. Nothing here is verified.

https://github.com/sigstore/protobuf-specs/blob/main/protos/sigstore_bundle.proto
"""

import base64
import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from sightline_core.base64_alphabets import to_standard_alphabet
from sightline_core.files import MAX_FILE_BYTES
from sightline_core.quantities import format_size
from sightline_core.typed_values import pick, pick_list
from sightline_signing import dsse
from sightline_signing.predicates import SIGNATURE
from sightline_signing.verification import codes
from sightline_signing.verification.refusals import RefusalError, refusing

_V01 = "application/vnd.dev.sigstore.bundle+json;version=0.1"
_MEDIA_TYPE = re.compile(r"application/vnd\.dev\.sigstore\.bundle(\+json;version=0\.[123]|\.v0\.3\+json)")
_PREDICATE_TYPE = re.compile(rb'"predicateType"\s{0,9}:\s{0,9}"([!#-~]{1,300})"')
_PEM = re.compile(r"-----BEGIN [A-Z ]+-----([^-]+)-----END [A-Z ]+-----\s*")
_MAX_VALUES = 10_000
"""A bundle has about a hundred. Parsed, millions of empty ones would take thirty times their size."""
_MAX_WITNESSES = 8
_MAX_SIGNATURES = 8
"""Of an envelope from gcloud, which has one or two. Each costs a copy of the payload."""
_MAX_FIELD_LENGTH = 64 * 1024
HASHES = {"SHA2_256": "sha256", "SHA2_384": "sha384", "SHA2_512": "sha512"}
CANNOT_READ = "cannot be read"


@dataclass(frozen=True, slots=True)
class LogEntry:
    """An entry of a transparency log, with a promise of its inclusion, a proof, or both."""

    body: bytes = field(repr=False)
    index: int
    log_id: bytes
    integrated_time: int
    promise: bytes
    proof: Mapping[str, Any] | None = field(repr=False)


@dataclass(frozen=True, slots=True)
class Bundle:
    """One signature, with what is needed to verify it."""

    signature: bytes = field(repr=False)
    certificate: bytes = field(default=b"", repr=False)
    """In DER; empty if a key signed."""
    hint: str = ""
    entries: tuple[LogEntry, ...] = ()
    timestamps: tuple[bytes, ...] = field(default=(), repr=False)
    envelope: dsse.Envelope | None = field(default=None, repr=False)
    digest: tuple[str, bytes] | None = None
    """The algorithm and the digest that the signature of a file says it is for."""
    legacy_payload: bytes | None = field(default=None, repr=False)
    legacy_envelope: bytes | None = field(default=None, repr=False)
    """The JSON of an envelope outside a Sigstore bundle. cosign 2 has this logged and timestamped."""

    def guess_type(self) -> str:
        """Return the predicate type for messages, without parsing what anybody may have written."""
        if self.envelope is None:
            return SIGNATURE
        match = _PREDICATE_TYPE.search(self.envelope.payload)
        return match[1].decode() if match else ""


def read_bundle(content: bytes) -> Bundle:
    """Read a bundle of version 0.1 to 0.3, a DSSE envelope, or what cosign 2 writes with `--bundle`.

    Raises:
        RefusalError: It is none of them.
    """
    value = _read_json(content)
    with refusing(codes.UNREADABLE, CANNOT_READ, "a field of the bundle is missing, or has the wrong form"):
        if isinstance(value, dict) and "base64Signature" in value and "mediaType" not in value:
            return _read_legacy_blob(value)
        if isinstance(value, dict) and "payloadType" in value and "mediaType" not in value:
            return _read_legacy_envelope(content)
        if not isinstance(value, dict) or not _MEDIA_TYPE.fullmatch(str(value.get("mediaType"))):
            raise _unreadable("it is not a Sigstore bundle of version 0.1 to 0.3")
        return _read_sigstore(value)


def read_legacy_signature(payload: bytes, annotations: Mapping[str, str]) -> Bundle:
    """Read a layer of the `.sig` tag of an image.

    Raises:
        RefusalError: An annotation is missing or malformed.
    """
    with refusing(codes.UNREADABLE, CANNOT_READ, "an annotation of the legacy signature is missing or malformed"):
        signature = decode(annotations["dev.cosignproject.cosign/signature"])
        return _add_annotations(Bundle(signature, legacy_payload=payload), annotations)


def read_legacy_attestation(content: bytes, annotations: Mapping[str, str]) -> Bundle:
    """Read a layer of the `.att` tag of an image.

    Raises:
        RefusalError: The envelope or an annotation is malformed.
    """
    with refusing(
        codes.UNREADABLE, CANNOT_READ, "the envelope or an annotation of the legacy attestation is malformed"
    ):
        return _add_annotations(_read_legacy_envelope(content), annotations)


def split_attestations(content: bytes, where: str) -> Iterator[tuple[str, bytes]]:
    """Yield the place and the JSON of each bundle in an answer of npm, GitHub or gcloud; other content as it is."""
    try:
        answer = _read_json(content) if b'"attestations"' in content or b'"provenance_summary"' in content else None
    except RefusalError:
        answer = None
    bundles = [pick(entry, "bundle") for entry in pick_list(answer, "attestations")]
    bundles += [
        entry["envelope"] | {"signatures": [signature]}
        for entry in pick_list(answer, "provenance_summary", "provenance")
        for signature in pick_list(entry, "envelope", "signatures")[:_MAX_SIGNATURES]
    ]
    if not bundles:
        yield where, content
    for number, bundle in enumerate(bundles, 1):
        yield f"{where}, attestation {number}", json.dumps(bundle).encode()


def decode(text: str, max_length: int = _MAX_FIELD_LENGTH) -> bytes:
    """Decode base64 as the JSON of protobuf allows it: in either alphabet, and with line breaks."""
    if len(text) > max_length:
        raise _unreadable(f"a field has more than {format_size(max_length)}")
    text = text.replace("\n", "").replace("\r", "")
    return base64.b64decode(to_standard_alphabet(text) + "=" * (-len(text) % 4), validate=True)


def decode_pem(text: str) -> bytes:
    """Return the DER of one certificate or key."""
    match = _PEM.fullmatch(text)
    if not match:
        raise ValueError("not PEM")
    return decode(match[1])


def _read_json(content: bytes) -> Any:
    if len(content) > MAX_FILE_BYTES:
        raise _unreadable(f"it has more than {format_size(MAX_FILE_BYTES)}")
    if sum(map(content.count, (b",", b"[", b"{"))) > _MAX_VALUES:
        raise _unreadable("it has too many values for a bundle")
    try:
        return dsse.strict_json(content, "")
    except dsse.VerificationError as error:
        why = "has a duplicate key" if error.why == "duplicate key" else "is truncated, nested too deeply or not JSON"
        raise _unreadable(f"it {why}") from None


def _read_sigstore(value: dict[str, Any]) -> Bundle:
    material = value["verificationMaterial"]
    if len(material.keys() & {"certificate", "x509CertificateChain", "publicKey"}) != 1:
        raise _unreadable("a bundle has either a certificate or the hint of a key")
    if len(value.keys() & {"dsseEnvelope", "messageSignature"}) != 1:
        raise _unreadable("a bundle has either an envelope or the signature of a message")
    certificate, hint, envelope, digest = b"", "", None, None
    if "publicKey" in material:
        hint = str(material["publicKey"].get("hint", ""))
    else:
        # The rest of a chain is ignored: only the trusted root says who issues certificates.
        leaf = material.get("certificate") or material["x509CertificateChain"]["certificates"][0]
        certificate = decode(leaf["rawBytes"])
    if "dsseEnvelope" in value:
        envelope = _read_envelope(value["dsseEnvelope"])
        signature = envelope.signatures[0].sig
    else:
        signature = decode(value["messageSignature"]["signature"])
        stated = value["messageSignature"].get("messageDigest") or {}
        if stated.get("algorithm") in HASHES:
            digest = HASHES[stated["algorithm"]], decode(stated["digest"])
    entries = material.get("tlogEntries") or []
    stamps = (material.get("timestampVerificationData") or {}).get("rfc3161Timestamps") or []
    if max(len(entries), len(stamps)) > _MAX_WITNESSES:
        raise _unreadable(f"it has more than {_MAX_WITNESSES} log entries or timestamps")
    read = tuple(_read_entry(entry, needs_proof=value["mediaType"] != _V01) for entry in entries)
    timestamps = tuple(decode(stamp["signedTimestamp"]) for stamp in stamps)
    return Bundle(signature, certificate, hint, read, timestamps, envelope, digest)


def _read_envelope(value: dict[str, Any]) -> dsse.Envelope:
    if len(value["signatures"]) != 1:
        raise _unreadable("the envelope of a bundle has exactly one signature")
    if not isinstance(value["payloadType"], str) or not value["payloadType"].isascii():
        raise _unreadable("the type of the payload is not a media type")
    signature = dsse.Signature("", decode(value["signatures"][0]["sig"]))
    return dsse.Envelope(value["payloadType"], decode(value["payload"], MAX_FILE_BYTES), (signature,))


def _read_entry(value: dict[str, Any], *, needs_proof: bool) -> LogEntry:
    proof = value.get("inclusionProof")
    if not proof or not proof.get("checkpoint"):
        if needs_proof:
            raise RefusalError(codes.NOT_LOGGED, "has a log entry without a proof of its inclusion")
        proof = None
    elif len(proof["checkpoint"]["envelope"]) > _MAX_FIELD_LENGTH:
        raise _unreadable("the checkpoint of the log is too large")
    # The JSON of protobuf leaves out zeros, such as the index of a log's first entry.
    return LogEntry(
        decode(value["canonicalizedBody"]),
        int(value.get("logIndex", 0)),
        decode(value["logId"]["keyId"]),
        int(value.get("integratedTime") or 0),
        decode((value.get("inclusionPromise") or {}).get("signedEntryTimestamp", "")),
        proof,
    )


def _read_legacy_blob(value: dict[str, Any]) -> Bundle:
    # `cert` is the public key if a key signed, and the policy has that already.
    pem, entry = decode(value.get("cert", "")).decode(), value.get("rekorBundle")
    certificate = decode_pem(pem) if "BEGIN CERTIFICATE" in pem else b""
    signed = decode(value["base64Signature"], MAX_FILE_BYTES)
    # `attest-blob` puts a whole envelope in the place of the signature.
    bundle = _read_legacy_envelope(signed) if b'"payloadType"' in signed else Bundle(decode(value["base64Signature"]))
    return replace(bundle, certificate=certificate, entries=(_read_legacy_entry(entry),) if entry else ())


def _read_legacy_envelope(content: bytes) -> Bundle:
    value = _read_json(content)
    envelope = _read_envelope(value)
    # slsa-github-generator before 2.1 adds its certificate.
    pem = value["signatures"][0].get("cert")
    return Bundle(
        envelope.signatures[0].sig, decode_pem(pem) if pem else b"", envelope=envelope, legacy_envelope=content
    )


def _add_annotations(bundle: Bundle, annotations: Mapping[str, str]) -> Bundle:
    certificate, entry, stamp = (
        annotations.get(f"dev.sigstore.cosign/{name}") for name in ("certificate", "bundle", "rfc3161timestamp")
    )
    return replace(
        bundle,
        certificate=decode_pem(certificate) if certificate else b"",
        entries=(_read_legacy_entry(_read_json(entry.encode())),) if entry else (),
        timestamps=(decode(_read_json(stamp.encode())["SignedRFC3161Timestamp"]),) if stamp else (),
    )


def _read_legacy_entry(value: dict[str, Any]) -> LogEntry:
    entry, promise = value["Payload"], decode(value["SignedEntryTimestamp"])
    index, time = int(entry["logIndex"]), int(entry["integratedTime"])
    return LogEntry(decode(entry["body"]), index, bytes.fromhex(entry["logID"]), time, promise, None)


def _unreadable(why: str) -> RefusalError:
    return RefusalError(codes.UNREADABLE, CANNOT_READ, why)
