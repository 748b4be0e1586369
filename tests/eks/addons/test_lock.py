"""`sightline eks lock` keeps the lock file true. Only images of a registry on this machine are ever looked up."""

import io
import json
import tarfile
from urllib.parse import urlsplit

import pytest

from sightline_core.cli import run
from sightline_eks.images import list_images, look_up
from tests.core.http_server import ScriptedServer, refusing
from tests.eks.fleets import SPECS, component, copy_specs, fleet_of, sample, write_test_lock
from tests.signing.registry.test_client import DIGEST, FOUND, configure
from tests.support import fast_yaml as yaml
from tests.support.servers import ports, program
from tests.support.servers.commands import Command
from tests.support.servers.process import Server
from tests.support.waiting import wait_until

OLD = f"sha256:{'0' * 64}"


class Folder:
    """The samples, in which ExternalDNS, an add-on of the spokes only, comes from a given registry."""

    def __init__(self, path, url, capsys, digest="unresolved"):
        repository = f"{urlsplit(url).netloc}/dns"
        self.path, self.name, self._capsys = path, f"{repository}:1", capsys
        images = {"external-dns": {"repository": repository, "tag": "1", "source": "test"}}
        table = {"version": "sightline/eks-versions/v1", "images": images}
        (copy_specs(path) / "versions.yaml").write_text(yaml.safe_dump(table))
        others = [name for name in list_images(sample().environments) if "external-dns" not in name]
        self.write(dict.fromkeys(others, OLD) | {self.name: digest})

    def read(self):
        return yaml.safe_load((self.path / "images.lock").read_text())["images"]

    def write(self, images):
        (self.path / "images.lock").write_text(yaml.safe_dump({"version": "sightline/eks-images/v1", "images": images}))

    def lock(self, *options):
        return run(["eks", "lock", str(self.path), *options]), self._capsys.readouterr().out


@pytest.fixture(autouse=True)
def _only_this_machine(monkeypatch, tmp_path):
    def look_up_here(names, _environ):
        return look_up([name for name in names if name.startswith("127.0.0.1:")], configure(tmp_path))

    monkeypatch.setattr("sightline_eks.images.look_up", look_up_here)


@pytest.mark.slow
def test_a_digest_is_added_once_and_reaches_the_values(tmp_path, capsys):
    """The names are sorted, an unused one is removed, and a second run asks nothing."""
    with ScriptedServer(FOUND) as server:
        folder = Folder(tmp_path, server.url, capsys)
        folder.write(folder.read() | {"a.example/unused:1": OLD})
        assert folder.lock() == (0, f"added      {folder.name} {DIGEST}\nremoved    a.example/unused:1\n")
        assert folder.lock() == (0, "")
    assert len(server.asked) == 1
    fleet = fleet_of(tmp_path)
    assert list(folder.read()) == sorted(list_images(fleet.environments))
    assert component(fleet.spokes[0], "external-dns").release.values["image"]["tag"] == f"1@{DIGEST}"


@pytest.mark.slow
def test_an_update_replaces_a_digest_and_never_loses_one(tmp_path, capsys):
    """A failed look-up is reported all the same."""
    with ScriptedServer((404, {}, b""), FOUND) as server:
        folder = Folder(tmp_path, server.url, capsys, OLD)
        assert folder.lock("--update") == (1, f"kept       {folder.name}: no such repository or tag (HTTP 404)\n")
        assert folder.read()[folder.name] == OLD
        assert folder.lock("--update") == (0, f"updated    {folder.name} {DIGEST}\n")
    assert folder.read()[folder.name] == DIGEST


@pytest.mark.slow
def test_without_an_answer_an_image_is_unresolved(tmp_path, capsys):
    """The reason is in the JSON."""
    with refusing() as url:
        folder = Folder(tmp_path, url, capsys)
        code, output = folder.lock("--json")
    (entry,) = (image for image in json.loads(output)["data"]["images"] if image["error"])
    assert (code, entry["name"], entry["state"], entry["digest"]) == (1, folder.name, "unresolved", None)
    assert "refused" in entry["error"]
    assert folder.read()[folder.name] == "unresolved"


@pytest.mark.slow
@pytest.mark.parametrize("options", [["--offline"], ["--env", "hub"]])
def test_an_image_that_is_not_looked_up_stays_listed(options, tmp_path, capsys):
    """The file is for all environments."""
    with ScriptedServer(FOUND) as server:
        folder = Folder(tmp_path, server.url, capsys)
        before = folder.read()
        assert folder.lock(*options) == (0, f"unresolved {folder.name}\n")
    assert (server.asked, folder.read()) == ([], before)


@pytest.mark.slow
def test_a_broken_lock_file_is_not_overwritten(tmp_path):
    """After a conflict in Git, it still has the digests of both sides."""
    file = write_test_lock(copy_specs(tmp_path)) / "images.lock"
    file.write_text(text := f"<<<<<<< HEAD\n{file.read_text()}")
    assert (run(["eks", "lock", str(tmp_path), "--offline"]), file.read_text()) == (1, text)


@pytest.mark.parametrize("name", ["localhost/a", f"localhost/a:1@{DIGEST}"])
def test_only_a_tag_is_locked(name, tmp_path):
    """`latest` is not assumed, and a digest is not replaced."""
    assert look_up([name], configure(tmp_path))[name].message == "invalid name of an image"


def test_a_silent_registry_is_asked_for_one_image(tmp_path):
    """So the time without a network does not grow with the number of images."""
    with refusing() as url:
        answers = look_up([f"{urlsplit(url).netloc}/{name}:1" for name in "abc"], configure(tmp_path))
    assert [answer.where for answer in answers.values()] == [f"GET {url}/v2/a/manifests/1"] * 3


def test_the_samples_lock_lists_their_images():
    """Otherwise: sightline eks lock --offline."""
    assert list(yaml.safe_load((SPECS / "images.lock").read_text())["images"]) == [*list_images(sample().environments)]


@pytest.mark.real_servers
def test_the_digests_are_those_of_crane(tmp_path):
    """In a real registry, for one image and for an index."""
    if program.find("crane") is None:
        pytest.skip("no crane: run `make tools`, or set SIGHTLINE_CRANE")
    crane, host = Command(program.need("crane"), tmp_path), f"127.0.0.1:{ports.free(1)[0]}"
    with tarfile.open(tmp_path / "layer.tar", "w") as layer:
        layer.addfile(tarfile.TarInfo("empty"), io.BytesIO())
    image, index = f"{host}/team/app:one", f"{host}/team/app:all"
    server = Server("crane", [crane.program, "registry", "serve", "--address", host], tmp_path)
    try:
        server.start()
        wait_until(lambda: crane.run("catalog", host).returncode == 0, "the registry")
        assert crane.run("append", "--oci-empty-base", "-f", "layer.tar", "-t", image).returncode == 0
        assert crane.run("index", "append", "-m", image, "-t", index).returncode == 0
        expected = {name: crane.run("digest", name).stdout.strip() for name in (image, index)}
        assert look_up(expected, configure(tmp_path)) == expected
        assert len(set(expected.values())) == 2
    finally:
        server.close()
