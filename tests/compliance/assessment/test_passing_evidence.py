"""A property: evidence that passes never makes a control worse, in any report.

The checks are the built-in ones with their controls, and a few of a plug-in. Only their results are drawn at random.
"""

import csv
import json
import random
import re
from dataclasses import replace

import pytest

from sightline_compliance import project_loader
from sightline_compliance.checking import AcceptedRisk, NotConfiguredError, Result
from sightline_compliance.commands import _options, status
from sightline_compliance.discovery import find_checks
from sightline_compliance.frameworks import load_controls
from tests.compliance.assessment.small import DECLARATION, HEAD

STATUSES = ["not-satisfied", "no-evidence", "declared", "partly-proven", "proven", "not-applicable"]
IMPLEMENTED = ["no", "unknown", "planned", "partly", "yes", "not-applicable"]
EXIT_CODES = [1, 3, 0]
"""Each from the worst to the best."""
WEIGHTS = {"passed": 10, "declared": 2, "excepted": 1, "failed": 1, "unset": 4, "absent": 2, "off": 3}
CHECKED = sorted({name for check in find_checks().values() for name in check.controls})


def give_result(check, state):
    if state in {"unset", "absent"}:
        raise NotConfiguredError("`operations.vault` is not set" if state == "absent" else "not set")
    return Result(
        state,
        problems=["broken"] if state == "failed" else [],
        declared=["said"] if state == "declared" else [],
        exceptions=[AcceptedRisk("broken", "accepted")] if state == "excepted" else [],
        controls=dict.fromkeys(check.controls, state.replace("excepted", "declared")) if check.supplementary else {},
    )


def record(small, states, plugins):
    """Run with a state for each built-in check, and with plug-ins as pairs of a control and a state."""
    lines = [HEAD]
    for index, (control, state) in enumerate(plugins):
        run = f"lambda project: Result(str(project.read('policy.txt')), declared={['said'] * (state == 'declared')})"
        lines.append(f"own{index} = check('own-{index}', 'Own', controls={{{control!r}: 'A part.'}})({run})")
    (small.root / "own.py").write_text("\n".join(lines))
    small.configure(checks={name: {"not_applicable": "Not used."} for name, state in states.items() if state == "off"})
    small.record()


def read_ranks(small, monkeypatch):
    """Return how good each control is in each report, by the pair of both. A higher number is better."""
    assessment = _options.assess_project
    found = []
    with monkeypatch.context() as patch:
        patch.setattr(_options, "assess_project", lambda *a, **k: found.append(assessment(*a, **k)) or found[0])
        assert small.call("report") == 0, small.err
        # The exit codes of one control after another, without verifying the evidence again for each.
        patch.setattr(_options, "assess_project", lambda *_, **__: found[0])
        patch.setattr(_options, "require_configuration", lambda *_, **__: None)
        ranks = {}
        for name in CHECKED:
            for strict in (False, True):
                code = status.command.callback((name,), None, None, None, strict=strict, as_json=False)
                ranks[f"exit code, strict={strict}", name] = EXIT_CODES.index(code)
        small.call("status", "*")
    for words, name in re.findall(r"(?m)^([a-z ]+?) +(\w+:[\w.-]+?)(?: \(|: )", small.out):
        ranks["terminal", name] = STATUSES.index(words.replace(" ", "-"))
    report = small.root / "compliance-report"
    for name, control in json.loads((report / "status.json").read_text())["data"]["controls"].items():
        ranks["JSON", name] = STATUSES.index(control["status"])
        ranks["JSON, implemented", name] = IMPLEMENTED.index(control["implemented"])
    rows = r'(?s)<tr id="([^"]+)" data-status="([^"]+)".*?Implemented</span> (\w+)'
    for name, word, implemented in re.findall(rows, (report / "report.html").read_text()):
        ranks["HTML", name] = STATUSES.index(word)
        ranks["HTML, implemented", name] = IMPLEMENTED.index(implemented)
    for row in csv.DictReader((report / "statement-of-applicability.csv").read_text("utf-8-sig").splitlines()):
        ranks["CSV", row["Control"]] = STATUSES.index(row["Status"].replace(" ", "-"))
        ranks["CSV, implemented", row["Control"]] = IMPLEMENTED.index(row["Implemented"])
    return ranks | read_oscal_ranks(report / "oscal")


def read_oscal_ranks(folder):
    documents = {}
    for file in folder.glob("*/*/*.json"):
        documents |= json.loads(file.read_text())
    ranks = {}
    for result in documents["assessment-results"]["results"]:
        for finding in result["findings"]:
            ranks["OSCAL", finding["target"]["target-id"]] = finding["target"]["status"]["state"] == "satisfied"
    titles = {item["title"].rpartition(": ")[0] for item in documents["plan-of-action-and-milestones"]["poam-items"]}
    for name, control in load_controls().items():
        # A failing control has no item of its own, but that of its check.
        satisfied = ranks["OSCAL", f"{control.framework}-{control.number.lower()}_smt"]
        ranks["POA&M", name] = satisfied and name not in titles
    return ranks


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(12))
def test_a_pass_never_lowers_a_control(seed, small, monkeypatch):
    """Each seed tries all controls at once: with failures in the past, declarations, plans and an absent system."""
    draw, states = random.Random(seed), {}
    checks = {
        name: replace(check, run=lambda _, check=check: give_result(check, states[check.id]))
        for name, check in find_checks().items()
    }
    monkeypatch.setattr(project_loader, "find_checks", lambda: checks)
    declared = DECLARATION | {"controls": draw.sample(CHECKED, len(CHECKED) // 2)}
    planned = DECLARATION | {"controls": draw.sample(CHECKED, 8), "planned": True}
    small.configure(declarations=[declared, planned], exclusions=[], absent=["vault"])
    plugins = [(control, draw.choice(["passed", "declared"])) for control in draw.choices(CHECKED, k=60)]
    for _ in range(2):
        states |= {name: draw.choices([*WEIGHTS], [*WEIGHTS.values()])[0] for name in checks}
        record(small, states, plugins[:15])
    before = read_ranks(small, monkeypatch)

    for name in draw.sample(sorted(checks), len(checks) // 3):
        states[name] = "passed" if states[name] == "passed" else draw.choice(["passed", "passed", "declared"])
    record(small, states, plugins)
    after = read_ranks(small, monkeypatch)

    lowered = [key for key in before if after[key] < before[key]]
    regressions = [change for change in small.ask("diff")["changes"] if change["direction"] == "regression"]
    assert (lowered, regressions, small.code) == ([], [], 0)
    # Each report was really read, and shows what the passes gained.
    assert len({report for report, name in before if after[report, name] > before[report, name]}) == 11
