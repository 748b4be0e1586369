"""Verifies timestamps, log entries and certificates with sigstore-python. All use of its private names is here.

Its public `Verifier` takes only a bundle with a certificate and one log entry, and does not return the verified time.
So its steps are called one by one. Unlike it, they respect the end of `validFor`, by which an instance retires a key.
"""

# ruff: noqa: SLF001 - see above

import base64
import hashlib
import json
import logging
from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.serialization import load_der_public_key
from cryptography.x509.oid import ExtendedKeyUsageOID
from rfc3161_client import decode_timestamp_response
from sigstore._internal.sct import verify_sct
from sigstore._internal.timestamp import TimestampSource, TimestampVerificationResult
from sigstore._internal.trust import CertificateAuthority, CTKeyring, Keyring, RekorKeyring
from sigstore._internal.tuf import DEFAULT_TUF_URL, TrustUpdater
from sigstore._utils import read_embedded
from sigstore.errors import Error, VerificationError
from sigstore.models import TransparencyLogEntry, TrustedRoot
from sigstore.verify import Verifier
from sigstore_models.common.v1 import LogId, TimeRange
from sigstore_models.rekor import v1 as rekor
from sigstore_models.trustroot import v1 as trustroot

from sightline_core.errors import SightlineError
from sightline_core.outputs.times import format_timestamp
from sightline_signing.verification import codes
from sightline_signing.verification.bundles import HASHES, LogEntry
from sightline_signing.verification.refusals import RefusalError, refusing

# Without a handler, Python prints the library's warnings between ours.
logging.getLogger("sigstore").addHandler(logging.NullHandler())

_UNTRUSTED = "has an untrusted certificate"


class _Steps(Verifier):
    """The library's verifier, without its demand that a trusted root has a log and a certificate authority."""

    def __init__(self, root: TrustedRoot, authorities: Sequence[x509.Certificate] = ()) -> None:
        self._trusted_root = root
        self._fulcio_certificate_chain = list(authorities)


class Root:
    """The trusted root of a Sigstore instance.

    Raises:
        SightlineError: The content is not a valid trusted root.
    """

    def __init__(self, content: Mapping[str, Any], where: str) -> None:
        try:
            self._model = trustroot.TrustedRoot.from_json(json.dumps(_fill_defaults(content)))
            for authority in self._model.timestamp_authorities:
                # The end of `validFor` is included, but the library excludes it for timestamps.
                if authority.valid_for.end:
                    authority.valid_for.end += timedelta(microseconds=1)
            self._root = TrustedRoot(self._model)
            self._root.get_timestamp_authorities()
            self._authorities = [CertificateAuthority(authority) for authority in self._model.certificate_authorities]
            self._logs = [(tlog.public_key.valid_for, Keyring([tlog.public_key])) for tlog in self._model.tlogs]
            # A keyring skips what it cannot load, which is right only for a type of key that is new.
            for log in (*self._model.tlogs, *self._model.ctlogs):
                with suppress(UnsupportedAlgorithm):
                    load_der_public_key(log.public_key.raw_bytes or b"")
        except (ValueError, TypeError, OverflowError, Error, x509.InvalidVersion) as error:
            # Only the place, because pydantic's own text quotes the value.
            place = ".".join(map(str, error.errors()[0]["loc"])) if hasattr(error, "errors") else ""
            why = f"`{place}` is missing, unknown or malformed" if place else "a list, key or certificate is malformed"
            fix = "create it again with `sightline signing trust`"
            raise SightlineError("cannot use the trusted root", where=where, why=why, help=fix) from None

    @property
    def has_log(self) -> bool:
        """Whether the instance has a transparency log. GitHub's, for private repositories, has none."""
        return bool(self._logs)

    def verify_timestamp(self, timestamp: bytes, signature: bytes) -> datetime:
        """Return the time at which a trusted authority saw the signature.

        Raises:
            RefusalError: None did.
        """
        why = "its timestamp is invalid, for another signature, or by an authority that the trusted root lacks"
        with refusing(codes.NO_TIME, "has no verified time", why):
            result = _Steps(self._root)._verify_signed_timestamp(decode_timestamp_response(timestamp), signature)
            if result is None:
                raise ValueError("not verified")
            return result.time

    def verify_entry(self, entry: LogEntry, times: Sequence[datetime]) -> datetime | None:
        """Verify that a trusted log has the entry, and return the time that the log signed, as Rekor v1 does.

        `times` are those of the signature's timestamps: one must be in the validity of the key of a log without times.

        Raises:
            RefusalError: The proof or the promise is invalid, or the log is not trusted.
        """
        why = "the proof is invalid, or the log's key is not in the trusted root for that time"
        with refusing(codes.NOT_LOGGED, "has a log entry that cannot be verified", why):
            time = datetime.fromtimestamp(entry.integrated_time, UTC) if entry.promise else None
            converted = _convert_entry(entry)
            for period, keyring in self._logs:
                known = [time] if time else times
                # Without any time, nothing shows that a retired key signed before it was retired.
                if any(_covers(period, at) for at in known) if known else not (period and period.end):
                    try:
                        if entry.proof:
                            converted._verify(RekorKeyring(keyring))
                        if entry.promise or not entry.proof:
                            converted._verify_set(RekorKeyring(keyring))
                    except VerificationError:
                        continue
                    return time
            raise ValueError("not verified")

    def verify_certificate(self, certificate: x509.Certificate, times: Sequence[datetime]) -> None:
        """Verify that a certificate was trusted for code signing at all the times, of which there is at least one.

        Raises:
            RefusalError: It was not.
        """
        with refusing(codes.CERTIFICATE, _UNTRUSTED, "no authority of the trusted root issued it"):
            chains = [self._verify_chain(certificate, time) for time in times]
        with refusing(codes.CERTIFICATE, _UNTRUSTED, "it is not for code signing"):
            usage = certificate.extensions.get_extension_for_class(x509.KeyUsage).value
            purposes = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
            if not usage.digital_signature or ExtendedKeyUsageOID.CODE_SIGNING not in purposes:
                raise ValueError("another purpose")
        if logs := [ctlog.public_key for ctlog in self._model.ctlogs]:
            with refusing(codes.CERTIFICATE, _UNTRUSTED, "no certificate log of the trusted root has it"):
                keys = [key for key in logs if _covers(key.valid_for, min(times))]
                verify_sct(certificate, chains[0], CTKeyring(Keyring(keys)))

    def _verify_chain(self, certificate: x509.Certificate, time: datetime) -> list[x509.Certificate]:
        start, end = certificate.not_valid_before_utc, certificate.not_valid_after_utc
        if not start <= time <= end:
            why = (
                f"it was valid from {format_timestamp(start)} to {format_timestamp(end)}, "
                f"not at {format_timestamp(time)}"
            )
            raise RefusalError(codes.CERTIFICATE, "has a certificate that was expired or not yet valid", why)
        valid = [authority for authority in self._authorities if _covers(authority._inner.valid_for, time)]
        steps = _Steps(self._root, [one for ca in valid for one in ca.certificates(allow_expired=True)])
        at = TimestampVerificationResult(TimestampSource.TIMESTAMP_AUTHORITY, time)
        return steps._verify_chain_at_time(certificate, at)


