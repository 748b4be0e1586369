"""Fulcio's issuers."""

import pytest

from sightline_signing.instance.issuers import derive_issuers
from tests.signing.instance.examples import INSTANCE, POLICY, RELEASE
from tests.signing.policies import make_policy

URL = "https://id.acme.test"


def keyless(identity, issuer=URL):
    return {"keyless": {"issuer": issuer, "identity": identity}}


def derive(folder, signer, **more):
    return derive_issuers(
        make_policy(folder, signers={"release": signer, **more}, rules=POLICY["rules"], instance=INSTANCE)
    )


@pytest.mark.parametrize(
    ("signer", "expected"),
    [
        (RELEASE, {"type": "github-workflow"}),
        ({"kubernetes": {"issuer": URL, "namespace": "ci", "service_account": "*"}}, {"type": "kubernetes"}),
        (keyless("*@acme.test"), {"type": "email"}),
        (keyless("spiffe://acme.test/ci/*"), {"type": "spiffe", "spiffe-trust-domain": "acme.test"}),
        (keyless("https://gitlab.com/acme/**", "https://gitlab.com"), {"type": "gitlab-pipeline"}),
    ],
)
def test_the_type_of_an_issuer_follows_from_the_identity(tmp_path, signer, expected):
    """Two signers of one issuer share its entry."""
    issuers, findings = derive(tmp_path, signer, other=signer)
    ((url, entry),) = issuers.items()
    assert (entry, findings) == ({"issuer-url": url, "client-id": "sigstore"} | expected, [])


@pytest.mark.parametrize(
    "signer",
    [
        keyless("spiffe://acme.test/ci"),
        keyless("b@acme.test", "http://id.acme.test"),
        keyless("b@acme.test", f"{URL}:8443"),
    ],
)
def test_a_signer_that_would_get_no_certificate_is_an_error(tmp_path, signer):
    """Its issuer has another type already, or the network policies do not allow it."""
    _, findings = derive(tmp_path, keyless("a@acme.test"), other=signer)
    assert [(finding.code, finding.message) for finding in findings] == [("SIG041", "Fulcio cannot certify `other`")]
