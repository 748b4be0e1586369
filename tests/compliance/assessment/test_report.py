"""The files that an auditor gets."""

import base64
import csv
import hashlib
import json
import re
import shutil
import subprocess
import sys

import pytest

from sightline_compliance.reports.html_report import VERIFY
from sightline_signing.key_files import KeyKind, generate
from tests.compliance.assessment.small import BACKUP, DECLARATION, REVIEW

MARKUP = "<img src=x onerror=alert(1)> `<img>` [a](b) \u202e" + "w" * 300
MORE = f"""
def unset(project):
    raise NotConfiguredError("not set")
other = check("other", "Other", controls={{"samm:I-SB-1-A": "Another part."}})(unset)
unused = check("unused", "Unused", controls={{"samm:I-SB-1-A": "Another part."}})(unset)

from sightline_compliance.checking import AcceptedRisk
@check("excepted", "Excepted", controls={{"{REVIEW}": "Another part."}})
def excepted(project):
    project.read("review.json")
    return Result("1 file", exceptions=[AcceptedRisk({MARKUP!r}, {MARKUP!r}, "2026-07-01", {MARKUP!r})])

@check("said", "Said", controls={{"ssdf:PO.1.1": "A part.", "samm:I-SB-1-A": "A part."}}, declared={MARKUP!r})
def said(project):
    return Result("nothing")
"""
pytestmark = pytest.mark.slow


@pytest.fixture
def report(small):
    """A report with every status, and markup wherever users' text goes."""
    small.set_problems(restore=[MARKUP])
    with (small.root / "own.py").open("a") as plugin:
        plugin.write(MORE)
    small.configure(
        system=MARKUP[:40],
        description=MARKUP,
        checks={"unused": {"not_applicable": MARKUP}},
        declarations=[
            DECLARATION | {"owner": "@" + MARKUP, "statement": MARKUP},
            DECLARATION | {"owner": MARKUP, "statement": MARKUP, "controls": ["iso27001:A.5.2"], "planned": True},
        ],
        inclusions=[{"controls": ["iso27001:A.5.*"], "justification": " =1+1;-2"}],
    )
    small.record()
    assert small.call("report") == 0, small.err
    return small.root / "compliance-report"


def read_oscal(report):
    return {file: json.loads(file.read_text()) for file in (report / "oscal").glob("*/*/*.json")}


def find_values(value, pattern):
    pairs = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, each in pairs:
        yield from [each] if re.fullmatch(pattern, str(key)) else find_values(each, pattern)


def test_the_statement_of_applicability_has_no_formula(report):
    """It has all 93 controls."""
    with (report / "statement-of-applicability.csv").open(encoding="utf-8-sig", newline="") as file:
        rows = {row["Control"]: row for row in csv.DictReader(file)}
    assert len(rows) == 93
    assert (rows["A.5.1"]["Status"], rows["A.5.1"]["Justification"]) == ("declared", "'=1+1;'-2")
    assert rows["A.5.1"]["Declarations"].startswith("'@")
    assert (rows["A.7.1"]["Applicable"], rows["A.7.1"]["Justification"]) == ("no", "No premises.")
    assert ("plug-in own.py" in rows["A.8.13"]["Checks"], bool(rows["A.8.13"]["Remains for people"])) == (True, True)


@pytest.mark.costly
def test_trestle_validates_the_workspace(report):
    """All eight documents, without warnings."""
    # One process for both commands, since importing trestle takes seconds.
    script = "from trestle.cli import Trestle as T; exit(T().run(['init', '--local']) or T().run(['validate', '-a']))"
    done = subprocess.run(
        [sys.executable, "-c", script], cwd=report / "oscal", capture_output=True, text=True, check=False
    )
    assert (done.returncode, done.stderr) == (0, ""), done.stdout
    assert [line.partition(":")[0] for line in done.stdout.splitlines() if "Initialized" not in line] == ["VALID"] * 8


