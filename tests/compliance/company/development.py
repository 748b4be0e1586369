"""The company's source code, reports, releases and GitHub repository, all below `development/`."""

import hashlib
import json
import shutil
from datetime import timedelta

from sightline_signing import intoto
from sightline_signing.predicates import PROVENANCE, SBOM
from tests.compliance.development import github
from tests.compliance.development.github import PAGE, REF, RULES, ago, sha
from tests.signing.release.publisher import COMMIT, Publisher

FOLDER = "development"
BUILDER = "https://builds.example.test/hosted"
WHEEL = "release/shop.whl"
WORKFLOW = "source/.github/workflows/ci.yml"
PACKAGES = {"widget": "1.0", "gadget": "2.1"}
SUITES = ("security", "abuse", "fuzz", "regression", "stress")
SCORED = """Branch-Protection Code-Review Dangerous-Workflow Dependency-Update-Tool Fuzzing Pinned-Dependencies SAST
Security-Policy Token-Permissions Vulnerabilities"""
SOURCE = {
    ".github/CODEOWNERS": "* @example/developers\n",
    ".github/workflows/ci.yml": f"""\
on: [pull_request]
permissions: {{contents: read}}
jobs:
  analyse:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@{sha(50)}
      - run: echo "$TITLE"
        env:
          TITLE: ${{{{ github.event.pull_request.title }}}}
""",
    "SECURITY.md": "Report vulnerabilities to security@example.test.\n",
    "renovate.json": '{"extends": ["config:recommended"]}\n',
    "Dockerfile": f"FROM python:3.11-slim@sha256:{'a' * 64}\nCOPY shop.py .\n",
    "requirements.txt": "".join(f"{name}=={version} --hash=sha256:{'b' * 64}\n" for name, version in PACKAGES.items()),
    "shop.py": 'import os\n\nTOKEN = os.environ["TOKEN"]\n',
    **{f"tests/{name}.py": "pass\n" for name in (*SUITES, "cart")},
}


def build(root, now):
    """Write the files, and return the section `development`."""
    folder = root / FOLDER
    for name, text in SOURCE.items():
        _write(folder / "source" / name, text)
    components = [
        {"name": name, "version": version, "purl": f"pkg:pypi/{name}@{version}", "licenses": [{"expression": "MIT"}]}
        for name, version in PACKAGES.items()
    ]
    sbom = {"bomFormat": "CycloneDX", "specVersion": "1.6", "components": components}
    _write(folder / "sbom.json", sbom)
    _publish(folder, sbom)
    _write_reports(folder, now)
    _write_scans(folder, now)
    for name, version in PACKAGES.items():
        files = [(version, 800), ("9.0", 20)]
        listed = [{"filename": f"{name}-{each}.tar.gz", "upload-time": ago(now, days)} for each, days in files]
        _write(folder / f"pypi/{name}.json", {"name": name, "files": listed})
    _write(folder / "github.json", github.save(github.describe_repository(now), now))
    return {
        "source": f"{FOLDER}/source",
        "github": github.SETTINGS | {"responses": f"{FOLDER}/github.json"},
        "releases": {
            "policy": f"{FOLDER}/signing.yaml",
            "files": [f"{FOLDER}/release/*.whl"],
            "archive": [f"{FOLDER}/archive/*"],
            "rebuild": f"{FOLDER}/rebuild",
        },
        "dependencies": {
            "sboms": [f"{FOLDER}/sbom.json"],
            "shipped": [f"{FOLDER}/source/requirements.txt"],
            "licences": ["MIT", "Apache-2.0"],
            "pypi": f"{FOLDER}/pypi",
        },
        "vulnerabilities": {"scans": {"pkg:pypi/shop": f"{FOLDER}/scans/*.json"}, "vex": [f"{FOLDER}/vex.json"]},
        "tests": {
            "reports": [f"{FOLDER}/junit.xml"],
            "coverage": [f"{FOLDER}/coverage.xml"],
            **{name: [f"tests.{name}.*"] for name in SUITES},
            "requirements": {"Sessions expire": ["*.test_session_expires"]},
            "threats": {"A customer reads another's order": ["*.test_foreign_order"]},
        },
        "analysis": {
            "static": [f"{FOLDER}/static.sarif"],
            "dynamic": [f"{FOLDER}/dynamic.sarif"],
            "targets": ["shop.test"],
        },
        "scorecard": {"results": f"{FOLDER}/scorecard.json"},
    }


def _write(file, content):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(content if isinstance(content, str) else json.dumps(content))


