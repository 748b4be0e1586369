"""Errors of KMS through the real boto3 get the right class of failure."""

import time

import pytest

from sightline_vault.seal.kms_errors import Failure
from sightline_vault.seal.probe import KmsClient, probe
from tests.support.servers.kms_faults import Fault, faulty_kms
from tests.support.servers.moto import CREDENTIALS

REGION = "eu-west-1"


@pytest.fixture(autouse=True)
def _no_account(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep away from any credentials of this machine."""
    for name in ("AWS_PROFILE", "AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_WEB_IDENTITY_TOKEN_FILE"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    monkeypatch.setenv("AWS_SHARED_CREDENTIALS_FILE", "/nowhere")
    monkeypatch.setenv("AWS_CONFIG_FILE", "/nowhere")


def test_each_kms_fault_is_classified_without_retries(monkeypatch: pytest.MonkeyPatch) -> None:
    """A retry of boto3 would hide a throttled key from the seal's point of view, and delay the page."""
    for name, value in CREDENTIALS.items():
        monkeypatch.setenv(name, value)
    drills = {each: Failure[each.name] for each in Fault if each is not Fault.NONE}
    with faulty_kms("http://127.0.0.1:9") as kms:
        monkeypatch.setenv("AWS_ENDPOINT_URL_KMS", kms.url)
        client = KmsClient(REGION)
        for number, (fault, failure) in enumerate(drills.items(), 1):
            kms.fault = fault
            assert (probe(client, "alias/seal", time.time).failure, len(kms.calls)) == (failure, number)
    assert len(drills) == 5


@pytest.mark.slow
def test_credentials_that_come_later_are_found(monkeypatch: pytest.MonkeyPatch) -> None:
    """Pod Identity may be late, so the check after a failure creates a new client."""
    for name in CREDENTIALS:
        monkeypatch.delenv(name, raising=False)
    made = KmsClient(REGION)
    assert probe(made, "alias/seal", time.time).failure is Failure.CREDENTIALS
    for name, value in CREDENTIALS.items():
        monkeypatch.setenv(name, value)
    made.reset()
    with faulty_kms("http://127.0.0.1:9") as kms:
        kms.fault = Fault.DENIED
        monkeypatch.setenv("AWS_ENDPOINT_URL_KMS", kms.url)
        assert probe(made, "alias/seal", time.time).failure is Failure.DENIED
