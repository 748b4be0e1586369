"""Releases with the real cosign and a private Sigstore: a small one, and the project's own."""

import json
import os
import shutil
import socket
import sys
import sysconfig
from pathlib import Path

import pytest

from sightline_core.cli import run
from tests.signing.policies import write_policy
from tests.signing.release.publisher import COMMIT
from tests.support.paths import SIGHTLINE
from tests.support.scripts import run_with_cleanup
from tests.support.servers import ports
from tests.support.servers.program import missing, need
from tests.support.servers.sigstore import PROGRAMS
from tests.support.waiting import wait_until

pytestmark = pytest.mark.real_servers
ROOT = Path(__file__).resolve().parents[3]
VERSION = "1.2.0-rc.1"


def test_what_sign_release_signs_is_verified(sigstore, registry, tmp_path, monkeypatch, capsys):
    """With a file and an image; after `max_age`, the same release is refused."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SIGHTLINE_COSIGN", need("cosign"))
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))
    image, signer = registry.push("acme/released"), {"repository": "acme/shop", "workflow": "release.yml"}
    rule = {"name": "shop", "files": ["shop*"], "images": [f"{registry.host}/acme/*"], "signers": ["ci"]}
    fields = {"sigstore": str(sigstore.trust_file), "signers": {"ci": {"github": signer | {"ref": "refs/heads/main"}}}}
    write_policy(tmp_path, rules=[rule | {"max_age": "1h"}], **fields)
    Path("token").write_text(sigstore.issuer.github_token())
    Path("out").mkdir()
    Path("out/shop.whl").write_text("a wheel")
    release = ("--name", "shop", "--version", "1.2.0")
    assert run(["sign", "release", "out", *release, "--commit", COMMIT, "--image", image, "--token-file", "token"]) == 0
    assert run(["verify", "release", "out", *release]) == 0
    assert capsys.readouterr().out.endswith(f": 1 file, 1 image\n{image}\n")
    write_policy(tmp_path, rules=[rule | {"max_age": "1s"}], **fields)
    status = wait_until(lambda: run(["verify", "release", "out", *release]), "the signature to be too old")
    assert (status, "SIG110" in capsys.readouterr().err) == (1, True)


def explain_no_images():
    if os.geteuid() != 0 or not all(map(shutil.which, ("docker", "dockerd", "debootstrap", "micromamba"))):
        return "needs root, micromamba and Debian's docker.io and debootstrap"
    if len(socket.if_nameindex()) == 1:
        return "images need the package mirrors: run `make test-release`"
    return missing("syft")


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.timeout(2400)
@pytest.mark.parametrize("image", ["none", pytest.param("vault-helper", marks=pytest.mark.docker)])
def test_the_commit_is_built_twice_signed_verified_and_installed(tmp_path, image):
    """The checkouts differ in path, umask and uncommitted changes. Each piece of evidence is needed."""
    why = missing(*PROGRAMS, "crane", "helm") or ("" if (ROOT / ".git").exists() else "needs a checkout of git")
    if why := why or ("" if image == "none" else explain_no_images()):
        pytest.skip(why)
    environment = os.environ | {
        "PATH": f"{ROOT / '.tools/bin'}{os.pathsep}{os.environ['PATH']}",
        "DOCKER_HOST": f"unix://{tmp_path}/none",
        "SIGHTLINE_DEBOOTSTRAP": "1",
        "SIGHTLINE_IMAGES_WORK": str(tmp_path / "work"),
    }

    def call(*words, status=0, **options):
        done = run_with_cleanup(words, env=environment, **options)
        assert done.returncode == status, done.stdout + done.stderr
        return done.stdout

    (port,), first, second = ports.free(1), tmp_path / "first", tmp_path / "the second"
    call("git", "clone", "--quiet", ROOT, first)
    call("git", "clone", "--quiet", first, second, umask=0o077)
    (second / "README.md").write_text("not committed")
    options = ("build", "--version", VERSION, "--registry", f"127.0.0.1:{port}/acme", "--images", image)
    try:
        for checkout, umask in ((first, 0o022), (second, 0o077)):
            call(sys.executable, checkout / ".make/release", *options, umask=umask)
    finally:
        shutil.rmtree(tmp_path / "work", ignore_errors=True)
    out, release = first / "dist", first / "dist/release"
    assert call(SIGHTLINE, "slsa", "reproduce", out, second / "dist").endswith(" 6 files\n")

    rehearsal = (ROOT / ".make/offline", sys.executable, "-m", "tests.signing.release.rehearsal", first, str(port))
    assert f"5 files, {int(image != 'none')} image" in call(*rehearsal, cwd=ROOT)
    assert {each["build"]["level"] for each in json.loads((out / "levels.json").read_text()).values()} == {2}
    call(SIGHTLINE, "slsa", "reproduce", release, second / "dist/release")

    verifying = ("verify", "release", release, "--version", VERSION, "--policy", out / "signing.yaml", "--skip-images")
    call(SIGHTLINE, *verifying)
    (wheel,), fresh = release.glob("*.whl"), tmp_path / "fresh"
    call(sys.executable, "-m", "venv", "--without-pip", fresh)
    call(
        Path(SIGHTLINE).with_name("uv"),
        "pip",
        "install",
        "--offline",
        "--no-deps",
        "--python",
        fresh / "bin/python",
        wheel,
    )
    # Only the dependencies are borrowed: the `.pth` files of that folder are not read.
    next(fresh.glob("lib/*/site-packages")).joinpath("borrowed.pth").write_text(sysconfig.get_path("purelib"))
    assert VERSION in call(fresh / "bin/sightline", "--version")
    call(fresh / "bin/sightline", *verifying)

    bundles = list(release.glob(f"{wheel.name}.*"))
    assert len(bundles) == 3
    for bundle in bundles:
        away = bundle.rename(tmp_path / "away")
        call(SIGHTLINE, *verifying, status=1)
        away.rename(bundle)
