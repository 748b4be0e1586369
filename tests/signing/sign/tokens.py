"""Tokens without a valid signature, and a stand-in for the endpoint that gives a GitHub job its token."""

import base64
import json
from contextlib import contextmanager

from sightline_signing.policy.model import GITHUB_ISSUER
from tests.support.mock_server import MockServer, json_response, raw_path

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

    def respond(request):
        asked = (raw_path(request), request.headers.get("Authorization"))
        if asked != ("/token?api-version=2.0&audience=sigstore", f"Bearer {BEARER}"):
            return json_response({"refused": asked}, 403)
        return json_response({"value": issue()})

    with MockServer(respond, method="GET") as server:
        url = server.url_for("/token?api-version=2.0")
        yield {"ACTIONS_ID_TOKEN_REQUEST_URL": url, "ACTIONS_ID_TOKEN_REQUEST_TOKEN": BEARER}
