"""Tokens without a valid signature, and a stand-in for the endpoint that gives a GitHub job its token."""

from __future__ import annotations

import base64
import json
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from sightline_signing.policy.model import GITHUB_ISSUER

BEARER = "planted-request-token-1234"
GITHUB = {"github": {"repository": "acme/shop", "workflow": "release.yml", "ref": "refs/heads/main"}}


def make_token(**claims):
    """Return a token for Sigstore with these claims."""
    parts = (json.dumps(each).encode() for each in ({"alg": "RS256"}, {"aud": "sigstore"} | claims, "signature"))
    return ".".join(base64.urlsafe_b64encode(part).decode().rstrip("=") for part in parts)


def make_github_token(ref="refs/heads/main", repository="acme/shop", **claims):
    """Return a token of the workflow of `GITHUB`."""
    workflow = f"acme/shop/.github/workflows/release.yml@{ref}"
    return make_token(iss=GITHUB_ISSUER, job_workflow_ref=workflow, repository=repository, **claims)


@contextmanager
def github_endpoint(issue):
    """Serve the tokens that `issue` returns, to the job's bearer and for Sigstore only; give the job's variables."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            asked = (self.path, self.headers["Authorization"])
            allowed = asked == ("/token?api-version=2.0&audience=sigstore", f"Bearer {BEARER}")
            self.send_response(200 if allowed else 403)
            self.end_headers()
            self.wfile.write(json.dumps({"value": issue()} if allowed else {"refused": asked}).encode())

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            url = f"http://127.0.0.1:{server.server_port}/token?api-version=2.0"
            yield {"ACTIONS_ID_TOKEN_REQUEST_URL": url, "ACTIONS_ID_TOKEN_REQUEST_TOKEN": BEARER}
        finally:
            server.shutdown()
