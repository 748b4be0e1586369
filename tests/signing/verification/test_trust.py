"""Where the trusted root comes from, and when TUF is asked."""

import json
import socket
from urllib.parse import quote

import pytest

from sightline_core.errors import SightlineError
from sightline_signing.verification import trusted_root
from sightline_signing.verification.files import verify_file
from tests.signing.verification.authorities import NOW
from tests.signing.verification.world import SIGNED, list_errors
from tests.support.servers.tuf_mirror import tuf_mirror

PUBLIC = {"sigstore": "public"}


@pytest.fixture(autouse=True)
def _own_cache(tmp_path, monkeypatch):
    for name in ("HOME", "XDG_CACHE_HOME", "XDG_DATA_HOME"):
        monkeypatch.setenv(name, str(tmp_path / "home"))
    trusted_root.load_public_root.cache_clear()
    yield
    trusted_root.load_public_root.cache_clear()


@pytest.fixture
def redirect(monkeypatch):
    """A function that replaces the address of public Sigstore's TUF repository, and its first root."""
    updater = trusted_root.TrustUpdater

    def replace(url, root=None):
        monkeypatch.setattr(trusted_root, "TrustUpdater", lambda _, offline: updater(url, offline, root))

    return replace


@pytest.fixture
def unreachable(redirect):
    """The address of a TUF repository that refuses connections."""
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        redirect(url := f"http://127.0.0.1:{closed.getsockname()[1]}")
        yield url


def test_the_public_root_comes_by_tuf_and_then_from_the_cache(world, redirect):
    """Without the repository, nothing is verified unless it is `offline`."""
    policy = world.make_policy(policy=PUBLIC)
    targets = {"trusted_root.json": json.dumps(world.authorities.describe()).encode()}
    with tuf_mirror(world.folder / "tuf", targets) as mirror:
        redirect(mirror.url, mirror.root)
        assert world.verify_file(policy, world.sign()).verified
    trusted_root.load_public_root.cache_clear()
    with pytest.raises(SightlineError) as raised:
        verify_file(world.file, policy, now=NOW)
    assert "--offline" in raised.value.help
    assert verify_file(world.file, policy, now=NOW, offline=True).verified


def test_keys_without_a_log_never_need_tuf(world, unreachable):
    """Their timestamps are checked by the cached root, and so are signatures that no rule asks for."""
    cache = world.folder / "home/sigstore-python/tuf" / quote(unreachable, safe="")
    cache.mkdir(parents=True)
    (cache / "trusted_root.json").write_text(json.dumps(world.authorities.describe()))
    bundles = world.sign("alice", log=2), world.sign(), world.sign("eve@example.test")
    verdict = world.verify_file(world.make_policy("alice", policy=PUBLIC), *bundles)
    assert (verdict.verified, verdict.claims[0].time) == (True, SIGNED)


@pytest.mark.usefixtures("unreachable")
def test_offline_without_a_cache_uses_the_root_of_sigstore_python(world):
    """That is the real one, which does not know the log of the tests."""
    world.write(world.sign())
    verdict = verify_file(world.file, world.make_policy(policy=PUBLIC), now=NOW, offline=True)
    assert list_errors(verdict) == ["SIG107"]


def test_an_authority_needs_no_organization(world):
    """`cosign trusted-root create` leaves it out if the certificate has none."""
    root = world.authorities.describe()
    for part in ("certificateAuthorities", "timestampAuthorities"):
        del root[part][0]["subject"]["organization"]
    assert world.verify_file(world.make_policy(root=root), world.sign()).verified


@pytest.mark.parametrize("part", ["tlogs", "ctlogs", "certificateAuthorities", "timestampAuthorities"])
def test_a_broken_trusted_root_is_an_error_and_no_refusal(world, part):
    """The artifact may be good."""
    root = world.authorities.describe()
    root[part] = json.loads(json.dumps(root[part]).replace('"rawBytes": "M', '"rawBytes": "A'))
    with pytest.raises(SightlineError, match="cannot use the trusted root"):
        world.verify_file(world.make_policy(root=root), world.sign())
