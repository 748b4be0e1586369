"""A key of AWS KMS signs evidence."""

import base64

import pytest
from cryptography.hazmat.primitives import serialization

from tests.compliance.assessment.small import REVIEW
from tests.support.servers.moto import CREDENTIALS, REGION


@pytest.mark.real_servers
def test_kms_signs_and_its_public_key_verifies(small, moto, monkeypatch):
    """A key that does not exist gives an error and no run."""
    for name, value in {**CREDENTIALS, "AWS_ENDPOINT_URL": moto.url, "AWS_DEFAULT_REGION": REGION}.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    arn = moto.kms("CreateKey", KeyUsage="SIGN_VERIFY", KeySpec="ECC_NIST_P256")["KeyMetadata"]["Arn"]
    public = serialization.load_der_public_key(base64.b64decode(moto.kms("GetPublicKey", KeyId=arn)["PublicKey"]))
    pem = public.public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
    (small.root / "kms.pub").write_bytes(pem)
    small.configure(keys=[{"public": "kms.pub", "private": "awskms:///alias/absent"}])
    assert (small.call("run"), "cannot sign with KMS" in small.err, small.evidence.exists()) == (2, True, False)
    small.configure(keys=[{"public": "kms.pub", "private": f"awskms:///{arn}"}])
    assert small.run()["controls"][REVIEW]["status"] == "proven"
