"""An OpenID Connect issuer, which also stands in for that of GitHub Actions.

Fulcio asks GitHub's issuer through its proxy, and this server is that proxy: it answers itself, and forwards nothing.
"""

import json
import ssl
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import jwt
from cryptography.hazmat.primitives.asymmetric import rsa

from tests.support.servers.tls import Authority
from tests.support.socket_server import RawHandler, create_tls, serve_handler

GITHUB_HOST = "token.actions.githubusercontent.com"
GITHUB = f"https://{GITHUB_HOST}"
COMMIT = "c0ffee00" * 5
"""The commit of a GitHub token, unless `sha` is given."""


@dataclass(frozen=True)
class Issuer:
    """A running issuer. Fulcio trusts `ca` for GitHub's host."""

    url: str
    ca: Path
    key: rsa.RSAPrivateKey = field(repr=False)

    def token(self, email: str = "ci@example.test", **claims: Any) -> str:
        """Return a token for an e-mail address, valid for an hour."""
        return self._sign({"iss": self.url, "sub": email, "email": email, "email_verified": True} | claims)

    def github_token(
        self, repository: str = "acme/shop", workflow: str = "release.yml", ref: str = "refs/heads/main", **claims: Any
    ) -> str:
        """Return a token as GitHub gives it to a job. For a reusable workflow, add `job_workflow_ref`."""
        path, commit = f"{repository}/.github/workflows/{workflow}@{ref}", claims.get("sha", COMMIT)
        job = {"iss": GITHUB, "sub": f"repo:{repository}:ref:{ref}", "ref": ref, "sha": commit, "event_name": "push"}
        job |= {"repository": repository, "repository_id": "1", "repository_visibility": "public"}
        job |= {"repository_owner": repository.partition("/")[0], "repository_owner_id": "2"}
        job |= {"workflow": workflow, "workflow_ref": path, "workflow_sha": commit}
        job |= {"job_workflow_ref": path, "job_workflow_sha": commit, "runner_environment": "github-hosted"}
        return self._sign(job | {"run_id": "3", "run_attempt": "1"} | claims)

    def _sign(self, claims: dict[str, Any]) -> str:
        now = int(time.time())
        valid = {"aud": "sigstore", "iat": now - 5, "nbf": now - 5, "exp": now + 3600}
        return jwt.encode(valid | claims, self.key, "RS256", {"kid": "one"})


@contextmanager
def issuer(folder: Path) -> Iterator[Issuer]:
    """Serve the discovery document and the keys of a new issuer."""
    key = rsa.generate_private_key(65537, 2048)
    keys = {
        "keys": [jwt.algorithms.RSAAlgorithm.to_jwk(key.public_key(), as_dict=True) | {"kid": "one", "alg": "RS256"}]
    }
    authority = Authority(folder)
    context = create_tls(authority.issue("github", [GITHUB_HOST]))

    class Handler(RawHandler):
        """Not a `MockServer`: it is also a proxy, which answers within the tunnel of a CONNECT."""

        def do_GET(self) -> None:
            url = GITHUB if isinstance(self.connection, ssl.SSLSocket) else address
            found = {"issuer": url, "jwks_uri": f"{url}/keys", "id_token_signing_alg_values_supported": ["RS256"]}
            body = json.dumps(keys if self.path == "/keys" else found).encode()
            self.respond(200, body, {"Content-Type": "application/json"})

        def do_CONNECT(self) -> None:
            if self.path != f"{GITHUB_HOST}:443":
                self.send_error(403)
                return
            self.send_response(200)
            self.end_headers()
            with context.wrap_socket(self.connection, server_side=True) as tunnel:
                Handler(tunnel, self.client_address, self.server)

    with serve_handler(Handler) as address:
        yield Issuer(address, authority.ca, key)
