"""Checks the operators' OpenPGP keys. A recovery key that Vault encrypts for an unusable key is lost.

Vault takes the binary form in base64 (<https://developer.hashicorp.com/vault/docs/concepts/pgp-gpg-keybase>), and does
not check whether a key is expired or revoked.
"""

import base64
import datetime as dt
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

import pysequoia
from pysequoia.packet import Packet, PacketPile, Tag

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, page

if TYPE_CHECKING:
    from sightline_core.yaml_document import Located
    from sightline_vault.model.cluster import Operator

UNUSABLE = Code(
    "VLT350",
    "unusable operator key",
    "The public key is invalid, expired, revoked, not version 4, or cannot encrypt. Vault does not "
    "check this, and the recovery key would be lost. A key that expires within 30 days is a warning.",
    fix=(
        "Get the current key from the operator: `gpg --armor --export ADDRESS`. If the file has a secret "
        "key, it must be replaced."
    ),
)
SHARED = Code(
    "VLT351",
    "shared operator key",
    "Two operators have the same key, so one person would hold two recovery keys.",
    fix="Use the key of each operator.",
)
EXAMPLE = Code(
    "VLT352",
    "example key",
    "The key belongs to an example domain, and nobody has its secret part. The recovery keys would be lost.",
    fix=("Set the keys of your operators under `operators`. For a test cluster, use `sightline vault init --example`."),
)
NO_SPARE = Code(
    "VLT353",
    "no spare recovery key",
    "Recovery needs the key of every operator. If one is lost, nobody can generate a root token or new recovery keys.",
    fix="Add an operator, or lower `recovery_threshold`.",
)

_EXAMPLE_DOMAINS = ("example", "example.com", "example.net", "example.org", "test", "invalid", "localhost")
"""Reserved by RFC 2606 and RFC 6761."""
_MIN_KEY_LIFETIME = dt.timedelta(days=30)
_KEYS = (Tag.PublicKey, Tag.PublicSubkey)
_SECRETS = (Tag.SecretKey, Tag.SecretSubkey)


@dataclass(frozen=True, slots=True)
class Key:
    """An operator's public key; `parts` are the fingerprints of the key and its subkeys, `encoded` is sent to Vault."""

    operator: str
    fingerprint: str
    parts: frozenset[str]
    domains: frozenset[str]
    encoded: str


def read_key(operator: Operator, now: dt.datetime) -> Key | str:
    """Return the key, or the reason why it cannot be used."""
    try:
        packets = [*PacketPile.from_bytes(operator.pgp_key.encode())]
        certs = pysequoia.Cert.split_bytes(operator.pgp_key.encode())
    except Exception as error:  # noqa: BLE001 - pysequoia raises the bare class
        return f"not an OpenPGP key: {_first_line(error)}"
    if len(certs) != 1:
        return f"{len(certs)} keys in the file, expected one"
    (cert,) = certs
    if any(packet.tag in _SECRETS for packet in packets):
        return "the file has the secret key, which must be replaced"
    parts = [packet for packet in packets if packet.tag in _KEYS]
    return _find_problem(cert, parts, now) or Key(
        operator.name,
        cert.fingerprint,
        frozenset(filter(None, (part.fingerprint for part in parts))),
        frozenset(_domains(cert)),
        base64.b64encode(bytes(cert)).decode(),
    )


def _find_problem(cert: pysequoia.Cert, parts: Iterable[Packet], now: dt.datetime) -> str:
    if cert.is_revoked:
        return "it is revoked"
    if cert.expiration is not None and cert.expiration <= now:
        return f"it expired on {cert.expiration:%Y-%m-%d}"
    if any(part.body[0] != 4 for part in parts):
        return "Vault only supports OpenPGP version 4 keys"
    try:
        pysequoia.encrypt(b"x", recipients=[cert])
    except Exception as error:  # noqa: BLE001 - pysequoia raises the bare class
        return f"the key cannot encrypt: {_first_line(error)}"
    return ""


def check_threshold(threshold: int, operators: int, document: Located) -> Iterator[Diagnostic]:
    """Warn if recovery needs the keys of all operators."""
    if threshold == operators:
        yield Diagnostic.warning(
            NO_SPARE,
            f"all {operators} recovery keys are required, so one lost key ends recovery",
            document.key_span(("operators",)),
            "add an operator; once Vault is initialised, that takes `vault operator rekey -target=recovery`",
        )


def read_keys(
    operators: Iterable[Operator], document: Located, now: dt.datetime, *, example: bool = False
) -> tuple[list[Key], list[Diagnostic]]:
    """Return the valid keys of the operators, and findings. `example` allows keys of example domains.

    A key that expires soon is only a warning: its owner can still decrypt the recovery key afterwards.
    """
    keys: list[Key] = []
    findings: list[Diagnostic] = []
    holders: dict[str, str] = {}
    for index, operator in enumerate(operators):
        span = document.span_of(("operators", index, "pgp_key"))

        def report(code: str, message: str, help_text: str, severity: Severity = Severity.ERROR) -> None:
            findings.append(Diagnostic(code, severity, message, span, help=help_text, url=page(code)))  # noqa: B023 - called in the same iteration

        key = read_key(operator, now)
        if isinstance(key, str):
            report(UNUSABLE, f"invalid key of {operator.name}: {key}", "get a current public key")
            continue
        keys.append(key)
        expiry = pysequoia.Cert.from_bytes(operator.pgp_key.encode()).expiration
        if expiry is not None and expiry <= now + _MIN_KEY_LIFETIME:
            text = f"the key of {operator.name} expires on {expiry:%Y-%m-%d}"
            report(UNUSABLE, text, "extend it, or keep the secret key after that day", Severity.WARNING)
        others = sorted({holders[part] for part in key.parts if part in holders})
        if others:
            report(SHARED, f"{operator.name} and {others[0]} have the same key", "use a separate key for each operator")
        holders |= dict.fromkeys(key.parts, operator.name)
        reserved = sorted(domain for domain in key.domains if _is_example(domain))
        if reserved and not example:
            report(
                EXAMPLE,
                f"the key of {operator.name} is an example key ({reserved[0]})",
                "use the key of a real operator",
            )
    return keys, findings


def _domains(cert: pysequoia.Cert) -> Iterator[str]:
    for user_id in cert.user_ids:
        _, at, domain = str(user_id).rstrip("> ").rpartition("@")
        if at:
            yield domain.lower().rstrip(".")


def _is_example(domain: str) -> bool:
    return any(domain == example or domain.endswith(f".{example}") for example in _EXAMPLE_DOMAINS)


def _first_line(error: Exception) -> str:
    return " ".join(str(error).split("\n")[0].split())
