"""Real servers for each measured version of Kyverno, and the files that policies name."""

import pytest

from tests.signing.admission.stage import SETUPS, serve
from tests.signing.policies import write_public_key


@pytest.fixture(scope="module", params=SETUPS)
def stage(request, tmp_path_factory, sigstore):
    """A cluster of the module's own."""
    program, kind = request.param
    with serve(tmp_path_factory.mktemp("admission"), program, sigstore, kind) as made:
        yield made


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """The current folder, with the public key `ci.pub` and the trusted root `trust.json`."""
    write_public_key(tmp_path / "ci.pub")
    (tmp_path / "trust.json").write_text('{"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}')
    monkeypatch.chdir(tmp_path)
    return tmp_path
