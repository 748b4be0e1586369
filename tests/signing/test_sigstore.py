"""The private Sigstore of the tests."""

import pytest

from tests.support.servers.issuer import GITHUB

pytestmark = pytest.mark.real_servers


def test_certifies_github_jobs_and_service_accounts(sigstore, issuing_cluster, registry):
    """Cosign signs by either token, and finds that identity in the certificate."""
    issuing_cluster.service_account("default", "prover")
    workflow = "https://github.com/acme/shop/.github/workflows/release.yml@refs/heads/main"
    account = "https://kubernetes.io/namespaces/default/serviceaccounts/prover"
    for token, issuer, identity in (
        (sigstore.issuer.github_token(), GITHUB, workflow),
        (issuing_cluster.token_of("default", "prover", ["sigstore"]), issuing_cluster.url, account),
    ):
        image = registry.push("servers/app")
        sigstore.cosign("sign", *sigstore.keyless(token), image)
        expected = [f"--certificate-identity={identity}", f"--certificate-oidc-issuer={issuer}"]
        assert image.partition("@")[2] in sigstore.cosign(
            "verify", "--trusted-root", sigstore.trusted_root, *expected, image
        )
