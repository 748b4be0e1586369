"""Signs a run with a key file or AWS KMS, and appends it to the evidence folder completely or not at all."""

import errno
import hashlib
import os
import shutil
import uuid
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_compliance.checking import Check
from sightline_compliance.evidence import folder
from sightline_compliance.evidence.model import (
    CheckOutcome,
    Declared,
    Definition,
    Observation,
    Run,
    Scope,
    build_observation_statement,
    build_run_statement,
)
from sightline_compliance.frameworks import select_controls
from sightline_compliance.plugins import CHECK_ID
from sightline_compliance.project.time_values import AS_AGE
from sightline_core.errors import SightlineError
from sightline_core.installation import version
from sightline_signing.files import write_file
from sightline_signing.intoto import attest
from sightline_signing.key_files import load_signer

if TYPE_CHECKING:
    from sightline_compliance.project.spec import ComplianceSpec, Declaration, Justification
    from sightline_compliance.project_loader import Configuration
    from sightline_signing.signer import Signer


_KMS = "awskms:///"
_MAX_RUN = 2**53 - 1
"""The largest integer of canonical JSON."""


def record_run(
    configuration: Configuration, observations: Iterable[Observation], signer: Signer, clock: Callable[[], datetime]
) -> tuple[Run, str]:
    """Append a run; return its record and that record's digest. Concurrent runs get different numbers.

    Raises:
        SightlineError: The key cannot be used, or the folder cannot be written.
    """
    unfinished = configuration.evidence / f".unfinished-{uuid.uuid4().hex}"
    try:
        digests, outcomes = {}, {}
        for observation in observations:
            envelope = attest(build_observation_statement(observation), [signer])
            write_file(unfinished / folder.name_observation(observation.check), envelope.dump())
            digests[observation.check] = folder.hash_statement(envelope)
            outcomes[observation.check] = observation.outcome
        while True:
            run = _describe_run(configuration, digests, outcomes, clock)
            envelope = attest(build_run_statement(run), [signer])
            write_file(unfinished / folder.RECORD, envelope.dump())
            if _publish(unfinished, configuration.evidence / folder.name_run(run.number)):
                return run, folder.hash_statement(envelope)
    finally:
        shutil.rmtree(unfinished, ignore_errors=True)


def define_checks(checks: Iterable[Check], spec: ComplianceSpec) -> tuple[Definition, ...]:
    """Return the definitions of checks, with the project's `max_age`."""
    return tuple(
        Definition(
            check.id,
            check.title,
            dict(check.controls),
            check.fix,
            spec.find_settings(check.id).max_age or AS_AGE.parse(check.max_age),
            check.plugin,
            check.supplementary,
        )
        for check in checks
    )


def _describe_run(
    configuration: Configuration,
    digests: Mapping[str, str],
    outcomes: Mapping[str, CheckOutcome],
    clock: Callable[[], datetime],
) -> Run:
    spec, last = configuration.spec, max(folder.list_runs(configuration.evidence), default=0)
    if last >= _MAX_RUN:
        where = str(configuration.evidence / folder.name_run(last))
        raise SightlineError("the run number is too large", where=where, help="move it out of the evidence folder")
    try:
        _, envelope = folder.read_envelope(configuration.evidence / folder.name_run(last) / folder.RECORD)
        previous = folder.hash_statement(envelope)
    except SightlineError:
        previous = ""  # A damaged history must not prevent new evidence; it is reported when it is read.
    declarations = tuple(_describe_declaration(declaration, configuration) for declaration in spec.declarations)
    names = [*configuration.checks, *filter(CHECK_ID.fullmatch, spec.checks)]
    off = {name: why for name in names if (why := spec.find_settings(name).not_applicable)}
    description = spec.description.strip()
    scope = Scope(description, declarations, _expand(spec.exclusions), _expand(spec.inclusions), off, spec.absent)
    checks = define_checks(configuration.checks.values(), spec)
    return Run(
        spec.system, last + 1, clock(), previous, configuration.digest, version(), checks, digests, outcomes, scope
    )


def _describe_declaration(given: Declaration, configuration: Configuration) -> Declared:
    documents = [configuration.documents[entry] for entry in given.documents]
    digests = {document.name: document.digest for document in documents}
    # If a document is listed twice, a digest that does not fit wins.
    bound = {document.name: document.bound for document in documents if document.bound == document.digest}
    bound |= {document.name: document.bound for document in documents if document.bound not in {"", document.digest}}
    statement = given.statement.strip()
    return Declared(given.controls, given.owner, statement, given.date, given.expires, digests, bound, given.planned)


def _expand(entries: Iterable[Justification]) -> dict[str, str]:
    """Return the justifications by control; a later entry replaces an earlier one."""
    pairs = ((pattern, entry.justification.strip()) for entry in entries for pattern in entry.controls)
    return {name: text for pattern, text in pairs for name in select_controls(pattern)}


def _publish(unfinished: Path, target: Path) -> bool:
    """Rename the folder; return False if another run has taken the name."""
    try:
        unfinished.rename(target)
    except OSError as error:
        if error.errno in {errno.ENOTEMPTY, errno.EEXIST}:
            return False
        raise SightlineError("cannot write the evidence", where=str(target), why=error.strerror or "") from error
    return True


class _KmsSigner:
    """A key with the spec ECC_NIST_P256, by its ID, alias or ARN."""

    def __init__(self, key: str, keyid: str) -> None:
        from sightline_vault.snapshots import aws

        self.keyid, self._key = keyid, key
        self._client = aws.client("kms", key.split(":")[3] if key.count(":") >= 5 else None)  # type: ignore[arg-type]  # None is the default region

    def sign(self, message: bytes) -> bytes:
        from botocore.exceptions import BotoCoreError, ClientError  # type: ignore[import-untyped]  # botocore ships none

        from sightline_vault.snapshots import aws

        # KMS takes messages of at most 4 KB.
        request = {"Message": hashlib.sha256(message).digest(), "MessageType": "DIGEST"}
        try:
            return bytes(self._client.sign(KeyId=self._key, SigningAlgorithm="ECDSA_SHA_256", **request)["Signature"])
        except (BotoCoreError, ClientError) as error:
            raise aws.failed(error, "cannot sign with KMS", self._key, "use a role that has kms:Sign") from error


def open_signer(configuration: Configuration, now: datetime) -> Signer:
    """Return the last key that has `private` and is not retired.

    Raises:
        SightlineError: There is none, it cannot be used, or it does not belong to its public key.
    """
    usable = [key for key in configuration.keys if key.entry.private and now <= (key.entry.not_after or now)]
    if not usable:
        why = "no entry of `keys` has `private`, or its `not_after` has passed"
        raise SightlineError("no key to sign with", why=why, help="add a key to compliance.yaml")
    key, private = usable[-1], usable[-1].entry.private
    signer: Signer
    if private.startswith(_KMS):
        signer = _KmsSigner(private.removeprefix(_KMS), key.verifier.keyid)
    elif "://" in private:
        raise SightlineError("unsupported key", where=private, help=f"use a file, or {_KMS}alias/NAME")
    elif not os.path.lexists(configuration.root / private):
        fix = "restore it from where you keep secrets, or add a new key to `keys`; only `run` needs it"
        raise SightlineError("the private key is missing", where=private, help=fix)
    else:
        signer = load_signer(configuration.root / private)
    probe = b"sightline compliance: key check"
    if not key.verifier.verify(probe, signer.sign(probe)):
        why = f"it does not belong to {key.entry.public}"
        raise SightlineError("wrong private key", where=private, why=why, help="correct `keys` in compliance.yaml")
    return signer
