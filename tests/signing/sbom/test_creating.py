"""`sightline sbom python` and `sightline sbom image`."""

import json
import os
import subprocess
import sys
import venv
import zipfile

import pytest

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_signing.sbom.locks import read_lock
from tests.signing.sbom.indexes import push_index
from tests.support.servers.fixtures import require
from tests.support.servers.program import need

LOCK = f"""\
--index-url https://ada:planted@index.example.test/simple
Widget==1.0 \\
    --hash=sha256:{"a" * 64}
    # via shop
gadget==2.0 ; sys_platform == 'win32'
inner==3.0
tester==4.0
"""
IMAGE = {
    "etc/os-release": b'ID=debian\nVERSION_ID="12"\n',
    "var/lib/dpkg/status": b"Package: libwidget\nStatus: install ok installed\nArchitecture: amd64\nVersion: 2.0-1\n\n",
}


def describe(name, version, *lines):
    """Return the metadata of a distribution."""
    return "\n".join(["Metadata-Version: 2.4", f"Name: {name}", f"Version: {version}", *lines, ""])


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="the layout of the environment is that of POSIX")
def test_a_wheel_has_what_it_needs_with_hashes_and_licences(tmp_path, monkeypatch, capsys):
    """Tools of development are left out, other platforms' packages stay, and no path or password is written."""
    monkeypatch.chdir(tmp_path)
    venv.create("env", symlinks=True)
    widget = ["License-Expression: MIT", "Requires-Dist: inner", "Requires-Dist: tester; extra == 'test'"]
    for name, version, lines in (("widget", "1.0", widget), ("inner", "3.0", []), ("tester", "4.0", [])):
        (folder := next(tmp_path.glob("env/lib/*/site-packages")) / f"{name}-{version}.dist-info").mkdir()
        (folder / "METADATA").write_text(describe(name, version, *lines))
        (folder / "direct_url.json").write_text(json.dumps({"url": tmp_path.as_uri(), "dir_info": {}}))
    with zipfile.ZipFile("shop.whl", "w") as wheel:
        wheel.writestr("shop-1.dist-info/METADATA", describe("shop", "1", "Requires-Dist: widget>=1"))
    (tmp_path / "lock").write_text(LOCK, encoding="utf-16")
    assert run(["sbom", "python", "shop.whl", "--lock", "lock", "--environment", "env"]) == 0
    out = capsys.readouterr().out
    bom = json.loads(out)
    gadget, _, widget = bom["components"]
    assert [component["name"] for component in bom["components"]] == ["gadget", "inner", "widget"]
    assert gadget["properties"][0]["value"] == 'sys_platform == "win32"'
    assert widget["externalReferences"][0]["hashes"] == [{"alg": "SHA-256", "content": "a" * 64}]
    assert widget["licenses"][0]["license"]["id"] == "MIT"
    assert {"ref": "pkg:pypi/widget@1.0", "dependsOn": ["pkg:pypi/inner@3.0"]} in bom["dependencies"]
    assert [each for each in ("planted", str(tmp_path)) if each in out] == []


def test_a_wheel_without_a_lock_is_incomplete_and_reproducible(tmp_path, capsys):
    """The document and a warning say what it lacks."""
    with zipfile.ZipFile(tmp_path / "shop.whl", "w") as wheel:
        wheel.writestr("shop-1.dist-info/METADATA", describe("shop", "1", "Requires-Dist: widget"))
    first, second = [(run(["sbom", "python", str(tmp_path / "shop.whl")]), capsys.readouterr()) for _ in range(2)]
    assert first == second
    assert json.loads(first[1].out)["compositions"][0]["aggregate"] == "incomplete"
    assert "give --lock" in first[1].err