def test_every_reference_of_oscal_resolves(report):
    """Files with their hashes, UUIDs, controls and statements; trestle checks few of them."""
    documents = read_oscal(report)
    everything = list(documents.values())
    assert set(find_values(everything, "control-id|target-id")) <= set(find_values(everything, "id"))
    assert set(find_values(everything, "(subject|component)-uuid")) <= set(find_values(everything, "uuid"))
    for file, document in documents.items():
        own = set(find_values(document, "uuid"))
        assert set(find_values(document, "(observation|risk|finding)-uuid")) <= own
        for href in find_values(document, "href"):
            target = file.parent / href.replace("trestle://", "../../")
            assert href[1:] in own if href.startswith("#") else target.is_file()
        for (link,) in find_values(document, "rlinks"):
            assert hashlib.sha256((file.parent / link["href"]).read_bytes()).hexdigest() == link["hashes"][0]["value"]
    assert not re.search(r"(?<!\\)<img", "".join(find_values(everything, "title|description|remarks")))


def test_oscal_keeps_proven_and_declared_apart(report):
    """They are two results, and what nobody declares is not satisfied unless it is proven."""
    (results,) = find_values(list(read_oscal(report).values()), "results")
    statuses = {result["title"]: {finding["props"][0]["value"] for finding in result["findings"]} for result in results}
    assert statuses == {
        "Checked": {"proven", "partly-proven", "declared", "not-satisfied", "no-evidence"},
        "Declared": {"declared"},
    }
    satisfied = [each for each in results[0]["findings"] if each["target"]["status"]["state"] == "satisfied"]
    assert [(each["title"], "Remains for people" in each["remarks"]) for each in satisfied] == [
        (f"{REVIEW}: proven with 1 exception", True)
    ]


def test_the_poam_has_each_exception_and_switched_off_check(report):
    """Also those of a proven control."""
    (poam,) = find_values(list(read_oscal(report).values()), "plan-of-action-and-milestones")
    accepted = [risk for risk in poam["risks"] if risk["status"] == "deviation-approved"]
    assert {risk["title"]: risk.get("deadline", "")[:10] for risk in accepted} == {
        "excepted: accepted risk": "2026-07-01",
        "unused: accepted risk": "",
    }
    assert {risk["uuid"] for risk in accepted} <= set(find_values(poam["poam-items"], "risk-uuid"))


def test_a_report_is_reproducible_and_its_items_keep_their_uuids(small, report):
    """The document's own UUID changes with the evidence."""
    before = {file: file.read_bytes() for file in report.rglob("*.*")}
    small.call("report")
    assert {file: file.read_bytes() for file in report.rglob("*.*")} == before
    (old,) = find_values(list(read_oscal(report).values()), "plan-of-action-and-milestones")
    small.record()
    small.call("report")
    (new,) = find_values(list(read_oscal(report).values()), "plan-of-action-and-milestones")
    assert [each["uuid"] for each in old["poam-items"]] == [each["uuid"] for each in new["poam-items"]]
    assert (old["uuid"] == new["uuid"], (report / "signed/000001").exists()) == (False, False)


def test_there_is_no_poam_when_nothing_is_open(small, report):
    """That of an earlier report is deleted."""
    small.configure(frameworks=["ssdf"], exclusions=[{"controls": ["ssdf:*"], "justification": "No software."}])
    small.record()
    assert small.call("report") == 0, small.err
    assert not (report / "oscal/plan-of-action-and-milestones").exists()


def test_there_is_no_report_without_a_run(small):
    """Silence is not success."""
    assert (small.call("report"), (small.root / "compliance-report").exists()) == (3, False)


def test_forged_evidence_is_not_handed_on(small, report):
    """The report says that it is untrusted."""
    (small.evidence / "000001/checks/review.dsse.json").write_text("{}")
    assert small.call("report") == 0, small.err
    assert not (report / "signed/000001/checks/review.dsse.json").exists()
    row = (
        (report / "report.html").read_text().partition(f'<tr id="{REVIEW.replace(":", "-")}"')[2].partition("</tr>")[0]
    )
    assert ('data-status="not-satisfied"' in row, ">untrusted<" in row) == (True, True)


