"""`sightline sbom diff`."""

import json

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
    ],
)
def test_versions_have_the_order_of_their_ecosystem(kind, earlier, later):
    """In both directions."""
    assert [compare_versions(f"pkg:{kind}/a", *pair) for pair in ((earlier, later), (later, earlier))] == [1, -1]