def test_the_time_is_that_of_the_variable_or_of_the_commit(tmp_path, monkeypatch, capsys):
    """Without both there is none, and a warning. The source's repository counts, wherever the command runs."""
    (source := tmp_path / "source").mkdir()
    with zipfile.ZipFile(source / "shop.whl", "w") as wheel:
        wheel.writestr("shop-1.dist-info/METADATA", describe("shop", "1"))
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("GIT_CEILING_DIRECTORIES", str(tmp_path.parent))

    def read_time(epoch):
        monkeypatch.setenv("SOURCE_DATE_EPOCH", epoch)
        code = run(["sbom", "python", "source/shop.whl"])
        out, err = capsys.readouterr()
        return code, json.loads(out)["metadata"].get("timestamp") if out else None, "SOURCE_DATE_EPOCH" in err

    assert read_time("") == (0, None, True)
    monkeypatch.setenv("GIT_COMMITTER_DATE", "2026-03-01T12:00:00+02:00")
    for command in ("init -q", "-c user.name=a -c user.email=a@example.test commit -q --allow-empty -m a"):
        subprocess.run(["git", *command.split()], cwd=source, check=True)
    assert read_time("") == (0, "2026-03-01T10:00:00Z", False)
    assert read_time("1790000000") == (0, "2026-09-21T14:13:20Z", False)
    assert read_time("0") == (0, "1970-01-01T00:00:00Z", False)
    malformed = ("yesterday", "-1", "1.5", "1790000000000")
    assert {read_time(epoch) for epoch in malformed} == {(0, "2026-03-01T10:00:00Z", True)}


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("widget>=1", "widget is not pinned"),
        ("widget==1.*", "widget is not pinned"),
        ("[[package]]", "not a requirement"),
        ("widget==1 --hash=sha256:12", "invalid hash"),
        ("-r other.txt", "includes another file"),
    ],
)
def test_no_line_of_a_lock_is_skipped(line, message, tmp_path):
    """The error names the line."""
    (tmp_path / "lock").write_text(f"a==1\n{line}\n")
    with pytest.raises(SightlineError, match=message) as raised:
        read_lock(tmp_path / "lock")
    assert raised.value.where.endswith("lock:2")


def test_a_missing_syft_is_named(tmp_path, monkeypatch, capsys):
    """With the command that installs it."""
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.delenv("SIGHTLINE_SYFT", raising=False)
    assert run(["sbom", "image", "localhost:1/shop:1"]) == 2
    assert "conda install -c conda-forge syft" in capsys.readouterr().err


@pytest.mark.costly
@pytest.mark.real_servers
def test_an_image_is_read_from_a_registry_a_layout_and_an_archive(registry, tmp_path, monkeypatch, capsys):
    """All have the package and no path of the machine, and a second run gives the same bytes."""
    require("syft")
    monkeypatch.setenv("SIGHTLINE_SYFT", need("syft"))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    image, outputs = registry.push("sbom/shop", files=IMAGE), []
    for form in ("oci", "tarball"):
        pull = [need("crane"), "pull", f"--format={form}", image, tmp_path / form]
        subprocess.run(pull, env={"HOME": os.fspath(tmp_path)}, check=True)
    for source in (image, image, tmp_path / "oci", tmp_path / "tarball"):
        assert run(["sbom", "image", str(source)]) == 0
        outputs.append(capsys.readouterr().out)
    assert outputs[0] == outputs[1]
    assert all("pkg:deb/debian/libwidget@2.0-1" in output and str(tmp_path) not in output for output in outputs)


@pytest.mark.costly
@pytest.mark.real_servers
@pytest.mark.parametrize("form", ["registry", "layout"])
def test_an_index_is_described_by_platform(registry, tmp_path, monkeypatch, capsys, form):
    """The only platform needs no option. Of several, each is described or one is named; no error blames the login."""
    require("syft")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SIGHTLINE_SYFT", need("syft"))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "1790000000")

    def push(*architectures):
        name = "-".join(architectures)
        image = push_index(registry, f"sbom/{name}", *architectures)
        subprocess.run([need("crane"), "pull", "--format=oci", image, name], env={"HOME": str(tmp_path)}, check=True)
        return image if form == "registry" else name

    def summarise(text):
        bom = json.loads(text)
        assert bom["metadata"]["timestamp"] == "2026-09-21T14:13:20Z"
        return bom["metadata"]["properties"][-1]["value"], bom["components"][-1]["name"]

    def call(*arguments, code=0):
        result = run(["sbom", "image", *arguments])
        out, err = capsys.readouterr()
        assert (result, "docker login" in err) == (code, False), err
        return out, " ".join(err.split())

    arm = ("linux/arm64", "only-arm64")
    assert summarise(call(push("arm64"))[0]) == arm
    both = push("amd64", "arm64")
    assert summarise(call(both, "--platform=linux/arm64")[0]) == arm
    assert "the image is for linux/amd64, linux/arm64, and only" in call(both)[1]
    call(both, "--out-dir=sboms")
    written = {file.name: summarise(file.read_text()) for file in (tmp_path / "sboms").iterdir()}
    assert written == {"linux-amd64.json": ("linux/amd64", "only-amd64"), "linux-arm64.json": arm}
    assert "linux/amd64, linux/arm64" in call(both, "--platform=linux/s390x", code=2)[1]
    assert "linux/ppc64le, linux/s390x" in call(push("ppc64le", "s390x"), code=2)[1]
    call(f"{registry.host}/sbom/missing:1", code=2)