def test_the_report_covers_the_period(small):
    """Removed runs, damage to an old one, and a failing check that was switched off, which is shown at its control."""
    small.set_problems(restore=["broken"])
    small.record()
    small.record()
    small.configure(frameworks=["iso27001"], checks={"restore": {"not_applicable": "Nothing to restore."}})
    small.record()
    shutil.rmtree(small.evidence / "000001")
    (small.evidence / "000002/checks/restore.dsse.json").unlink()
    assert small.call("report") == 0, small.err
    page = (small.root / "compliance-report/report.html").read_text()
    period = page.partition('<section id="period">')[2].partition("</section>")[0]
    for part in (
        "2 trusted runs",
        "earlier runs were removed",
        "restore.dsse.json: the file is missing",
        "not passed since",
    ):
        assert part in period
    row = page.partition('<tr id="iso27001-A.8.13"')[2].partition("</tr>")[0]
    for part in (
        "with 1 check switched off",
        "Nothing to restore.",
        "1 failure, the last in run 2",
        ">plug-in<",
        "Remains for people",
    ):
        assert part in row


@pytest.mark.parametrize(("seconds", "said"), [(1, "1 second"), (300, "5 minutes"), (216_000, "2.5 days")])
def test_the_longest_pause_has_a_unit_that_fits(small, seconds, said):
    """It is never zero."""
    small.configure(frameworks=["ssdf"])
    small.call("run")
    small.wait(seconds=seconds)
    small.call("run")
    small.call("report")
    assert f"pause between two runs was {said}." in (small.root / "compliance-report/report.html").read_text()


@pytest.mark.parametrize("kind", KeyKind)
def test_the_instructions_verify_an_embedded_file(small, kind):
    """With jq and OpenSSL alone; another key fails."""
    if not (shutil.which("jq") and shutil.which("openssl")):
        pytest.skip("jq or openssl is not installed")
    generate(small.root / "new", kind)
    small.configure(keys=[{"public": "new.pub", "private": "new"}])
    small.record()
    small.call("report")
    page = (small.root / "compliance-report/report.html").read_text()
    (small.root / "file").write_bytes(base64.b64decode(re.search(r'base64,([^"]+)" download', page)[1]))
    good, bad = (
        subprocess.run(["sh", "-ec", f"FILE=file KEY={key}\n{VERIFY}"], capture_output=True, text=True, check=False)
        for key in ("new.pub", "key.pub")
    )
    assert (good.returncode, bad.returncode) == (0, 1), good.stderr
    assert f"sha256:{good.stdout.split()[-2]}" in page


@pytest.mark.costly
def test_the_page_fits_excludes_nobody_and_requests_nothing(report, chromium):
    """Every link has its target, users' markup stays text, and the filter needs no script."""
    axe = pytest.importorskip("axe_playwright_python.sync_playwright").Axe()
    with chromium.new_context() as context:
        page, asked = context.new_page(), []
        page.on("request", lambda request: asked.append(request.url))
        page.goto((report / "report.html").as_uri())
        for width in (320, 800, 1280):
            page.set_viewport_size({"width": width, "height": 800})
            assert page.evaluate("document.documentElement.scrollWidth - innerWidth") <= 0, width
        broken = "[...document.links].filter(a => a.hash && !document.getElementById(a.hash.slice(1))).map(a => a.hash)"
        assert (page.evaluate(broken), page.locator("img, script").count(), len(asked)) == ([], 0, 1)
        assert "\u202e" not in page.content()
        assert page.locator("#iso27001 [data-status]").count() == 93
        for name in ("iso27001", "ssdf", "samm"):
            page.locator(f"#{name} [value$=proven], #{name} [value=not-satisfied]").check()
        assert page.locator("#iso27001 [data-status]:visible").get_attribute("id") == BACKUP.replace(":", "-")
        found = axe.run(page)
        assert found.violations_count == 0, found.generate_report()
