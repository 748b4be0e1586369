"""in-toto statements, version 1: a claim (the predicate) about artifacts (the subjects), which digests identify.

https://github.com/in-toto/attestation/blob/main/spec/v1/statement.md
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import rfc8785

from sightline_signing import dsse

if TYPE_CHECKING:
    from sightline_signing.signer import Signer, Verifier

PAYLOAD_TYPE = "application/vnd.in-toto+json"
STATEMENT = "https://in-toto.io/Statement/v1"

_HEX = re.compile(r"[0-9a-f]+")


@dataclass(frozen=True, slots=True)
class Subject:
    """An artifact that a statement is about, with its digests by algorithm in lower-case hexadecimal."""

    name: str
    digest: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Statement:
    """A claim about subjects."""

    subjects: tuple[Subject, ...]
    predicate_type: str
    predicate: Mapping[str, Any]

    def dump(self) -> bytes:
        """Return the statement as canonical JSON.

        Raises:
            ValueError: it has no subject, a subject has no valid digest, or the predicate cannot be written as JSON.
        """
        if not self.subjects or not self.predicate_type:
            raise ValueError("a statement needs a subject and a predicate type")
        for subject in self.subjects:
            if not subject.digest or not all(_HEX.fullmatch(value) for value in subject.digest.values()):
                raise ValueError(f"the subject {subject.name} has no digest in lower-case hexadecimal")
        return rfc8785.dumps(
            {
                "_type": STATEMENT,
                "subject": [{"name": subject.name, "digest": dict(subject.digest)} for subject in self.subjects],
                "predicateType": self.predicate_type,
                "predicate": dict(self.predicate),
            }
        )


def attest(statement: Statement, signers: Sequence[Signer]) -> dsse.Envelope:
    """Sign a statement.

    Raises:
        ValueError: see `Statement.dump`, or there is no signer.
        SightlineError: a key cannot be used.
    """
    return dsse.sign(PAYLOAD_TYPE, statement.dump(), signers)


def verified(
    content: bytes,
    verifiers: Sequence[Verifier],
    *,
    predicate_type: str,
    where: str,
    digest: str = "",
    threshold: int = 1,
) -> Statement:
    """Verify a signed envelope and return its statement.

    Args:
        content: the envelope's JSON.
        verifiers: the trusted keys.
        predicate_type: the required type of the claim.
        where: the file name or URL, for errors.
        digest: the SHA-256 that one of the subjects must have; empty = any.
        threshold: the required number of different keys.

    Raises:
        VerificationError: a signature, the type or the subject is wrong.
    """
    envelope = dsse.load(content, where)
    trusted = dsse.verify(envelope, verifiers, payload_type=PAYLOAD_TYPE, threshold=threshold, where=where)
    statement = _statement(dsse.strict_json(trusted.payload, where), where)
    if statement.predicate_type != predicate_type:
        raise dsse.VerificationError(
            f"wrong predicate type {statement.predicate_type}, expected {predicate_type}",
            where=where,
            help="use the right file",
        )
    if digest and digest not in {subject.digest.get("sha256") for subject in statement.subjects}:
        subjects = ", ".join(
            f"{subject.name} {subject.digest.get('sha256', '')[:12]}" for subject in statement.subjects
        )
        raise dsse.VerificationError(
            "the statement is about another file", where=where, why=f"it is about {subjects}, not {digest[:12]}"
        )
    return statement


def _statement(value: Any, where: str) -> Statement:
    problem = dsse.VerificationError(
        "not an in-toto statement", where=where, why=f"it is not a statement of type {STATEMENT}"
    )
    if not isinstance(value, dict) or value.get("_type") != STATEMENT:
        raise problem
    subjects, kind, predicate = value.get("subject"), value.get("predicateType"), value.get("predicate", {})
    if not isinstance(subjects, list) or not isinstance(kind, str) or not isinstance(predicate, dict):
        raise problem
    read = []
    for subject in subjects:
        digest = subject.get("digest") if isinstance(subject, dict) else None
        if not isinstance(digest, dict) or not digest or not all(isinstance(one, str) for one in digest.values()):
            raise problem
        read.append(Subject(str(subject.get("name", "")), digest))
    return Statement(tuple(read), kind, predicate)
