"""`sightline sbom diff`."""

import json
import random

import pytest

from sightline_core.cli import run
from sightline_signing.sbom.diff import compare_versions
from tests.signing.sbom.documents import make_component, write_sbom


def test_each_kind_of_difference_is_found(tmp_path, capsys):
    """Spelling, qualifiers, a version that stays beside a new one, and the artifact's own version are none."""
    same = ["npm/two@1.0.0"]
    old = [make_component("pypi/h@1", digest="a"), make_component("pypi/l@1", "MIT"), "pypi/up@1.9", "pypi/down@2"]
    new = [make_component("pypi/h@1", digest="b"), make_component("pypi/l@1", "GPL-3.0"), "pypi/up@1.10", "pypi/down@1"]
    old += ["pypi/gone@1", "pypi/A.b@1", "deb/debian/c@1?distro=debian-12", *same]
    new += ["npm/two@2.0.0", "pypi/a-b@1", "deb/debian/c@1?distro=debian-13", *same]
    files = write_sbom(tmp_path / "a", *old), write_sbom(tmp_path / "b", *new, root="pypi/shop@2", attested=True)
    assert run(["sbom", "diff", *files, "--json"]) == 1
    (artifact,) = json.loads(capsys.readouterr().out)["data"]["artifacts"]
    assert [(change["kind"], change["package"].rpartition("/")[2]) for change in artifact["changes"]] == [
        ("hash changed", "h"),
        ("downgraded", "down"),
        ("licence changed", "l"),
        ("added", "two"),
        ("removed", "gone"),
        ("upgraded", "up"),
    ]


def test_releases_are_paired_by_what_their_sboms_describe(tmp_path, capsys):
    """The names of the files do not matter, and a missing SBOM is a difference."""
    write_sbom(tmp_path / "old/shop-1.json", "pypi/a@1")
    write_sbom(tmp_path / "new/other.sbom.sigstore.json", "pypi/a@1", root="pypi/shop@2", attested=True)
    arguments = ["sbom", "diff", str(tmp_path / "old"), str(tmp_path / "new")]
    assert run(arguments) == 0
    write_sbom(tmp_path / "old/cart.json", root="pypi/cart@1")
    assert run(arguments) == 1
    assert "pkg:pypi/cart: only in the old release" in capsys.readouterr().out


def test_spdx_is_compared_with_cyclonedx(tmp_path):
    """By package URL."""
    package = {"name": "a", "externalRefs": [{"referenceType": "purl", "referenceLocator": "pkg:pypi/a@1"}]}
    (tmp_path / "a").write_text(json.dumps({"spdxVersion": "SPDX-2.3", "packages": [package]}))
    assert run(["sbom", "diff", str(tmp_path / "a"), write_sbom(tmp_path / "b", "pypi/a@1")]) == 0


def test_names_stay_text_in_markdown(tmp_path, capsys):
    """They end neither a cell nor a row."""
    files = write_sbom(tmp_path / "a"), write_sbom(tmp_path / "b", {"name": "a|b\n# <i>"})
    assert run(["sbom", "diff", *files, "--format", "markdown"]) == 1
    assert "| added | `a\\|b # <i>` |" in capsys.readouterr().out


@pytest.mark.parametrize(
    "text", ["", "<bom/>", "[]", "[" * 9999, '{"bomFormat": "CycloneDX", "components": [1]}', '{"predicateType": "a"}']
)
def test_what_is_no_sbom_is_not_an_empty_one(text, tmp_path, capsys):
    """The error names the file."""
    (tmp_path / "bad").write_text(text)
    assert run(["sbom", "diff", str(tmp_path / "bad"), write_sbom(tmp_path / "b")]) == 2
    assert f"--> {tmp_path}/bad" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("kind", "earlier", "later"),
    [
        ("pypi", "1.0rc1", "1.0"),
        ("deb", "2.0~rc1-1", "2.0-1"),
        ("deb", "9.0-1", "1:1.0-1"),
        ("deb", "1.0-1", "1.0-1+deb12u1"),
        ("apk", "1.2_rc1-r9", "1.2-r0"),
        ("npm", "1.0.0-beta.2", "1.0.0"),
        ("golang", "v1.9.0", "v1.10.0"),
        ("maven", "2.0-SNAPSHOT", "2.0"),
        ("maven", "6.0.0-M1", "6.0.0-RC1"),
        ("composer", "1.0.0-dev", "1.0.0-alpha1"),
        ("composer", "1.0.0-beta10", "1.0.0-RC1"),
        ("composer", "2.4.6", "2.4.6-p1"),
        ("apk", "1.2_p1-r0", "1.2.1-r0"),
        ("rpm", "1.0-1.el8_9", "1.0-1.el8.10"),
        ("gem", "1.0.0.pre", "1.0.0"),
        ("nuget", "1.0.0.9", "1.0.0.10"),
        ("golang", "go1.24rc1", "go1.24.0"),
        ("generic", "1.9", "1.10"),
    ],
)
def test_versions_have_the_order_of_their_ecosystem(kind, earlier, later):
    """In both directions."""
    assert [compare_versions(f"pkg:{kind}/a", *pair) for pair in ((earlier, later), (later, earlier))] == [1, -1]


def test_an_unknown_order_is_not_guessed():
    assert compare_versions("pkg:generic/a", "1.0-M1", "1.0") == 0
    generator = random.Random(1)
    for kind in ("alpm", "apk", "composer", "conan", "deb", "gem", "maven", "npm", "nuget", "rpm") * 30:
        old, new = ("1" + "".join(generator.choices("019.-_+~:aé ", k=5)) for _ in range(2))
        assert compare_versions(f"pkg:{kind}/a", old, new) == -compare_versions(f"pkg:{kind}/a", new, old)


