"""Finds and runs cosign. A failure becomes an error with a next step, and without secrets."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from sightline_core.errors import SightlineError
from sightline_core.outputs.urls import mask_logins
from sightline_core.programs import require_program, run_program

TESTED_VERSION = "v3.1.1"
_INSTALL = (
    f"install it: `brew install cosign`, or `go install github.com/sigstore/cosign/v3/cmd/cosign@{TESTED_VERSION}`"
)
_OVERRIDING = re.compile(r"COSIGN_(?!PKCS11_|DOCKER_MEDIA_TYPES$).*")
"""cosign reads each of its options from a variable too, which would sign otherwise than the policy says."""

_HIDDEN = "***"
_MAX_REASON_LENGTH = 1200
_MIN_SECRET_LENGTH = 4
"""Hiding a shorter one would garble the text, and the gaps would give it away."""
_SECRET_NAME = re.compile(r"TOKEN|SECRET|PASSWORD|PRIVATE_KEY|_PIN$", re.IGNORECASE)
_SECRET_FORMS = re.compile(
    r"-----BEGIN [^-]*-----.*?(?:-----END [^-]*-----|\Z)"  # keys and certificates
    r"|eyJ[\w-]{8,}(?:\.[\w-]*){0,2}"  # JSON Web Tokens
    r"|\bhv[sbr]\.[\w-]+"  # tokens of Vault
    r"|(?<=[Bb]earer )[\w.~+/=-]{12,}|(?<=Basic )[\w+/=]{12,}"
    r"|\bMI[A-Za-z0-9+/]{60,}={0,2}",  # DER in base64
    re.DOTALL,
)
_REGISTRY = r"/v2/|/token\?"
_NEXT_STEPS = (
    ("decrypt: encrypted: decryption failed", "the password is wrong: correct COSIGN_PASSWORD"),
    (
        "unsupported pem type|invalid pem block",
        "use a key from `sightline signing key --create`, or convert this one with `cosign import-key-pair`",
    ),
    ("VAULT_ADDR or BAO_ADDR is not set", "set VAULT_ADDR, and VAULT_CACERT if Vault has a private CA"),
    (r"\.vault-token file|no Vault token found", "log in to Vault, or set VAULT_TOKEN"),
    ("invalid token", "the Vault token has expired or was revoked: log in again"),
    (
        r"/v1/.*Code: 403",
        'the Vault token needs "read" on transit/keys/NAME and "update" on transit/sign/NAME/sha2-256',
    ),
    ("Vault is sealed", "unseal Vault"),
    (
        "could not read data from transit key path|no handler for route",
        "run `vault write transit/keys/NAME type=ecdsa-p256`; for another mount, set TRANSIT_SECRET_ENGINE_PATH",
    ),
    ("could not parse transit key", "this transit key cannot sign: create one with type=ecdsa-p256"),
    ("kms specification should be", "write awskms:///alias/NAME, awskms:///ARN (three slashes) or hashivault://NAME"),
    (
        "KMS.*AccessDenied",
        "allow kms:DescribeKey, kms:GetPublicKey and kms:Sign on the key, in IAM and in the key's policy",
    ),
    ("DisabledException|KMSInvalidStateException", "the KMS key is disabled or pending deletion: enable it again"),
    ("KMS.*NotFoundException", "check the key's name, the account and AWS_REGION"),
    ("InvalidKeyUsageException|UnsupportedOperationException", "use a KMS key with ECC_NIST_P256 and SIGN_VERIFY"),
    ("Missing Region", "set AWS_REGION to the region of the key"),
    (
        "KMS.*(get credentials|ExpiredToken|UnrecognizedClient|InvalidSignatureException)",
        "log in to AWS: the credentials are missing, wrong or have expired",
    ),
    (
        "Fulcio returned 40[013]",
        "Fulcio must know the token's issuer and reach its keys, and the token must not have expired",
    ),
    (
        f"({_REGISTRY}).*(TAG_INVALID|immutable)",
        "the registry's tags are immutable: exempt `sha256-*`, the tags that cosign updates",
    ),
    (
        f"({_REGISTRY}).*(UNAUTHORIZED|DENIED|401 Unauthorized|403 Forbidden)",
        "log in with the right to push (`docker login`); a GitHub job needs `packages: write` for ghcr.io",
    ),
    ("x509: certificate signed by unknown authority", "name the server's CA in SSL_CERT_FILE, or VAULT_CACERT"),
    ("unexpected length of digest", "cosign cannot use this kind of key there: use ECDSA P-256"),
    ("must be hashedrekord", "this Rekor needs cosign 3.1 or newer"),
    ("from TUF", "allow tuf-repo-cdn.sigstore.dev, or pin the instance with `sightline signing trust`"),
    (
        "failed to verify|not enough verified|threshold not met",
        "the trust file is not that of the servers: renew it with `sightline signing trust`",
    ),
    (
        "connection refused|connection reset|no such host|unreachable|timeout|deadline exceeded",
        "check that this server is running and can be reached, then sign again",
    ),
)


@dataclass(frozen=True, slots=True)
class Credentials:
    """The secrets of one run of cosign. None of them becomes an argument or a file."""

    token: str = field(default="", repr=False)
    """It is cosign's standard input."""
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)


