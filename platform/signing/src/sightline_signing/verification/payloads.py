"""Reads what was signed, an in-toto statement or a legacy payload, once its signature is verified."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sightline_core.typed_values import pick, pick_text
from sightline_signing import dsse, intoto
from sightline_signing.verification import codes
from sightline_signing.verification.bundles import CANNOT_READ, HASHES
from sightline_signing.verification.refusals import RefusalError, quote, refusing
from sightline_signing.verification.signed_bytes import Message

MAX_LEGACY_BYTES = 1024 * 1024
_STATEMENTS = (intoto.STATEMENT, "https://in-toto.io/Statement/v0.1")
_LEGACY_TYPE = "cosign container image signature"
_ENVELOPE = re.compile(rb"DSSEv1 [0-9]+ ")


@dataclass(frozen=True, slots=True)
class Payload:
    """What a signer said about an artifact."""

    statement: intoto.Statement | None = None
    names: tuple[str, ...] = ()
    stated_time: datetime | None = None


def read_statement(envelope: dsse.Envelope, digest: str, artifact: Message | None = None) -> Payload:
    """Read an in-toto statement of version 1 or 0.1 about the digest, or about another digest of `artifact`.

    Raises:
        RefusalError: It is something else, or about something else.
    """
    if envelope.payload_type != intoto.PAYLOAD_TYPE:
        why = f"its payload has the type {quote(envelope.payload_type)}"
        raise RefusalError(codes.OTHER_KIND, "is not an in-toto statement", why)
    with refusing(codes.UNREADABLE, CANNOT_READ, "its payload is not a valid in-toto statement"):
        value = dsse.strict_json(envelope.payload, "")
        kind, predicate = _require_text(value["predicateType"]), value.get("predicate")
        if value["_type"] not in _STATEMENTS or not kind:
            raise ValueError("not a statement")
        subjects = tuple(map(_read_subject, value["subject"]))
        ours = [subject for subject in value["subject"] if is_about(subject, digest, artifact)]
        if not ours:
            raise _refuse_subjects(value["subject"], digest, artifact)
        annotations = [subject.get("annotations") or {} for subject in ours]
        names = [_name_subject(item.get("name", ""), more) for item, more in zip(ours, annotations, strict=True)]
        # cosign attests SPDX in its text format as a string.
        content = {"text": predicate} if isinstance(predicate, str) else {**(predicate or {})}
        statement = intoto.Statement(subjects, kind, content)
        return Payload(statement, tuple(filter(None, names)), parse_time(annotations[0].get("signed-at")))


def read_legacy_payload(payload: bytes, digest: str) -> Payload:
    """Read the "simple signing" payload of a legacy signature of the image with this digest.

    Raises:
        RefusalError: It is something else, or about something else.
    """
    value = _parse_legacy(payload)
    if value is None:
        raise RefusalError(codes.OTHER_KIND, "is not that of an image", "what was signed is not cosign's payload")
    with refusing(codes.UNREADABLE, CANNOT_READ, "its payload lacks the digest or the repository"):
        critical, optional = value["critical"], value.get("optional") or {}
        if (signed := critical["image"]["docker-manifest-digest"]) != digest:
            raise refuse_other_digest(signed, digest)
        name = _require_text(critical["identity"]["docker-reference"])
        return Payload(None, (name,) if name else (), parse_time(pick(optional, "signed-at")))


def is_signed_payload(start: bytes) -> bool:
    """Whether a file is what gets signed for an image or an attestation, so that the signatures could be swapped.

    `start` is the file's first `MAX_LEGACY_BYTES` + 1 bytes.
    """
    return bool(_ENVELOPE.match(start)) or _parse_legacy(start) is not None


def refuse_other_digest(signed: str, actual: str) -> RefusalError:
    """Return the refusal of evidence for another digest."""
    return RefusalError(codes.OTHER_ARTIFACT, "is for another artifact", f"it is for {quote(signed)}, not `{actual}`")


def is_about(subject: Any, digest: str, artifact: Message | None) -> bool:
    """Whether a subject has the digest or, if it has none by that algorithm, the artifact's SHA-384 or SHA-512."""
    pair = _pair_digests(subject, digest, artifact)
    return pair is not None and pair[0] == pair[1]


def parse_time(text: Any) -> datetime | None:
    """Return a time with a zone; None for anything else, and for Go's zero time."""
    try:
        time = datetime.fromisoformat(text)
    except TypeError, ValueError:
        return None
    return time if time.tzinfo and time.year > 1 else None


def _pair_digests(subject: Any, digest: str, artifact: Message | None) -> tuple[str, str] | None:
    """Return the subject's digest and the artifact's by the same algorithm, if there is one."""
    algorithm = digest.partition(":")[0]
    if stated := pick_text(subject, "digest", algorithm):
        return f"{algorithm}:{stated}", digest
    for algorithm in HASHES.values():
        if (stated := pick_text(subject, "digest", algorithm)) and artifact and (actual := artifact.hash(algorithm)):
            return f"{algorithm}:{stated}", f"{algorithm}:{actual.hex()}"
    return None


def _refuse_subjects(subjects: list[Any], digest: str, artifact: Message | None) -> RefusalError:
    for subject in subjects:
        if pair := _pair_digests(subject, digest, artifact):
            return refuse_other_digest(*pair)
    why = f"its subject has only {quote(', '.join(subjects[0]['digest']))}, and no `{digest.partition(':')[0]}`"
    return RefusalError(codes.UNREADABLE, "cannot be compared with the artifact", why)


def _parse_legacy(payload: bytes) -> dict[str, Any] | None:
    if len(payload) > MAX_LEGACY_BYTES:
        return None
    try:
        value: dict[str, Any] = dsse.strict_json(payload, "")
        return value if value["critical"]["type"] == _LEGACY_TYPE else None
    except dsse.VerificationError, KeyError, TypeError:
        return None


def _read_subject(value: dict[str, Any]) -> intoto.Subject:
    digest = {name: _require_text(text) for name, text in value["digest"].items()}
    return intoto.Subject(_require_text(value.get("name", "")), digest)


def _name_subject(name: str, annotations: Mapping[str, Any]) -> str:
    # in-toto writes `_` for a subject without a name.
    return _require_text(annotations.get("repository", "" if name == "_" else name))


def _require_text(value: object) -> str:
    if not isinstance(value, str):
        raise TypeError("not a string")
    return value
