"""`.make/layouts` removes what differs between two builds, and `.make/release` refuses bad input at once."""

import gzip
import hashlib
import io
import json
import runpy
import shutil
import subprocess
import sys
import tarfile
import zipfile
from argparse import Namespace
from pathlib import Path

import pytest

from sightline_signing.policy.loader import load_policy
from sightline_signing.release.reproducibility import compare_builds
from tests.signing.release.archives import make_tar
from tests.support.servers.fixtures import require
from tests.support.servers.program import need

ROOT = Path(__file__).resolve().parents[3]
LAYOUTS = runpy.run_path(str(ROOT / ".make/layouts"))
EPOCH = 1_000_000
BASE_TIME = "1970-01-02T00:00:00Z"
BASE = make_tar({"base": {"mtime": EPOCH + 5}}, level=None)
CAPABILITY = {"SCHILY.xattr.security.capability": "\x01"}


def name_digest(content):
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def convert(folder, time, *, architecture="amd64", compress=lambda layer: layer):
    """Convert what an engine would save after a build at that time, and return the layout."""
    new = {"mtime": time + 0.5, "uid": 100, "uname": f"host{time}", "mode": 0o4755, "pax_headers": CAPABILITY}
    layers = [BASE, make_tar({"new": new, "old": {"mtime": 7}, ".wh.base": {"mtime": time}}, level=None)]
    config = {"architecture": architecture, "os": "linux", "created": str(time), "container": str(time)}
    config["config"] = {"Hostname": str(time), "Image": str(time), "User": "100", "Healthcheck": {"Retries": 3}}
    config["history"] = [{"created": BASE_TIME}, {"created": str(time)}]
    config["rootfs"] = {"diff_ids": [name_digest(each) for each in layers]}
    listing = [{"Config": "config", "Layers": ["0", "1"], "RepoTags": ["localhost:5000/sightline-cart:1"]}]
    files = {"manifest.json": json.dumps(listing).encode(), "config": json.dumps(config).encode()}
    files |= {str(number): compress(layer) for number, layer in enumerate(layers)}
    folder.mkdir()
    (folder / "saved").write_bytes(make_tar({name: {"content": file} for name, file in files.items()}, level=None))
    base = {"RootFS": {"Layers": [name_digest(BASE)]}, "RepoDigests": ["python@sha256:1"], "Id": "sha256:2"}
    LAYOUTS["convert"](folder / "saved", folder, EPOCH, "python:3", base)
    return folder / "cart"


def read_blob(layout, descriptor=None):
    descriptor = descriptor or json.loads((layout / "index.json").read_text())["manifests"][0]
    content = (layout / "blobs" / descriptor["digest"].replace(":", "/")).read_bytes()
    assert (name_digest(content), len(content)) == (descriptor["digest"], descriptor["size"])
    return gzip.decompress(content) if "layer" in descriptor["mediaType"] else json.loads(content)


def test_builds_at_two_times_give_one_image(tmp_path):
    """The base, older times, owners, modes, capabilities, deletions and the health check are kept."""
    layout = convert(tmp_path / "a", EPOCH + 10)
    assert not compare_builds(layout, convert(tmp_path / "b", EPOCH + 20, compress=gzip.compress)).counts
    manifest = read_blob(layout)
    config, layers = read_blob(layout, manifest["config"]), [read_blob(layout, layer) for layer in manifest["layers"]]
    assert (layers[0], config["history"][0]) == (BASE, {"created": BASE_TIME})
    assert config["rootfs"]["diff_ids"] == [name_digest(layer) for layer in layers]
    assert config["config"] == {"User": "100", "Healthcheck": {"Retries": 3}}
    assert manifest["annotations"]["org.opencontainers.image.base.digest"] == "sha256:1"
    with tarfile.open(fileobj=io.BytesIO(layers[1])) as archive:
        new, old, deleted = archive.getmembers()
    assert (new.mtime, new.uid, new.mode, new.pax_headers) == (EPOCH, 100, 0o4755, CAPABILITY)
    assert (old.mtime, deleted.name) == (7, ".wh.base")


