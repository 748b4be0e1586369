"""`sightline verify release` accepts exactly the release that was signed."""

import json
import os
import shutil

import pytest

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_signing.files import hash_file
from sightline_signing.release.contents import require_complete
from sightline_signing.release.manifest import write_manifest
from tests.signing.forgeries.parties import KeyHolder
from tests.signing.registry.memory import serve_registry
from tests.signing.release.publisher import COMMIT, LISTING

WHEEL = "shop.whl"


def verify(capsys, *options):
    code = run(["verify", "release", "release", "--offline", "--json", *options])
    return code, json.loads(capsys.readouterr().out)


def swap(_publisher, folder):
    for suffix in ("", ".sigstore.json"):
        wheel, chart = folder / f"{WHEEL}{suffix}", folder / f"shop.tgz{suffix}"
        contents = wheel.read_bytes(), chart.read_bytes()
        wheel.write_bytes(contents[1])
        chart.write_bytes(contents[0])


def take(*names, **other):
    """Return a forgery that takes files, with their valid signatures, from another release."""

    def forge(publisher, folder):
        source = publisher.publish("other", **other)
        for name in names:
            for suffix in ("", ".sigstore.json"):
                shutil.copy(source / f"{name}{suffix}", folder)

    return forge


def rename_other_product(publisher, folder):
    shutil.rmtree(folder)
    publisher.publish(name="tool")
    for suffix in ("", ".sigstore.json"):
        (folder / f"tool.release.json{suffix}").rename(folder / f"{LISTING}{suffix}")


def replace(name, make):
    return lambda publisher, folder: make((folder / name).rename(publisher.folder / "moved"), folder / name)


def list_again(_publisher, folder):
    (folder / WHEEL).write_text("forged")
    write_manifest(folder, name="shop", release="1.2.0", commit=COMMIT)


def rewrite(old, new):
    return lambda publisher, folder: publisher.rewrite(folder, old, new)


def require(version):
    rule = {"name": "wheels", "files": ["*.whl"], "signers": ["ci"], "min_version": version}
    return lambda publisher, _: publisher.write_policy(rule)


FORGERIES = {
    "no manifest": ("SIG140", "has no file", lambda _, folder: (folder / LISTING).unlink()),
    "manifest is a pipe": ("SIG140", "has no file", replace(LISTING, lambda _, path: os.mkfifo(path))),
    "huge manifest": ("SIG140", "too large", lambda _, folder: os.truncate(folder / LISTING, 2**40)),
    "two manifests": ("SIG140", "several", take("tool.release.json", name="tool")),
    "unsigned manifest": ("SIG102", "", lambda _, folder: (folder / f"{LISTING}.sigstore.json").unlink()),
    "manifest by a stranger": ("SIG105", "", lambda publisher, folder: publisher.sign(folder / LISTING, KeyHolder())),
    "manifest rewritten": ("SIG104", "", list_again),
    "revoked": ("SIG101", "", lambda publisher, folder: publisher.write_policy(revoked=[hash_file(folder / LISTING)])),
    "no proven age": ("SIG108", "", lambda publisher, _: publisher.write_policy(max_age="90d")),
    "parent folder": ("SIG141", "../ci.pub", rewrite(WHEEL, "../ci.pub")),
    "absolute name": ("SIG141", "/nowhere", rewrite(WHEEL, "/nowhere")),
    "listed twice": ("SIG141", "twice", rewrite(WHEEL, "SHOP.tgz")),
    "duplicate key": ("SIG141", "release", rewrite('"release"', '"release": "9", "release"')),
    "image by tag": ("SIG141", "images", rewrite('"images": []', '"images": ["127.0.0.1:1/shop:1"]')),
    "another format": ("SIG141", "unsupported version", rewrite("release/v1", "release/v2")),
    "another product": ("SIG142", "`tool`, not of `shop`", rename_other_product),
    "replay": ("SIG143", "1.1.0, not 1.2.0", take(LISTING, WHEEL, "shop.tgz", version="1.1.0")),
    "below the minimum": ("SIG144", "older than 1.10", require("1.10")),
    "missing": ("SIG145", "is missing", lambda _, folder: (folder / WHEEL).unlink()),
    "link": ("SIG145", "a link", replace(WHEEL, lambda moved, path: path.symlink_to(moved))),
    "pipe": ("SIG145", "a device", replace(WHEEL, lambda _, path: os.mkfifo(path))),
    "huge": ("SIG146", "bytes, not", lambda _, folder: os.truncate(folder / WHEEL, 2**40)),
    "swapped": ("SIG146", "has the content of", swap),
    "mixed": ("SIG146", "not the file of shop 1.2.0", take(WHEEL, version="1.1.0")),
    "unlisted": ("SIG147", "evil.whl", lambda _, folder: (folder / "evil.whl").touch()),
    "hidden folder": ("SIG147", ".git", lambda _, folder: (folder / ".git").mkdir()),
    "stray bundle": ("SIG147", "evil", lambda _, folder: (folder / "evil.sigstore.json").touch()),
    "unsigned file": ("SIG102", "", lambda _, folder: (folder / f"{WHEEL}.sigstore.json").unlink()),
    "file without a rule": ("SIG100", "", lambda publisher, _: publisher.write_policy(files=[LISTING, WHEEL])),
}


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize("name", FORGERIES)
def test_a_forgery_is_refused_with_its_reason(publisher, capsys, name):
    """The release verifies before the one change, and not after it."""
    code, words, forge = FORGERIES[name]
    folder = publisher.publish()
    assert verify(capsys, "--version", "v1.2.0")[0] == 0
    forge(publisher, folder)
    status, output = verify(capsys, "--version", "v1.2.0")
    reason = output["diagnostics"][0]
    assert (status, output["data"]["verified"], reason["code"]) == (1, False, code)
    assert words in f"{reason['message']}: {reason.get('note')}"
    assert reason["help"]