def _publish(folder, sbom):
    publisher = Publisher(folder)
    with (folder / "signing.yaml").open("a") as policy:
        policy.write(f"builders: [{{id: '{BUILDER}', signers: [ci], max_level: 2}}]\n")
    (folder / "archive").mkdir()
    publisher.publish("archive/1.1.0", version="1.1.0")
    for name in (WHEEL, "rebuild/shop.whl"):
        _write(folder / name, "shop 1.2.0\n")
    publisher.sign(folder / WHEEL)
    source = {"uri": "git+https://git.example.test/shop@refs/tags/v1.2.0", "digest": {"gitCommit": COMMIT}}
    definition = {"buildType": f"{BUILDER}/v1", "externalParameters": {}, "resolvedDependencies": [source]}
    provenance = {"buildDefinition": definition, "runDetails": {"builder": {"id": BUILDER}}}
    subject = {"name": "shop.whl", "digest": {"sha256": hashlib.sha256((folder / WHEEL).read_bytes()).hexdigest()}}
    for name, kind, predicate in (("provenance", PROVENANCE, provenance), ("sbom", SBOM, sbom)):
        statement = {"_type": intoto.STATEMENT, "subject": [subject], "predicateType": kind, "predicate": predicate}
        _write(
            folder / f"{WHEEL}.{name}.sigstore.json", publisher.holder.sign_statement(json.dumps(statement).encode())
        )


def _write_reports(folder, now):
    tests = [(name, "test_first") for name in (*SUITES, "cart")]
    tests += [("sessions", "test_session_expires"), ("orders", "test_foreign_order")]
    cases = "".join(f'<testcase classname="tests.{module}" name="{name}"/>' for module, name in tests)
    _write(folder / "junit.xml", f'<testsuites><testsuite timestamp="{ago(now, 1)}">{cases}</testsuite></testsuites>')
    lines = "".join(f'<line number="{number}" hits="{int(number > 1)}"/>' for number in range(1, 11))
    package = f'<package name="."><classes><class filename="shop.py"><lines>{lines}</lines></class></classes></package>'
    time = int((now - timedelta(days=1)).timestamp() * 1000)
    _write(folder / "coverage.xml", f'<coverage timestamp="{time}"><packages>{package}</packages></coverage>')
    scores = [{"name": name, "score": 10} for name in SCORED.split()]
    _write(
        folder / "scorecard.json", {"date": ago(now, 1), "repo": {"name": "github.com/example/shop"}, "checks": scores}
    )
    for name, tool, uri in (("static", "Semgrep OSS", "shop.py"), ("dynamic", "ZAP", "https://shop.test/cart")):
        place = {"physicalLocation": {"artifactLocation": {"uri": uri}, "region": {"startLine": 3}}}
        run = {
            "tool": {"driver": {"name": tool, "version": "1.0"}},
            "invocations": [{"executionSuccessful": True, "endTimeUtc": ago(now, 1)}],
            "results": [{"ruleId": "R1", "level": "warning", "message": {"text": "x"}, "locations": [place]}],
        }
        _write(folder / f"{name}.sarif", {"version": "2.1.0", "runs": [run]})


def _write_scans(folder, now):
    """A high vulnerability appeared between the two scans, and was assessed."""
    found = {"id": "CVE-0000-0001", "severity": "high", "package": "widget", "purl": "pkg:pypi/widget@1.0"}
    for name, days, listed in (("earlier", 20, []), ("latest", 1, [found])):
        result = {"checked": 2, "subject": "pkg:pypi/shop", "vulnerabilities": listed, "suppressed": []}
        scanner = {"uri": "pkg:github/anchore/grype@v0.110.0", "db": {"version": ago(now, days + 1)}, "result": result}
        _write(folder / f"scans/{name}.json", {"scanner": scanner, "metadata": {"scanStartedOn": ago(now, days)}})
    statement = {"vulnerability": {"name": found["id"]}, "products": [{"@id": "pkg:pypi/shop"}], "status": "affected"}
    vex = {"@context": "https://openvex.dev/ns/v0.2.0", "timestamp": ago(now, 1), "statements": [statement]}
    _write(folder / "vex.json", vex)


def _replace(name, old, new):
    """Return a violation that replaces text. A number stands for the time of that many days ago."""

    def violate(root, now):
        file = root / FOLDER / name
        before, after = (each if isinstance(each, str) else ago(now, each) for each in (old, new))
        assert before in file.read_text()
        file.write_text(file.read_text().replace(before, after))

    return violate


def _remove(name):
    return lambda root, _now: (root / FOLDER / name).unlink()


def _skip(name):
    return _replace("junit.xml", f"{name}/>", f"{name}><skipped/></testcase>")


def _answer(path, change):
    """Return a violation that changes the body of one of GitHub's responses in place."""

    def violate(root, now):
        saved = json.loads((root / FOLDER / "github.json").read_text())
        change(saved["responses"][github.locate(path)]["body"], now)
        _write(root / FOLDER / "github.json", saved)

    return violate


