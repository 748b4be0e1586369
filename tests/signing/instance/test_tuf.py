"""The TUF repository, read by python-tuf's client."""

import json
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from securesystemslib.signer import CryptoSigner
from tuf.api.exceptions import DownloadHTTPError, ExpiredMetadataError
from tuf.ngclient import FetcherInterface, Updater

from sightline_core.errors import SightlineError
from sightline_signing.policy.model import Trust
from sightline_signing.trust_repository.tuf import publish, renew

ROOT, ONLINE, OTHER = (CryptoSigner.generate_ecdsa() for _ in range(3))


class Files(FetcherInterface):
    def _fetch(self, url):
        if not Path(url).exists():
            raise DownloadHTTPError("not found", 404)
        return iter([Path(url).read_bytes()])


def ago(days):
    return datetime.now(UTC) - timedelta(days=days)


def write(folder, update):
    for name, content in update.files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_bytes(content)


def put(folder, number=1, days=0, online=ONLINE, root=ROOT):
    write(folder, publish(folder, Trust(folder, {"number": number}, None), root, online, ago(days)))


def read(folder):
    """Return the trusted root as a client gets it that keeps its state."""
    cache, root = folder / "client", (folder / "1.root.json").read_bytes()
    cache.mkdir(exist_ok=True)
    client = Updater(str(cache), f"{folder}/", str(cache), f"{folder}/targets/", Files(), bootstrap=root)
    return json.loads(Path(client.download_target(client.get_targetinfo("trusted_root.json"))).read_text())


def test_a_client_follows_changes_and_a_new_online_key(tmp_path):
    """Also past version 9, whose name sorts after that of version 10."""
    put(tmp_path)
    assert read(tmp_path) == {"number": 1}
    for number in range(2, 12):
        put(tmp_path, number, online=OTHER)
    assert read(tmp_path) == {"number": 11}


@pytest.mark.parametrize("days", [15, 366])
def test_an_expired_repository_is_repaired_without_a_new_first_root(tmp_path, days):
    """The timestamp by the online key, and the root only by its own."""
    put(tmp_path, days=days)
    with pytest.raises(ExpiredMetadataError):
        read(tmp_path)
    if days < 365:
        write(tmp_path, renew(tmp_path, ONLINE, ago(0)))
    else:
        with pytest.raises(SightlineError, match="cannot renew"):
            renew(tmp_path, ONLINE, ago(0))
        put(tmp_path)
    assert read(tmp_path) == {"number": 1}


def test_what_clients_would_refuse_is_not_signed(tmp_path):
    """Other keys, altered targets, a damaged file, and half a download."""
    with pytest.raises(SightlineError, match="no whole"):
        renew(tmp_path, ONLINE, ago(0))
    put(tmp_path)
    with pytest.raises(SightlineError, match="another root key"):
        put(tmp_path, root=OTHER)
    with pytest.raises(SightlineError, match="cannot renew"):
        renew(tmp_path, OTHER, ago(0))
    targets = tmp_path / "1.targets.json"
    targets.write_text(targets.read_text().replace("trusted_root", "other"))
    with pytest.raises(SightlineError, match="cannot renew"):
        renew(tmp_path, ONLINE, ago(0))
    targets.write_text("[]")
    with pytest.raises(SightlineError, match="not metadata"):
        put(tmp_path)
    targets.unlink()
    with pytest.raises(SightlineError, match="incomplete"):
        put(tmp_path)
