"""How the reports of each tool show what they are about."""

import subprocess

import pytest

from tests.compliance.development.github import ago
from tests.signing.sbom.documents import write_sbom

SOURCE = {"main.go": "", "src/shop/app.py": "", "requirements.txt": "flask==3.0\nrich==1.0\n"}


def judge(shop, check):
    result = shop.run(check)
    return "failed" if result.problems else "declared" if result.list_unproven(shop.now.date()) else "proven"


def listing(*uris):
    return {"artifacts": [{"location": {"uri": uri}} for uri in uris]}


def write_sarif(shop, tool, fields, **analysis):
    run = {"tool": {"driver": {"name": tool}}, "invocations": [{}], "results": []} | fields
    shop.write(SOURCE | {"a.sarif": {"version": "2.1.0", "runs": [run]}}, source=".", analysis=analysis)


OWN = listing("main.go")


@pytest.mark.parametrize(
    ("tool", "fields", "tools", "verdict"),
    [
        ("ruff", listing("file:///build/src/shop/app.py", "file:///build/main.go"), [], "proven"),
        ("Bandit", {"properties": {"metrics": {"_totals": {}, ".\\shop\\app.py": {"loc": 1}}}}, [], "proven"),
        ("Bandit", {"properties": {"metrics": {"_totals": {"loc": 0}}}}, [], "failed"),
        ("Semgrep OSS", {}, [], "declared"),
        ("gosec", listing("cmd/other/main.go"), [], "failed"),
        ("gosec", listing("main.go", "a.go", "b.go"), [], "declared"),
        ("CodeQL", OWN | {"invocations": [{"toolExecutionNotifications": [{"level": "error"}]}]}, [], "failed"),
        ("CodeQL", OWN | {"invocations": [{"toolExecutionNotifications": [{"level": "note"}]}]}, [], "proven"),
        ("CodeQL", OWN | {"results": [{"level": "error", "suppressions": [{}]}]}, [], "declared"),
        ("CodeQL", OWN, ["semgrep"], "failed"),
        ("Scorecard", OWN, [], "failed"),
        ("Scorecard", OWN, ["Scorecard"], "declared"),
        ("TruffleHog", OWN, [], "declared"),
        ("Own Analyser", OWN, ["own analyser"], "proven"),
    ],
)
def test_static_analysis_needs_an_analyser_of_these_files(tool, fields, tools, verdict, shop):
    """A contradiction fails, and silence is declared."""
    write_sarif(shop, tool, fields, static=["a.sarif"], tools=tools)
    assert judge(shop, "static-analysis") == verdict


def test_a_repository_is_known_by_a_remote_or_its_commit(shop):
    """The names of files do not outweigh it."""
    commit = shop.write(SOURCE).commit()
    subprocess.run(["git", "-C", shop.root, "remote", "add", "origin", "git@git.test:Acme/shop.git"], check=True)
    for name, revision, verdict in (("acme", "", "proven"), ("other", "", "failed"), ("other", commit, "proven")):
        origin = {"repositoryUri": f"https://git.test/{name}/shop", "revisionId": revision}
        write_sarif(shop, "gosec", OWN | {"versionControlProvenance": [origin]}, static=["a.sarif"])
        assert judge(shop, "static-analysis") == verdict


@pytest.mark.parametrize(("tool", "fields"), [("ruff", {}), ("unknown", OWN)])
def test_a_static_report_is_no_dynamic_analysis(tool, fields, shop):
    """The tool or its files show it."""
    write_sarif(shop, tool, fields, dynamic=["a.sarif"])
    assert "tested no running application" in shop.problems("dynamic-analysis")[0]


