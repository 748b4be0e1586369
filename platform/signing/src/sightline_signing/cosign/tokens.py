"""Gets the OpenID Connect token of a job, and reads whom Fulcio will certify for it.

Tokens are only decoded, to refuse early what could not verify. It is Fulcio that checks their signatures.
"""

import base64
import json
from collections.abc import Mapping
from contextlib import closing, suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.http_client import HttpClient, RetryPolicy, require_encryption, secret_text, secret_variable
from sightline_core.outputs.times import format_timestamp
from sightline_core.typed_values import pick_text
from sightline_signing.policy.model import GITHUB_ISSUER, IdentitySigner
from sightline_signing.policy.patterns import matches

AUDIENCE = "sigstore"
_VARIABLE = "SIGSTORE_ID_TOKEN"
_GITHUB_URL, _GITHUB_BEARER = "ACTIONS_ID_TOKEN_REQUEST_URL", "ACTIONS_ID_TOKEN_REQUEST_TOKEN"
_RENEWAL_MARGIN = timedelta(minutes=1)
_GITHUB_CLAIMS = {
    "source_repository_ref": "ref",
    "source_repository_identifier": "repository_id",
    "source_repository_owner_identifier": "repository_owner_id",
    "runner_environment": "runner_environment",
}
"""Extensions of a certificate, each with the claim that Fulcio copies into it."""


@dataclass(frozen=True, slots=True)
class Token:
    """A token, and what a certificate for it will say."""

    text: str = field(repr=False)
    issuer: str
    identity: str
    """Empty for an unknown kind of token: then only the certificate tells."""
    repository: str
    expires: datetime | None
    extensions: Mapping[str, str] = field(default_factory=dict)

    def fits(self, signer: IdentitySigner) -> bool:
        """Whether a certificate for it can be the signer's."""
        return (
            self.issuer == signer.issuer
            and (not self.identity or matches(signer.identity, self.identity))
            and (not signer.repository or matches(signer.repository, self.repository))
            and signer.accepts(self.extensions)
        )


class TokenSource:
    """The token in a file, or else in `SIGSTORE_ID_TOKEN`, or else from GitHub Actions."""

    def __init__(self, file: Path | None, environ: Mapping[str, str]) -> None:
        self.file = file
        self._environ = environ
        self._token: Token | None = None

    def get(self, now: datetime) -> Token | None:
        """Return the token, or None if there is no source. One that is about to expire is read again.

        Raises:
            SightlineError: It cannot be read, has expired, or is not meant for Sigstore.
        """
        if self._token is None or (self._token.expires and self._token.expires - now < _RENEWAL_MARGIN):
            source = self._read()
            self._token = decode_token(*source, now=now) if source else None
        return self._token

    def advise(self) -> str:
        """Say how to get a token here."""
        if self._environ.get("GITHUB_ACTIONS"):
            return "add `permissions: {id-token: write}` to the job; pull requests from forks get no token"
        if self._environ.get("GITLAB_CI"):
            return f"add `id_tokens: {{{_VARIABLE}: {{aud: {AUDIENCE}}}}}` to the job"
        return f"sign in CI, or give a token with the audience `{AUDIENCE}` by --token-file or {_VARIABLE}"

    def _read(self) -> tuple[str, str] | None:
        if self.file:
            # Errors name the file, so a token in its place must not get that far.
            if str(self.file).startswith("eyJ"):
                raise SightlineError("--token-file takes a file, not the token", help=f"put it in {_VARIABLE}")
            return read_text(self.file, help="correct --token-file").strip(), str(self.file)
        if text := secret_variable(self._environ, _VARIABLE):
            return text, _VARIABLE
        if (url := self._environ.get(_GITHUB_URL)) and (bearer := secret_variable(self._environ, _GITHUB_BEARER)):
            return _ask_github(url, bearer), "GitHub Actions"
        return None


def decode_token(text: str, where: str, *, now: datetime) -> Token:
    """Read a token without checking its signature.

    Raises:
        SightlineError: It is not a token, has expired, or is not meant for Sigstore. The error has nothing of its text.
    """
    claims = _read_claims(secret_text(text, "invalid token", where))
    if not isinstance(claims, dict) or not isinstance(claims.get("iss"), str):
        raise SightlineError("invalid token", where=where, why="it is not a JSON Web Token with an issuer")
    audiences = claims["aud"] if isinstance(claims.get("aud"), list) else [claims.get("aud")]
    # A token for another audience is a credential of that service, and must not be sent to Fulcio.
    if AUDIENCE not in audiences:
        fix = f"ask for the audience `{AUDIENCE}`: `audience` in a projected volume, `aud` in GitLab's id_tokens"
        why = f"its audience is {', '.join(map(str, audiences))}"
        raise SightlineError("the token is not meant for Sigstore", where=where, why=why, help=fix)
    expires = None
    with suppress(KeyError, TypeError, ValueError, OverflowError, OSError):
        expires = datetime.fromtimestamp(claims["exp"], UTC)
    if expires and expires <= now:
        why = f"it was valid until {format_timestamp(expires)}"
        raise SightlineError("the token has expired", where=where, why=why, help="get a new one right before signing")
    # Sigstore's own login passes on the provider that the person chose, and Fulcio certifies that one.
    issuer = pick_text(claims, "federated_claims", "connector_id") or claims["iss"]
    extensions = {name: str(claims[claim]) for name, claim in _GITHUB_CLAIMS.items() if claim in claims}
    return Token(text, issuer, _predict_identity(claims), pick_text(claims, "repository"), expires, extensions)


def _read_claims(text: str) -> Any:
    try:
        _, payload, _ = text.split(".")
        return json.loads(base64.urlsafe_b64decode(payload + "=="))
    except ValueError, RecursionError:
        return None


def _predict_identity(claims: Mapping[str, Any]) -> str:
    """Follow Fulcio: https://github.com/sigstore/fulcio/blob/main/docs/oidc.md."""
    if claims["iss"] == GITHUB_ISSUER:
        return f"https://github.com/{pick_text(claims, 'job_workflow_ref')}"
    if pipeline := pick_text(claims, "ci_config_ref_uri"):
        return f"https://{pipeline}"
    if account := pick_text(claims, "kubernetes.io", "serviceaccount", "name"):
        namespace = pick_text(claims, "kubernetes.io", "namespace")
        return f"https://kubernetes.io/namespaces/{namespace}/serviceaccounts/{account}"
    subject = pick_text(claims, "sub")
    return subject if subject.startswith("spiffe://") else pick_text(claims, "email")


def _ask_github(url: str, bearer: str) -> str:
    require_encryption(url, where=_GITHUB_URL)
    fix = "run the job again; it needs `permissions: {id-token: write}`"
    with closing(HttpClient("GitHub", help=fix, retry=RetryPolicy(), environment_proxy=True)) as client:
        address = f"{url}{'&' if '?' in url else '?'}audience={AUDIENCE}"
        response = client.request("GET", address, headers={"Authorization": f"Bearer {bearer}"})
    with suppress(ValueError):
        if response.ok and (text := pick_text(response.json(), "value")):
            return text
    raise SightlineError("GitHub gave no token", where=_GITHUB_URL, why=f"status {response.status}", help=fix)