@pytest.mark.parametrize(
    ("version", "least", "status"),
    [("1.10.0", "1.9", 0), ("1.2.0", "v1.2", 0), ("1.2.0-rc.1", "1.2.0", 1), ("2-nightly", "1", 1), ("1", "new", 2)],
)
def test_versions_are_compared_as_numbers(publisher, capsys, version, least, status):
    """A candidate is older than its release, and what cannot be compared is not accepted."""
    publisher.publish(version=version)
    publisher.write_policy(min_version=least)
    assert verify(capsys)[0] == status


def test_the_product_can_be_named_and_an_empty_option_is_an_error(publisher, capsys):
    """A policy for all files accepts any product, unless `--name` is given."""
    publisher.publish(name="tool")
    assert [verify(capsys, *options)[0] for options in ((), ("--name", "tool"), ("--name", "shop"))] == [0, 0, 1]
    assert run(["verify", "release", "release", "--version", ""]) == 2


def test_every_image_is_verified_unless_that_is_skipped(publisher, capsys):
    """Only a verified release prints its images; one that is refused or skips them asks no registry."""
    with serve_registry() as registry:
        images = sorted((registry.push(tag="1"), registry.push(tag="2")), key=str)
        folder = publisher.publish(images=images)
        assert verify(capsys, "--version", "2")[0] == 1
        status, output = verify(capsys, "--skip-images")
        assert (status, [each["code"] for each in output["diagnostics"]], registry.asked) == (0, ["SIG148"], [])
        publisher.sign_image(registry, images[0])
        assert (run(["verify", "release", str(folder), "--offline"]), capsys.readouterr().out) == (1, "")
        publisher.sign_image(registry, images[1])
        assert run(["verify", "release", str(folder), "--offline"]) == 0
    summary = f"verified shop 1.2.0 of commit {COMMIT}: 2 files, 2 images"
    assert capsys.readouterr().out.splitlines() == [summary, *map(str, images)]


def test_a_folder_that_changed_since_its_manifest_is_not_signed(publisher):
    """Writing the manifest again gives the same bytes, although the folder now has bundles."""
    folder = publisher.publish()
    before = (folder / LISTING).read_bytes()
    assert write_manifest(folder, name="shop", release="v1.2.0", commit=COMMIT).read_bytes() == before
    assert require_complete(folder)[1].release == "1.2.0"
    (folder / WHEEL).write_text("changed")
    with pytest.raises(SightlineError, match="differs from its manifest"):
        require_complete(folder)


@pytest.mark.parametrize("wrong", [{"name": "../shop"}, {"release": "latest"}, {"commit": "abc"}, {"images": ["a:1"]}])
def test_an_invalid_manifest_is_not_written(tmp_path, wrong):
    """Nothing is written, in the folder or beside it."""
    (tmp_path / "release").mkdir()
    (tmp_path / "release" / WHEEL).touch()
    with pytest.raises(SightlineError, match="invalid manifest"):
        write_manifest(tmp_path / "release", **{"name": "shop", "release": "1", "commit": COMMIT} | wrong)
    assert not list(tmp_path.rglob("*.json"))
