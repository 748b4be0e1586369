"""All reports say alike whether a control is implemented, and an absent system is no switched-off safeguard."""

import csv
import json
from dataclasses import replace

import pytest

from sightline_compliance import project_loader
from sightline_compliance.checking import Result
from sightline_compliance.discovery import find_checks
from tests.compliance.assessment.small import BACKUP, DECLARATION, POLICY, REVIEW
from tests.compliance.assessment.test_report import find_values, read_oscal

PLAN = DECLARATION | {"statement": "We will do it.", "date": "2026-06-02", "expires": "2026-06-16", "planned": True}
NETWORK, CODING = "iso27001:A.8.20", "iso27001:A.8.28"
pytestmark = pytest.mark.slow


def read_answers(small, control):
    """Return the answer of the CSV, the finding's state, the plan's state, and whether the POA&M has the control."""
    assert small.call("report") == 0, small.err
    report, token = small.root / "compliance-report", control.replace(":", "-").lower()
    header, *rows = csv.reader((report / "statement-of-applicability.csv").read_text("utf-8-sig").splitlines())
    assert (header[4], header[9:]) == ("Status", ["Exceptions", "Implemented"])
    (row,) = (row for row in rows if control.endswith(f":{row[0]}"))
    documents = list(read_oscal(report).values())
    (state,) = {
        target["status"]["state"]
        for target in find_values(documents, "target")
        if target["target-id"] == f"{token}_smt"
    }
    (requirements,) = find_values(documents, "implemented-requirements")
    (component,) = (item["by-components"][0] for item in requirements if item["control-id"] == token)
    titles = find_values(list(find_values(documents, "poam-items")), "title")
    assert json.loads((report / "status.json").read_text())["data"]["controls"][control]["implemented"] == row[10]
    listed = any(title.startswith(f"{control}:") for title in titles)
    return row[10], state, component.get("implementation-status", {}).get("state"), listed


@pytest.mark.parametrize(
    ("restore", "declarations", "answers"),
    [
        ([], [], ("yes", "satisfied", "implemented", False)),
        (None, [DECLARATION], ("yes", "satisfied", "implemented", False)),
        (None, [], ("partly", "not-satisfied", "partial", True)),
        ([], [DECLARATION, PLAN], ("planned", "not-satisfied", "planned", True)),
        (["broken"], [DECLARATION], ("no", "not-satisfied", None, False)),
    ],
)
def test_the_reports_agree(small, restore, declarations, answers):
    """Yes needs proof or a declaration, and a failure or a newer plan outranks both."""
    small.set_problems(restore=restore)
    small.configure(frameworks=["iso27001"], declarations=declarations)
    small.record()
    assert read_answers(small, BACKUP) == answers
    assert small.call("status", BACKUP, "--strict") == (answers[0] != "yes")


def test_a_plan_holds_until_a_later_declaration(small):
    """It is no evidence, and when it is overdue the older declaration does not come back."""
    small.record()
    small.configure(declarations=[DECLARATION, PLAN])
    control = small.run()["controls"][POLICY]
    assert (control["status"], control["declarations"], control["plan"]["planned"]) == ("no-evidence", [], True)
    assert small.call("diff") == 1
    small.call("status", POLICY)
    assert f"{POLICY} (planned): " in small.out
    assert "  planned by Head of security on 2026-06-02: We will do it.\n" in small.out
    assert small.ask("status", "--at", "2026-06-17")["controls"][POLICY]["implemented"] == "no"
    small.configure(declarations=[DECLARATION | {"date": "2026-06-03"}, PLAN])
    assert small.run()["controls"][POLICY]["implemented"] == "yes"
    small.configure(declarations=[DECLARATION, PLAN, DECLARATION | {"date": "2026-06-03", "expires": "2026-06-04"}])
    assert small.run()["controls"][POLICY]["implemented"] == "unknown"


def test_silence_and_stale_evidence_give_no_answer(small):
    """A failing check that is switched off needs a declaration of a later day."""
    small.set_problems(restore=["broken"])
    small.record()
    small.configure(checks={"restore": {"not_applicable": "The provider restores."}})
    controls = small.run()["controls"]
    assert [controls[name]["implemented"] for name in (BACKUP, "iso27001:A.5.2")] == ["unknown", "unknown"]
    small.wait(days=1)
    small.configure(declarations=[DECLARATION | {"date": "2026-06-16"}])
    assert small.run()["controls"][BACKUP]["implemented"] == "yes"
    assert small.ask("status", "--at", "2026-07-16")["controls"][REVIEW]["implemented"] == "unknown"


def test_diff_shows_the_end_of_a_declaration_beside_a_pass(small):
    """The status stays partly proven."""
    small.set_problems(restore=None)
    small.record()
    changes = small.ask("diff", "2026-06-16", "2026-06-18")["changes"]
    assert [(item["kind"], item["after"], item["direction"]) for item in changes if item["id"] == BACKUP] == [
        ("implemented", "partly", "regression")
    ]


@pytest.fixture
def company(small, monkeypatch):
    """The built-in checks, of which some pass. The others look for their fields, and find none."""
    passing = ("network-exposure", "network-policies", "tracked-secrets")
    checks = find_checks() | {name: replace(find_checks()[name], run=lambda _: Result("ok")) for name in passing}
    monkeypatch.setattr(project_loader, "find_checks", lambda: checks)
    small.configure(frameworks=["iso27001"], plugins=[], declarations=[])
    return small


def test_an_absent_system_is_no_accepted_risk(company):
    """The other checks prove a control that needs no Vault, but not one whose safeguard Vault was."""
    company.configure(checks={"vault-*": {"not_applicable": "We have no Vault."}})
    control = company.run()["controls"][NETWORK]
    assert (control["status"], list(control["switched_off"])) == ("partly-proven", ["vault-network"])
    company.configure(checks={}, absent=["vault"])
    company.record()
    assert "vault" not in company.out
    data = company.ask("status")
    assert (data["controls"][NETWORK]["status"], data["controls"][NETWORK]["switched_off"]) == ("proven", {})
    assert {item["state"] for name, item in data["checks"].items() if name.startswith("vault-")} == {"system-absent"}
    assert [data["controls"][name]["status"] for name in (BACKUP, "iso27001:A.5.17")] == [
        "no-evidence",
        "partly-proven",
    ]
    assert company.call("diff") == 0


@pytest.mark.known_harm
def test_no_scanning_proves_nothing(company):
    """Whatever else is absent."""
    off = {"not_applicable": "We do not scan our code."}
    company.configure(absent=["github", "vault"], checks={"static-analysis": off, "code-scanning-alerts": off})
    company.record()
    assert read_answers(company, CODING) == ("partly", "not-satisfied", "partial", True)
