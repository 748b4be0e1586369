"""`sightline sbom scan`, and VEX."""

import json
from datetime import UTC, datetime, timedelta

import pytest

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_signing.sbom.reader import read_sbom
from sightline_signing.sbom.scanner import Scan, Vulnerability, apply_vex
from sightline_signing.sbom.vex import read_vex
from tests.signing.sbom.advisories import install_database
from tests.signing.sbom.documents import write_sbom
from tests.support.servers.fixtures import require
from tests.support.servers.program import need

WIDGET = Vulnerability("GHSA-test-0001", ("CVE-0000-0001",), "critical", "widget", "1.0", "pkg:pypi/widget@1.0", ())


def write_vex(file, *changes):
    """Write a document with a statement for each change of one that suppresses the vulnerability of widget."""
    usual = {"vulnerability": {"name": "CVE-0000-0001"}, "products": [{"@id": "pkg:pypi/widget"}]}
    usual |= {"status": "not_affected", "justification": "vulnerable_code_not_present"}
    head = {"@context": "https://openvex.dev/ns/v0.2.0", "timestamp": "2026-01-01T00:00:00Z"}
    file.write_text(json.dumps(head | {"statements": [usual | change for change in changes]}))
    return file


def name_product(product, part=""):
    """Return the change of a statement to another product."""
    return {"products": [{"@id": f"pkg:pypi/{product}", "subcomponents": [{"@id": f"pkg:pypi/{part}"}] * bool(part)}]}


@pytest.mark.parametrize(
    ("changes", "suppressed"),
    [
        ([{}], True),
        ([{"status": "fixed"}], True),
        ([name_product("shop@1", "widget@1.0")], True),
        ([name_product("shop@1", "gadget")], False),
        ([name_product("shop@2", "widget")], False),
        ([name_product("widget@1.1")], False),
        ([{"vulnerability": {"name": "CVE-0000-0002"}}], False),
        ([{"status": "under_investigation"}], False),
        ([{"status": "affected", "timestamp": "2026-02-01T00:00:00Z"}, {}], False),
        ([{"status": "affected", "timestamp": "2025-02-01T00:00:00Z"}, {}], True),
    ],
)
def test_only_the_latest_statement_about_this_product_suppresses(changes, suppressed, tmp_path):
    """A vulnerability may be named by an alias."""
    write_sbom(tmp_path / "sbom")
    scan = Scan("1", datetime.now(UTC), 1, (WIDGET,), ())
    assessed = apply_vex(scan, read_sbom(tmp_path / "sbom"), read_vex(write_vex(tmp_path / "vex", *changes)))
    assert assessed.vulnerabilities[0].suppressed is suppressed


@pytest.mark.parametrize("change", [{"justification": ""}, {"status": "ignored"}, {"products": []}, {"timestamp": "a"}])
def test_an_incomplete_statement_is_refused(change, tmp_path):
    """Nothing is suppressed without a product and a reason."""
    with pytest.raises(SightlineError, match="invalid VEX statement"):
        read_vex(write_vex(tmp_path / "vex", change))


@pytest.mark.real_servers
def test_grype_scans_only_with_current_data(tmp_path, monkeypatch, capsys):
    """Without a database or with a stale one there is no result; with one, VEX and --fail-on decide the exit code."""
    require("grype")
    variables = {"SIGHTLINE_GRYPE": need("grype"), "GRYPE_DB_CACHE_DIR": str(tmp_path / "cache")}
    for name, value in (
        variables | {"GRYPE_ONLY_NOTFIXED": "true", "GRYPE_DB_UPDATE_URL": "http://127.0.0.1:1"}
    ).items():
        monkeypatch.setenv(name, value)
    scan = ["sbom", "scan", write_sbom(tmp_path / "sbom", "pypi/widget@1.0", root="pypi/gadget@2", attested=True)]
    assert run(scan) == 2
    assert "no usable vulnerability database" in capsys.readouterr().err
    install_database(tmp_path, datetime.now(UTC) - timedelta(days=6))
    assert run(scan) == 2
    assert "stale" in capsys.readouterr().err
    scan += ["--max-age", "7d", "--fail-on", "high"]
    assert run(scan) == 1
    assert "critical  GHSA-test-0001  widget 1.0  fixed in 1.2.0" in capsys.readouterr().out
    assert run([*scan, "--vex", str(write_vex(tmp_path / "vex", {})), "-o", str(tmp_path / "out")]) == 0
    assert "not_affected  vulnerable_code_not_present" in capsys.readouterr().out
    text = (tmp_path / "out").read_text()
    result = json.loads(text)["scanner"]["result"]
    assert [each["package"] for each in (*result["vulnerabilities"], *result["suppressed"])] == ["gadget", "widget"]
    assert str(tmp_path) not in text