def _backdate(path):
    return _answer(path, lambda body, now: body[0].update(created_at=ago(now, 100)))


def _sign_other_file(root, _now):
    shutil.copy(root / FOLDER / "archive/1.1.0/shop.whl.sigstore.json", root / FOLDER / f"{WHEEL}.sigstore.json")


VIOLATIONS = {
    "release-signatures": _sign_other_file,
    "build-provenance": _replace("signing.yaml", BUILDER, "https://builds.example.test/other"),
    "sbom-signed": _remove(f"{WHEEL}.sbom.sigstore.json"),
    "release-archive": _replace("archive/1.1.0/shop.tgz", "1.1.0", "1.1.1"),
    "reproducible-build": _replace("rebuild/shop.whl", "1.2.0", "1.2.0 built on Monday"),
    "sbom-complete": _replace(
        "sbom.json", '[{"name"', '[{"name": "blob", "licenses": [{"expression": "MIT"}]}, {"name"'
    ),
    "dependency-licences": _replace("sbom.json", '"MIT"', '"MIT AND SSPL-1.0"'),
    "locked-dependencies": _replace("source/requirements.txt", f"1.0 --hash=sha256:{'b' * 64}", "1.0"),
    "dependency-age": _replace("pypi/widget.json", 20, 400),
    "base-images": _replace("source/Dockerfile", f"@sha256:{'a' * 64}", ""),
    "vulnerability-scans": _replace("scans/latest.json", 2, 40),
    "vulnerability-triage": _replace("vex.json", '"affected"', '"under_investigation"'),
    "vulnerability-deadlines": _replace("scans/latest.json", '"high"', '"critical"'),
    "tests-pass": _replace("junit.xml", 'cart" name="test_first"/>', 'cart" name="test_first"><failure/></testcase>'),
    "test-coverage": _replace("coverage.xml", 'hits="1"', 'hits="0"'),
    **{f"{name}-tests": _skip(f'{name}" name="test_first"') for name in SUITES},
    "requirement-tests": _replace("junit.xml", "test_session_expires", "test_renamed"),
    "threat-tests": _skip('"test_foreign_order"'),
    "static-analysis": _replace("static.sarif", '"warning"', '"error"'),
    "dynamic-analysis": _replace("dynamic.sarif", 1, 60),
    "scorecard": _replace("scorecard.json", 1, 60),
    "pinned-actions": _replace(WORKFLOW, sha(50), "v5"),
    "workflow-permissions": _replace(WORKFLOW, "{contents: read}", "write-all"),
    "workflow-injection": _replace(WORKFLOW, "$TITLE", "${{ env.TITLE }}"),
    "tracked-secrets": _replace("source/shop.py", 'os.environ["TOKEN"]', f'"ghp_{hashlib.sha256().hexdigest()[:36]}"'),
    "dependency-updates": _replace("source/renovate.json", "}", ""),
    "security-policy": _replace("source/SECURITY.md", "security@example.test", "us"),
    "code-owners": _replace("source/.github/CODEOWNERS", "* ", "*.py "),
    "branch-protection": _answer(RULES, lambda body, _now: body.pop()),
    "reviews-required": _answer(
        RULES, lambda body, _now: body[0]["parameters"].update(required_approving_review_count=0)
    ),
    "reviews-given": _answer(f"/pulls/1/reviews?{PAGE}", lambda body, _now: body[0].update(state="COMMENTED")),
    "required-checks": _answer(RULES, lambda body, _now: body.pop(1)),
    "required-checks-passed": _answer(
        f"/commits/{sha(11)}/check-runs?{PAGE}", lambda body, _now: body["check_runs"][0].update(conclusion="failure")
    ),
    "two-factor": _answer("/orgs/example", lambda body, _now: body.update(two_factor_requirement_enabled=False)),
    "repository-access": _answer(
        f"/collaborators?{PAGE}", lambda body, _now: body.extend(github.person(each, admin=True) for each in (4, 5))
    ),
    "deployment-environments": _replace("github.json", '"prevent_self_review": true', '"prevent_self_review": false'),
    "dependabot-alerts": _backdate(f"/dependabot/alerts?state=open&{PAGE}"),
    "code-scanning-alerts": _backdate(f"/code-scanning/alerts?state=open&{REF}&{PAGE}"),
    "secret-scanning": _answer(
        f"/secret-scanning/alerts?state=open&hide_secret=true&{PAGE}",
        lambda body, _now: body.append({"number": 1, "secret_type": "github_personal_access_token"}),
    ),
    "vulnerability-reporting": _backdate(f"/security-advisories?state=triage&{PAGE}"),
}
