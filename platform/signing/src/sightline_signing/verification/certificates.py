"""Reads what a certificate of Fulcio says, and compares it with the signers of a policy.

https://github.com/sigstore/fulcio/blob/main/docs/oid-info.md
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from cryptography import x509
from cryptography.hazmat import asn1

from sightline_signing.policy.model import IdentitySigner, TrustedSigner, describe_extensions
from sightline_signing.policy.patterns import matches
from sightline_signing.verification import codes
from sightline_signing.verification.keys import fingerprint_key
from sightline_signing.verification.refusals import quote, refusing

_FULCIO = "1.3.6.1.4.1.57264.1."
_RAW = {1: "issuer", 5: "github_workflow_repository", 6: "source_repository_ref"}
"""Deprecated extensions, which old certificates have instead of the others."""
_OTHER_NAME = 7
_ENCODED = {
    8: "issuer",
    9: "build_signer_uri",
    10: "build_signer_digest",
    11: "runner_environment",
    12: "source_repository_uri",
    13: "source_repository_digest",
    14: "source_repository_ref",
    15: "source_repository_identifier",
    16: "source_repository_owner_uri",
    17: "source_repository_owner_identifier",
    18: "build_config_uri",
    19: "build_config_digest",
    20: "build_trigger",
    21: "run_invocation_uri",
    22: "source_repository_visibility_at_signing",
    23: "deployment_environment",
}
_GITHUB = "https://github.com/"
_MAX_FIELD_LENGTH = 1024


@dataclass(frozen=True, slots=True)
class Certificate:
    """What a certificate says, which is not verified."""

    parsed: x509.Certificate = field(repr=False)
    identity: str
    key: str
    """The fingerprint of its key."""
    fields: Mapping[str, str]

    def is_of(self, signer: IdentitySigner) -> bool:
        """Whether it names this signer."""
        if self.fields.get("issuer") != signer.issuer or not matches(signer.identity, self.identity):
            return False
        source = self.fields.get("source_repository_uri", "")
        return signer.accepts(self.fields) and (not signer.repository or matches(_GITHUB + signer.repository, source))

    def describe(self, signers: Iterable[TrustedSigner] = ()) -> str:
        """Return the identity, its issuer, the repository if it is another, and what signers restrict."""
        names = {name for signer in signers if isinstance(signer, IdentitySigner) for name, _ in signer.extensions}
        extensions = describe_extensions(
            (name, quote(self.fields[name]) if name in self.fields else "unknown") for name in sorted(names)
        )
        source = self.fields.get("source_repository_uri", "")
        ran = f" running in {quote(source)}" if source and not self.identity.startswith(f"{source}/") else ""
        return f"{quote(self.identity)}{ran} of the issuer {quote(self.fields.get('issuer', ''))}{extensions}"


def read_certificate(der: bytes) -> Certificate:
    """Read a certificate.

    Raises:
        RefusalError: It is malformed, or does not have exactly one name.
    """
    with refusing(codes.CERTIFICATE, "has an invalid certificate", "it is malformed, or does not name one identity"):
        parsed = x509.load_der_x509_certificate(der)
        (name,) = parsed.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
        identity, fields = _read_name(name), _read_fields(parsed)
        if any(len(text) > _MAX_FIELD_LENGTH for text in (identity, *fields.values())):
            raise ValueError("too long")
        return Certificate(parsed, identity, fingerprint_key(parsed.public_key()), fields)


def _read_name(name: x509.GeneralName) -> str:
    if isinstance(name, x509.RFC822Name | x509.UniformResourceIdentifier):
        return name.value
    if isinstance(name, x509.OtherName) and name.type_id.dotted_string == f"{_FULCIO}{_OTHER_NAME}":
        return asn1.decode_der(str, name.value)
    raise ValueError("not a name of Fulcio")


def _read_fields(parsed: x509.Certificate) -> dict[str, str]:
    values = {
        extension.oid.dotted_string: extension.value.value
        for extension in parsed.extensions
        if isinstance(extension.value, x509.UnrecognizedExtension)
    }
    fields = {name: values[oid].decode() for number, name in _RAW.items() if (oid := f"{_FULCIO}{number}") in values}
    if repository := fields.pop("github_workflow_repository", ""):
        fields["source_repository_uri"] = _GITHUB + repository
    for number, name in _ENCODED.items():
        if (oid := f"{_FULCIO}{number}") in values:
            fields[name] = asn1.decode_der(str, values[oid])
    return fields
