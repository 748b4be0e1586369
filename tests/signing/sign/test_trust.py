"""`signing trust`, against a TUF repository on loopback."""

import json
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from securesystemslib.signer import CryptoSigner
from tuf.api.metadata import Metadata, MetaFile, Root, Snapshot, TargetFile, Targets, Timestamp
from werkzeug import Response

from sightline_signing.cosign import trust_files
from sightline_signing.policy.loader import load_policy
from tests.signing.sign.tokens import GITHUB
from tests.support.mock_server import MockServer

ROOT = {"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}
SERVICES = {"mediaType": "application/vnd.dev.sigstore.signingconfig.v0.2+json"}
CA = {"url": "https://ca.test", "majorApiVersion": 1, "operator": "a", "validFor": {"start": "2020-01-01T00:00:00Z"}}


class Repository:
    """The files of a TUF repository whose roles have one key."""

    def __init__(self):
        self.files, self.url, self._version, self._key = {}, "", 0, CryptoSigner.generate_ecdsa()
        root = Root(expires=datetime.now(UTC) + timedelta(days=1))
        for role in root.roles:
            root.add_key(self._key.public_key, role)
        self.root = self._sign(root).decode()

    def publish(self, targets, days=1):
        self._version = version = self._version + 1
        common = {"version": version, "expires": datetime.now(UTC) + timedelta(days=days)}
        listed = Targets(**common)
        for name, value in targets.items():
            content = json.dumps(value).encode()
            listed.targets[name] = TargetFile.from_data(name, content)
            self.files[f"/targets/{listed.targets[name].hashes['sha256']}.{name}"] = content
        self.files[f"/{version}.targets.json"] = self._sign(listed)
        self.files[f"/{version}.snapshot.json"] = self._sign(
            Snapshot(**common, meta={"targets.json": MetaFile(version)})
        )
        self.files["/timestamp.json"] = self._sign(Timestamp(**common, snapshot_meta=MetaFile(version)))

    def _sign(self, role):
        metadata = Metadata(role)
        metadata.sign(self._key)
        return metadata.to_bytes()


@pytest.fixture
def repository(user):
    """A repository with both targets, whose root is in root.json."""
    made = Repository()
    made.publish({"trusted_root.json": ROOT, "signing_config.v0.2.json": SERVICES})
    user.write("root.json", made.root)

    def respond(request):
        return Response(made.files[request.path]) if request.path in made.files else Response(status=404)

    with MockServer(respond, method="GET") as server:
        made.url = server.url
        yield made


def test_an_instance_is_pinned_and_its_drift_is_found(user, repository):
    """A policy reads the file; --check names what changed, and writes nothing."""
    command = ["signing", "trust", "--mirror", f"{repository.url}/", "--root", "root.json"]
    assert "is missing" in user.run(*command, "--check", code=1).err
    user.run(*command)
    user.run(*command, "--check")
    repository.publish({"trusted_root.json": ROOT, "signing_config.v0.2.json": SERVICES | {"caUrls": [CA]}})
    assert user.run(*command, "--check", "--json", code=1).data["changed"] == ["signingConfig.caUrls"]
    user.write_policy({"ci": GITHUB}, sigstore="sigstore.json")
    trust = load_policy(Path("signing.yaml")).policy.trust
    assert (trust.trusted_root, trust.signing_config) == (
        ROOT | {"tlogs": [], "certificateAuthorities": [], "ctlogs": []},
        SERVICES,
    )
    user.run(*command)
    user.run(*command, "--check")


@pytest.mark.parametrize(
    ("fault", "said"),
    [
        ("other root", "does not verify"),
        ("no root", "does not verify"),
        ("changed target", "does not verify"),
        ("expired", "has expired"),
        ("empty", "cannot read the TUF repository"),
        ("no target", "has no trusted_root.json"),
        ("other target", "not a trusted root"),
    ],
)
def test_a_bad_repository_changes_nothing(user, repository, fault, said):
    """Each has its reason."""
    files = repository.files
    {
        "other root": lambda: user.write("root.json", Repository().root),
        "no root": lambda: user.write("root.json", "[]"),
        "changed target": lambda: files.update({name: b"{}" for name in files if name.startswith("/targets/")}),
        "expired": lambda: repository.publish({"trusted_root.json": ROOT}, days=-1),
        "empty": files.clear,
        "no target": lambda: repository.publish({}),
        "other target": lambda: repository.publish({"trusted_root.json": SERVICES}),
    }[fault]()
    user.write("sigstore.json", "older")
    assert said in user.run("signing", "trust", "--mirror", repository.url, "--root", "root.json", code=2).err
    assert Path("sigstore.json").read_text() == "older"


def test_the_default_root_is_that_of_public_sigstore(repository):
    """It is a valid root, which does not accept another repository."""
    from sightline_core.errors import SightlineError

    root = Metadata.from_bytes(trust_files._read_public_root())
    root.signed.verify_delegate("root", root.signed_bytes, root.signatures)
    with pytest.raises(SightlineError, match=r"does not verify|has expired"):
        trust_files.fetch_trust(repository.url, None)


def test_two_files_are_joined_into_one_that_sigstore_python_reads(user):
    """Even if an authority has no organization, which cosign then leaves out."""
    from sigstore.models import ClientTrustConfig

    authority = {
        "subject": {"commonName": "ca"},
        "uri": "https://ca.test",
        "certChain": {"certificates": []},
        "validFor": CA["validFor"],
    }
    root = user.write("root", ROOT | {"certificateAuthorities": [authority]})
    user.run("signing", "trust", "--trusted-root", root, "--signing-config", user.write("services", SERVICES))
    assert ClientTrustConfig.from_json(Path("sigstore.json").read_text()).trusted_root
    assert "not to sign" in user.run("signing", "trust", "--trusted-root", root).err
    assert "not a trusted root" in user.run("signing", "trust", "--trusted-root", "services", code=2).err
    assert (
        "not a signing configuration"
        in user.run("signing", "trust", "--trusted-root", root, "--signing-config", root, code=2).err
    )


@pytest.mark.parametrize(
    "options",
    [["--mirror=http://127.0.0.1:1"], ["--root=a"], ["--signing-config=a"], ["--trusted-root=a", "--root=a"]],
)
def test_half_a_source_is_a_usage_error(user, options):
    """A mirror is never trusted for its own root."""
    assert "Usage:" in user.run("signing", "trust", *options, code=2).err