def list_changes(capsys, *files):
    run(["sbom", "diff", *files, "--json"])
    return json.loads(capsys.readouterr().out)["data"]["artifacts"][0]["changes"]


def write_spdx(file, *packages, **fields):
    listed = [
        {"name": "a", "externalRefs": [{"referenceType": "purl", "referenceLocator": f"pkg:{purl}"}], **more}
        for purl, more in packages
    ]
    file.write_text(json.dumps({"spdxVersion": "SPDX-2.3", "packages": listed, **fields}))
    return str(file)


@pytest.mark.parametrize(
    ("old", "new", "is_changed"),
    [
        ("1", "1?repository_url=https://ci:secret%40x.test", True),
        ("1?repository_url=https://x.test/ours", "2?repository_url=https://x.test/theirs", True),
        ("1?repository_url=https://x.test", "1?repository_url=https://x.test/", False),
        ("1?vcs_url=https://x.test/o/a%40aaa", "1?vcs_url=https://x.test/o/a%40bbb", True),
        ("1?vcs_url=https://x.test/o/a.git%40aaa", "2?vcs_url=https://x.test/o/a%40release/2", False),
        ("1?vcs_url=ssh://git%40x.test/o/a%40aaa", "2?vcs_url=ssh://git%40x.test/fork/a%40bbb", True),
        ("1?download_url=https://x.test/3f/a-1.zip", "2?download_url=https://x.test/9c/a-2.zip", False),
        ("1?download_url=https://x.test/o/b/archive/1.zip", "2?download_url=https://x.test/p/b/archive/2.zip", True),
    ],
)
def test_another_origin_comes_first(tmp_path, capsys, old, new, is_changed):
    files = write_sbom(tmp_path / "a", f"pypi/a@{old}"), write_sbom(tmp_path / "b", f"pypi/a@{new}")
    changes = list_changes(capsys, *files)
    assert [change["kind"] for change in changes] == ["origin changed"] * is_changed + ["upgraded"] * (new[0] == "2")
    assert "secret" not in str(changes)


def test_a_download_location_is_an_origin_if_both_have_one(tmp_path, capsys):
    ours, theirs, unknown = (
        write_spdx(tmp_path / str(index), ("npm/a@1", {"downloadLocation": url}))
        for index, url in enumerate(("https://x.test/a/-/a-1.tgz", "https://y.test/a/-/a-1.tgz", "NOASSERTION"))
    )
    assert [change["added"] for change in list_changes(capsys, ours, theirs)] == [["https://y.test/a"]]
    assert list_changes(capsys, ours, unknown) == []


def test_a_downgrade_in_one_of_several_programs(tmp_path, capsys):
    old = [
        make_component(f"golang/stdlib@{version}") | {"properties": [{"name": "syft:location:0:path", "value": path}]}
        for path, version in {"/a": "1.22.1", "/b": "1.24.1", "/c": "1.24.1"}.items()
    ]
    new = [
        (f"golang/stdlib@{version}", {"sourceInfo": f"acquired package info from go module information: {path}"})
        for path, version in {"/a": "1.22.1", "/b": "1.22.1", "/c": "1.24.1"}.items()
    ]
    (change,) = list_changes(capsys, write_sbom(tmp_path / "a", *old), write_spdx(tmp_path / "b", *new))
    assert (change["kind"], change["locations"]) == ("downgraded", ["/b"])


@pytest.mark.parametrize(
    ("listed", "expression", "is_changed"),
    [
        (["Apache-2.0 OR MIT"], "(MIT OR Apache-2.0)", False),
        (["MIT", "ISC", "MIT/X11"], "ISC AND (LicenseRef-MIT-X11 AND MIT)", False),
        (["Our (own) terms"], "LicenseRef-1", False),
        (["GPL-2.0-only WITH GCC-exception-2.0"], "(GPL-2.0-only WITH GCC-exception-2.0)", False),
        (["MIT", "ISC"], "ISC OR MIT", True),
        (["GPL-2.0"], "GPL-2.0+", True),
        (["()", "AND", "MIT OR"], "MIT", True),
    ],
)
def test_two_formats_of_the_same_content(tmp_path, capsys, listed, expression, is_changed):
    package = make_component("pypi/a@1") | {"licenses": [{"expression": text} for text in listed]}
    others = {"type": "file", "name": "/src/RECORD"}, {"type": "operating-system", "name": "debian"}
    spdx = write_spdx(
        tmp_path / "b",
        ("pypi/a@1", {"licenseDeclared": expression}),
        files=[{"fileName": "RECORD"}],
        hasExtractedLicensingInfos=[{"licenseId": "LicenseRef-1", "name": "Our (own) terms"}],
    )
    changes = list_changes(capsys, write_sbom(tmp_path / "a", package, *others), spdx)
    assert [change["kind"] for change in changes] == ["licence changed"] * is_changed


def test_files_are_compared_within_each_format(tmp_path, capsys):
    cyclonedx = write_sbom(tmp_path / "a"), write_sbom(tmp_path / "b", {"type": "file", "name": "run.sh"})
    spdx = write_spdx(tmp_path / "c"), write_spdx(tmp_path / "d", files=[{"fileName": "run.sh"}])
    for files in (cyclonedx, spdx):
        assert [(change["kind"], change["package"]) for change in list_changes(capsys, *files)] == [("added", "run.sh")]
