"""Checks that an entry of a transparency log is about a signature. Any entry has a valid proof, so this is needed."""

import hashlib
import json
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_signing.verification import codes
from sightline_signing.verification.bundles import HASHES, Bundle, LogEntry, decode, decode_pem
from sightline_signing.verification.refusals import RefusalError, refusing

if TYPE_CHECKING:
    from sightline_signing.verification.signed_bytes import Message

_PROBLEM = "has the log entry of something else"


@dataclass(frozen=True, slots=True)
class _Record:
    algorithm: str
    digest: bytes
    signatures: list[tuple[bytes, bytes]]
    """Each with the DER of its certificate or key."""
    of_payload: bool = False
    """Whether the digest is that of an envelope's payload, and not of what was signed."""


def check_entry(entry: LogEntry, bundle: Bundle, message: Message, key: str) -> None:
    """Check that the entry records the message, the signature, and the certificate or else the key (a fingerprint).

    Raises:
        RefusalError: It records something else.
    """
    with refusing(codes.NOT_LOGGED, "has an unreadable log entry", "it is no hashedrekord, dsse or intoto entry"):
        record = _read_record(json.loads(entry.body), bundle)
    if not record.of_payload:
        digest = message.hash(record.algorithm)
    else:
        digest = hashlib.new(record.algorithm, bundle.envelope.payload).digest() if bundle.envelope else None
    if digest != record.digest:
        raise RefusalError(codes.NOT_LOGGED, _PROBLEM, "the entry has another digest")
    signer = hashlib.sha256(bundle.certificate).hexdigest() if bundle.certificate else key
    if (bundle.signature, signer) not in [(sig, hashlib.sha256(der).hexdigest()) for sig, der in record.signatures]:
        raise RefusalError(codes.NOT_LOGGED, _PROBLEM, "the entry has another signature or signer")


def _read_record(body: dict[str, Any], bundle: Bundle) -> _Record:
    spec = body["spec"]
    match body["kind"], body["apiVersion"]:
        case "hashedrekord", "0.0.1":
            signed = spec["signature"]
            return _Record(
                *_read_hex(spec["data"]["hash"]), [_read_v1(signed["content"], signed["publicKey"]["content"])]
            )
        case "dsse", "0.0.1":
            signatures = [_read_v1(signature["signature"], signature["verifier"]) for signature in spec["signatures"]]
            return _Record(*_read_hex(spec["payloadHash"]), signatures, of_payload=True)
        case "intoto", "0.0.1":
            # This kind records the signature only by the hash of the envelope's JSON.
            algorithm, digest = _read_hex(spec["content"]["hash"])
            is_recorded = bundle.legacy_envelope and hashlib.new(algorithm, bundle.legacy_envelope).digest() == digest
            signatures = [(bundle.signature, decode_pem(decode(spec["publicKey"]).decode()))] if is_recorded else []
            return _Record(*_read_hex(spec["content"]["payloadHash"]), signatures, of_payload=True)
        case "intoto", "0.0.2":
            # This kind has the signature in base64 twice.
            listed = spec["content"]["envelope"]["signatures"]
            signatures = [_read_v1(decode(entry["sig"]).decode(), entry["publicKey"]) for entry in listed]
            return _Record(*_read_hex(spec["content"]["payloadHash"]), signatures, of_payload=True)
        case "hashedrekord", "0.0.2":
            spec = spec["hashedRekordV002"]
            return _Record(*_read_base64(spec["data"]), [_read_v2(spec["signature"])])
        case "dsse", "0.0.2":
            spec = spec["dsseV002"]
            return _Record(*_read_base64(spec["payloadHash"]), list(map(_read_v2, spec["signatures"])), of_payload=True)
    raise ValueError("unknown kind")


def _read_hex(value: dict[str, str]) -> tuple[str, bytes]:
    if value["algorithm"] not in HASHES.values():
        raise ValueError("unknown algorithm")
    return value["algorithm"], bytes.fromhex(value["value"])


def _read_base64(value: dict[str, str]) -> tuple[str, bytes]:
    return HASHES[value["algorithm"]], decode(value["digest"])


def _read_v1(signature: str, verifier: str) -> tuple[bytes, bytes]:
    return decode(signature), decode_pem(decode(verifier).decode())


def _read_v2(value: dict[str, Any]) -> tuple[bytes, bytes]:
    verifier = value["verifier"].get("x509Certificate") or value["verifier"]["publicKey"]
    return decode(value["content"]), decode(verifier["rawBytes"])