@dataclass(frozen=True, slots=True)
class Cosign:
    """The program, and the environment that it runs in."""

    path: str
    environ: Mapping[str, str] = field(repr=False)

    def run(self, arguments: Sequence[str], credentials: Credentials | None = None, *, where: str = "") -> str:
        """Run it without a terminal, and return its standard output.

        Raises:
            SightlineError: It failed; `where` is the artifact or key. The error has no secrets.
        """
        given = credentials or Credentials()
        kept = {name: value for name, value in self.environ.items() if not _OVERRIDING.fullmatch(name)}
        fix = "check that cosign runs, and that the registry and the servers of the signer can be reached"
        result = run_program([self.path, *arguments], {**kept, **given.variables}, stdin=given.token, fix=fix)
        if result.returncode:
            secrets = [given.token, *given.variables.values(), *_find_secrets(self.environ)]
            raise explain_failure(arguments[0], result.stderr, secrets, where=where)
        return result.text


def find_cosign(environ: Mapping[str, str]) -> Cosign:
    """Return the cosign that `SIGHTLINE_COSIGN` names, or that of the PATH.

    Raises:
        SightlineError: There is none, or it is older than version 3.
    """
    path = require_program("cosign", environ, fix=_INSTALL)
    cosign = Cosign(path, environ)
    # A build from source may call itself `devel`, and is given the benefit of the doubt.
    version = re.search(r"GitVersion:\s*(v?(\d+)\.\S*|\S+)", cosign.run(["version"], where=path))
    if version is None or (version[2] and int(version[2]) < 3):
        why = f"this is cosign {version[1]}" if version else "this program is not cosign"
        raise SightlineError("signing needs cosign 3", where=path, why=why, help=f"{_INSTALL}, or set SIGHTLINE_COSIGN")
    return cosign


def _find_secrets(environ: Mapping[str, str]) -> list[str]:
    """Return the values of the variables whose names say that they are secret."""
    return [value for name, value in environ.items() if _SECRET_NAME.search(name) and not name.endswith("_FILE")]


def scrub(text: str, secrets: Iterable[str] = ()) -> str:
    """Return the text without these secrets, and without whatever looks like a token, a key or a certificate."""
    for secret in sorted((value.strip() for value in secrets), key=len, reverse=True):
        if len(secret) >= _MIN_SECRET_LENGTH:
            text = text.replace(secret, _HIDDEN)
    return _SECRET_FORMS.sub(_HIDDEN, mask_logins(text, _HIDDEN))


def explain_failure(subcommand: str, output: str, secrets: Iterable[str], *, where: str) -> SightlineError:
    """Return the error for what cosign wrote to its standard error."""
    # cosign reports its progress first, and then its error twice.
    reason = output.rpartition("error during command execution: ")[2]
    step = next((step for pattern, step in _NEXT_STEPS if re.search(pattern, reason[:10_000], re.DOTALL)), "")
    why = " ".join(scrub(reason, secrets).split())
    why = why if len(why) <= _MAX_REASON_LENGTH else f"{why[:_MAX_REASON_LENGTH]}…"
    return SightlineError(f"`cosign {subcommand}` failed", where=where, why=why or "it gave no reason", help=step)