def is_for_other_signature(timestamp: bytes, signature: bytes) -> bool:
    """Whether a readable timestamp has the digest of something else, whichever authority made it."""
    try:
        digest = decode_timestamp_response(timestamp).tst_info.message_imprint.message
    except ValueError:
        return False
    return all(hashlib.new(name, signature).digest() != digest for name in ("sha1", *HASHES.values()))


@cache
def load_public_root(*, offline: bool) -> Root:
    """Return the root of public Sigstore by TUF; if `offline`, from TUF's cache or else from sigstore-python.

    Raises:
        SightlineError: The TUF repository or its cache cannot be used.
    """
    try:
        content = json.loads(Path(TrustUpdater(DEFAULT_TUF_URL, offline).get_trusted_root_path()).read_bytes())
    except (Error, OSError, ValueError) as error:
        if not offline:
            why = "its cache cannot be used" if isinstance(error, OSError) else "no valid answer of the TUF repository"
            fix = "check the network, pass --offline to use the cached root, or pin one with `sigstore:` in the policy"
            raise SightlineError(
                "cannot update the trusted root of public Sigstore", where=DEFAULT_TUF_URL, why=why, help=fix
            ) from error
        content = json.loads(read_embedded("trusted_root.json", DEFAULT_TUF_URL))
    return Root(content, DEFAULT_TUF_URL)


def _fill_defaults(content: Mapping[str, Any]) -> dict[str, Any]:
    """Add what the JSON of protobuf leaves out when it is empty, and sigstore-python demands."""
    filled = dict(content)
    for name in ("tlogs", "ctlogs"):
        filled[name] = [{"baseUrl": "", **entry} for entry in content.get(name, ())]
    for name in ("certificateAuthorities", "timestampAuthorities"):
        unnamed = {"subject": {"organization": "", "commonName": ""}}
        filled[name] = [{"uri": "", **entry, **unnamed} for entry in content.get(name, ())]
    return filled


def _covers(period: TimeRange | None, time: datetime) -> bool:
    return period is None or (period.start <= time and (period.end is None or time <= period.end))


def _convert_entry(entry: LogEntry) -> TransparencyLogEntry:
    proof = entry.proof and rekor.InclusionProof.from_json(json.dumps({"logIndex": "0", "hashes": [], **entry.proof}))
    promise = rekor.InclusionPromise(signed_entry_timestamp=base64.b64encode(entry.promise)) if entry.promise else None
    # Both constructors demand a proof, which legacy signatures and bundles of version 0.1 do not have.
    converted = TransparencyLogEntry.__new__(TransparencyLogEntry)
    converted._inner = rekor.TransparencyLogEntry.model_construct(
        log_index=entry.index,
        log_id=LogId(key_id=base64.b64encode(entry.log_id)),
        integrated_time=entry.integrated_time,
        inclusion_promise=promise,
        inclusion_proof=proof,
        canonicalized_body=entry.body,
    )
    return converted
