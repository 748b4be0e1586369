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
    assert [each for each in ("planted", str(tmp_path), "timestamp") if each in out] == []


def test_a_wheel_without_a_lock_is_incomplete_and_reproducible(tmp_path, capsys):
    """The document and a warning say what it lacks."""
    with zipfile.ZipFile(tmp_path / "shop.whl", "w") as wheel:
        wheel.writestr("shop-1.dist-info/METADATA", describe("shop", "1", "Requires-Dist: widget"))
    first, second = [(run(["sbom", "python", str(tmp_path / "shop.whl")]), capsys.readouterr()) for _ in range(2)]
    assert first == second
    assert json.loads(first[1].out)["compositions"][0]["aggregate"] == "incomplete"
    assert "give --lock" in first[1].err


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


@pytest.mark.extended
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
