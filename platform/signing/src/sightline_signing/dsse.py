"""DSSE envelopes, version 1: a payload with its type and signatures of both.

https://github.com/secure-systems-lab/dsse/blob/master/protocol.md and `envelope.md`.
"""

import base64
import binascii
import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import rfc8785

from sightline_core.base64_alphabets import to_standard_alphabet
from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from sightline_signing.signer import Signer, Verifier


class VerificationError(SightlineError):
    """An envelope is invalid, has the wrong type, was changed, or has too few valid signatures."""


@dataclass(frozen=True, slots=True)
class Signature:
    """A signature; `keyid` is a hint and may be empty."""

    keyid: str
    sig: bytes


@dataclass(frozen=True, slots=True)
class Envelope:
    """A signed payload, which is not trusted before `verify` has checked it."""

    payload_type: str
    payload: bytes
    signatures: tuple[Signature, ...]

    def dump(self) -> bytes:
        """Return the envelope as canonical JSON."""
        signatures = [{"keyid": item.keyid, "sig": base64.b64encode(item.sig).decode()} for item in self.signatures]
        payload = base64.b64encode(self.payload).decode()
        return rfc8785.dumps({"payload": payload, "payloadType": self.payload_type, "signatures": signatures}) + b"\n"


@dataclass(frozen=True, slots=True)
class Verified:
    """A verified payload, and the keys that signed it."""

    payload: bytes
    keyids: tuple[str, ...]


def pae(payload_type: str, payload: bytes) -> bytes:
    """Return the pre-authentication encoding, which is what is signed."""
    kind = payload_type.encode()
    return b"DSSEv1 %d %b %d %b" % (len(kind), kind, len(payload), payload)


def sign(payload_type: str, payload: bytes, signers: Sequence[Signer]) -> Envelope:
    """Sign a payload with all signers.

    Raises:
        ValueError: there is no signer, or no type.
        SightlineError: a key cannot be used.
    """
    if not signers or not payload_type:
        raise ValueError("an envelope needs a type and a signer")
    message = pae(payload_type, payload)
    return Envelope(payload_type, payload, tuple(Signature(signer.keyid, signer.sign(message)) for signer in signers))


def load(content: bytes, where: str) -> Envelope:
    """Read an envelope from JSON; `where` is its file name or URL, for errors.

    Raises:
        VerificationError: it is not an envelope.
    """
    value = strict_json(content, where)
    if not isinstance(value, dict):
        raise _unreadable(where, "not a JSON object")
    kind, signatures = value.get("payloadType"), value.get("signatures")
    if not isinstance(kind, str) or not kind:
        raise _unreadable(where, "`payloadType` must be a string")
    if not isinstance(signatures, list) or not signatures:
        raise _unreadable(where, "`signatures` must be a list with at least one entry")
    read = []
    for index, signature in enumerate(signatures):
        if not isinstance(signature, dict) or not isinstance(signature.get("keyid") or "", str):
            raise _unreadable(where, f"`signatures[{index}]` is not a signature")
        read.append(
            Signature(signature.get("keyid") or "", _base64(signature.get("sig"), f"signatures[{index}].sig", where))
        )
    return Envelope(kind, _base64(value.get("payload"), "payload", where), tuple(read))


def verify(
    envelope: Envelope, verifiers: Sequence[Verifier], *, payload_type: str, threshold: int = 1, where: str = ""
) -> Verified:
    """Return the payload if enough different keys signed it.

    Args:
        envelope: the envelope.
        verifiers: the trusted keys.
        payload_type: the required type.
        threshold: the required number of different keys.
        where: the file name or URL, for errors.

    Raises:
        VerificationError: the type is wrong, or too few keys signed the payload.
        ValueError: the threshold is 0, or larger than the number of keys.
    """
    trusted = {verifier.keyid: verifier for verifier in verifiers}
    if not 1 <= threshold <= len(trusted):
        raise ValueError(f"invalid threshold {threshold} for {len(trusted)} keys")
    if envelope.payload_type != payload_type:
        raise VerificationError(
            f"wrong payload type {envelope.payload_type}, expected {payload_type}",
            where=where,
            help="use the right file",
        )
    message = pae(envelope.payload_type, envelope.payload)
    signed: dict[str, None] = {}
    broken: list[str] = []
    for signature in envelope.signatures:
        # `keyid` is only a hint: if it is unknown, try all keys.
        named = trusted.get(signature.keyid)
        matching = next(
            (key for key in ([named] if named else trusted.values()) if key.verify(message, signature.sig)), None
        )
        if matching is not None:
            signed[matching.keyid] = None
        elif named is not None:
            broken.append(signature.keyid)
    if len(signed) < threshold:
        raise _untrusted(len(signed), threshold, broken, envelope, where)
    return Verified(envelope.payload, tuple(signed))


def _untrusted(count: int, threshold: int, broken: Sequence[str], envelope: Envelope, where: str) -> VerificationError:
    if broken:
        why = f"invalid signature of key {broken[0]}: the payload or the signature was changed"
        hint = "do not use it; download it again"
    else:
        signers = ", ".join(signature.keyid or "unnamed" for signature in envelope.signatures)
        why, hint = f"signed by unknown keys ({signers})", "use the public key of the signer"
    return VerificationError(f"{count} of {threshold} required signatures are valid", where=where, why=why, help=hint)


def strict_json(content: bytes, where: str) -> Any:
    """Read JSON without duplicate keys, which parsers read differently.

    Raises:
        VerificationError: it is not valid JSON, or has a duplicate key.
    """

    def reject_duplicates(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
        made = dict(pairs)
        if len(made) != len(pairs):
            raise _unreadable(where, "duplicate key")
        return made

    try:
        return json.loads(content.decode(), object_pairs_hook=reject_duplicates)
    except json.JSONDecodeError as error:
        raise _unreadable(f"{where}:{error.lineno}:{error.colno}", error.msg) from error
    # ValueError: a number has more digits than Python converts.
    except (ValueError, RecursionError) as error:
        raise _unreadable(where, str(error)) from error


def _base64(text: Any, field: str, where: str) -> bytes:
    # The specification allows both base64 alphabets.
    try:
        return base64.b64decode(to_standard_alphabet(text), validate=True)
    except (binascii.Error, AttributeError, ValueError) as error:
        raise _unreadable(where, f"`{field}` is not base64") from error


def _unreadable(where: str, why: str) -> VerificationError:
    return VerificationError("not a signed envelope", where=where, why=why, help="sign it again")