@pytest.mark.parametrize(
    ("file", "classname", "verdict"),
    [
        ("tests/test_cart.py", "tests.test_cart.TestTotal", "proven"),
        ("src/test/java/com/shop/CartTest.java", "com.shop.CartTest$Inner", "proven"),
        ("pkg/cart/total_test.go", "example.test/shop/pkg/cart", "proven"),
        ("src/cart.spec.ts", "src/cart.spec.ts", "proven"),
        ("tests/test_cart.py", "tests.test_other", "declared"),
    ],
)
def test_tests_are_known_by_their_files(file, classname, verdict, shop):
    """Runners name them in different ways."""
    report = f'<testsuite><testcase classname="{classname}" name="a"/></testsuite>'
    assert (
        judge(shop.write({file: "", "a.xml": report}, source=".", tests={"reports": ["a.xml"]}), "tests-pass")
        == verdict
    )


@pytest.mark.parametrize(
    ("target", "versions", "verdict"),
    [
        ("registry.test:5000/acme/shop:1.2@sha256:abc", (), "proven"),
        ("registry.test/acme/web:1", (), "proven"),
        ("registry.test/other/web:1", (), "failed"),
        ("shopping", (), "failed"),
        (".", (), "declared"),
        (".", ("flask@3.0", "rich@1.0"), "proven"),
        (".", ("flask@3.0", "rich@0.9"), "declared"),
        (".", ("django@5.0",), "failed"),
    ],
)
def test_a_scan_is_known_by_its_name_or_its_packages(target, versions, verdict, shop):
    """The summary names what was scanned."""
    part = {"Class": "lang-pkgs", "Packages": [{"Identifier": {"PURL": f"pkg:pypi/{name}"}} for name in versions]}
    scan = {"SchemaVersion": 2, "CreatedAt": ago(shop.now, 1), "ArtifactName": target, "Results": [part]}
    shop.write(
        SOURCE | {"a.json": scan},
        source=".",
        aliases=["acme/web"],
        vulnerabilities={"scans": {"pkg:pypi/shop": "a.json"}},
    )
    assert judge(shop, "vulnerability-triage") == verdict
    assert f"(scanned: {target})" in shop.run("vulnerability-scans").summary


def test_pip_audit_is_known_by_its_packages(shop):
    """It states no severity, so each vulnerability is serious."""
    audited = [
        {"name": "flask", "version": "3.0", "vulns": [{"id": "PYSEC-1"}]},
        {"name": "rich", "version": "1.0", "vulns": []},
    ]
    shop.write(
        SOURCE | {"a.json": {"dependencies": audited}}, source=".", vulnerabilities={"scans": {"shop": "a.json"}}
    )
    assert judge(shop, "vulnerability-scans") == "proven"
    assert shop.problems("vulnerability-triage")[0].startswith("PYSEC-1: not assessed for flask")
    assert judge(shop.write({"api/requirements.txt": "django==5.0"}), "vulnerability-scans") == "declared"


@pytest.mark.parametrize(("root", "verdict"), [("pypi/shop@1", "proven"), ("pypi/other@1", "declared")])
def test_an_sbom_with_the_locked_packages_must_not_name_another_product(root, verdict, shop):
    """Without `shipped`, the locks of the source code count."""
    write_sbom(shop.root / "a.json", "pypi/flask@3.0", "pypi/rich@1.0", root=root)
    assert (
        judge(shop.write(SOURCE, source=".", aliases=["shop"], dependencies={"sboms": ["a.json"]}), "sbom-complete")
        == verdict
    )


def test_each_score_reaches_only_its_controls(shop):
    """Neither -1 nor a tool that Scorecard did not recognise is a verdict."""
    scores = {"Security-Policy": 8, "Token-Permissions": 7, "Branch-Protection": -1, "Fuzzing": 0, "Maintained": 0}
    results = {"date": "2026-06-14", "repo": {"name": "github.com/acme/shop"}}
    results["checks"] = [{"name": name, "score": score} for name, score in scores.items()]
    shop.write({"a.json": results}, scorecard={"results": "a.json"}, github={"repository": "acme/shop"})
    assert shop.run("scorecard").controls == {"ssdf:RV.1.3": "passed", "ssdf:PO.3.2": "failed"}