def test_two_platforms_become_one_index(tmp_path):
    """The same platform twice is refused."""
    layout, other = convert(tmp_path / "a", EPOCH), convert(tmp_path / "b", EPOCH, architecture="arm64")
    with pytest.raises(SystemExit, match="not the images of two platforms"):
        LAYOUTS["join"](layout, layout)
    LAYOUTS["join"](layout, other)
    configs = [read_blob(layout, read_blob(layout, manifest)["config"]) for manifest in read_blob(layout)["manifests"]]
    assert [config["architecture"] for config in configs] == ["amd64", "arm64"]


@pytest.mark.skipif(not shutil.which("git") or not (ROOT / ".git").exists(), reason="needs a checkout of git")
@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["build", "--version", "1.2"], "invalid version `1.2`"),
        (["build", "--version", "1.2.0"], "is not an empty folder"),
        (["sign"], "has no release/sightline.release.json"),
    ],
)
def test_bad_input_is_refused_before_the_build(tmp_path, arguments, message):
    """Nothing in the folder is touched."""
    (tmp_path / "mine").touch()
    line = [sys.executable, ROOT / ".make/release", *arguments, "--out", tmp_path]
    done = subprocess.run(line, capture_output=True, text=True, check=False)
    assert (done.returncode, message in done.stderr, len(list(tmp_path.iterdir()))) == (2, True, 1)


@pytest.mark.costly
@pytest.mark.real_servers
@pytest.mark.skipif(not (ROOT / ".git").exists(), reason="needs a checkout of git")
def test_each_platform_gets_an_sbom_that_is_attested(tmp_path, monkeypatch):
    """The SBOMs are real. Of the step `sign`, only the commands are looked at: test_real_release.py runs them."""
    require("syft")
    monkeypatch.setenv("SIGHTLINE_SYFT", need("syft"))
    out = tmp_path / "dist"
    for name, architectures in (("one", ["arm64"]), ("two", ["amd64", "arm64"])):
        layout, *others = (convert(tmp_path / f"{name}-{item}", EPOCH, architecture=item) for item in architectures)
        for other in others:
            LAYOUTS["join"](layout, other)
        shutil.copytree(layout, out / "images" / name)
    release = runpy.run_path(str(ROOT / ".make/release"))
    commit = release["run"]("git", "rev-parse", "HEAD")
    images = [f"localhost/sightline-{name}@sha256:0" for name in ("one", "two")]
    (out / "release").mkdir()
    manifest = {"commit": commit, "release": "1.0.0", "images": images, "files": []}
    (out / "release/sightline.release.json").write_text(json.dumps(manifest))
    (out / "release/requirements.lock").write_text("widget==1\n")
    with zipfile.ZipFile(out / "release/shop.whl", "w") as wheel:
        wheel.writestr("shop-1.dist-info/METADATA", "Metadata-Version: 2.1\nName: shop\nVersion: 1\n")
    subprocess.run([sys.executable, ROOT / ".make/release", "sbom", "--out", out], check=True)
    commands = []
    monkeypatch.setitem(release["sign"].__globals__, "run", lambda *words, **_: commands.append(words) or commit)
    release["sign"](Namespace(out=out, policy="signing.yaml", token_file=None))
    attested = {words[7]: words[3] for words in commands if words[4:6] == ("--type", "sbom")}
    assert {str(file.relative_to(out / "sbom")): subject for file, subject in attested.items()} == {
        "wheel.json": out / "release/shop.whl",
        "one/linux-arm64.json": images[0],
        "two/linux-amd64.json": images[1],
        "two/linux-arm64.json": images[1],
    }
    assert len({json.loads(file.read_text())["metadata"]["timestamp"] for file in attested}) == 1


def test_the_policy_of_the_project_is_valid():
    """It trusts only the workflow that exists, and only for tags."""
    reading = load_policy(ROOT / "platform/signing/signing.yaml")
    assert reading.findings == []
    (signer,) = reading.policy.spec.signers.values()
    assert ((ROOT / ".github/workflows" / signer.github.workflow).is_file(), signer.github.ref) == (
        True,
        "refs/tags/v*",
    )
