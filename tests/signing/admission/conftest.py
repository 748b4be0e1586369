"""Real servers for each measured version of Kyverno, and the files that policies name."""

import pytest
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from tests.signing.admission.stage import PROGRAMS, serve


@pytest.fixture(scope="module", params=PROGRAMS)
def stage(request, tmp_path_factory, sigstore):
    """A cluster of the module's own."""
    with serve(tmp_path_factory.mktemp("admission"), request.param, sigstore) as made:
        yield made


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """The current folder, with the public key `ci.pub` and the trusted root `trust.json`."""
    key = ec.generate_private_key(ec.SECP256R1()).public_key()
    (tmp_path / "ci.pub").write_bytes(key.public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo))
    (tmp_path / "trust.json").write_text('{"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}')
    monkeypatch.chdir(tmp_path)
    return tmp_path
