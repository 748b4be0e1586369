"""Each code of manifests, flows and runbooks is what its page says."""

import datetime as dt
from pathlib import Path

import pytest

from sightline_core.diagnostics import Diagnostic, ordered
from sightline_kube.checker import check_manifests
from sightline_kube.flows.checker import prove
from sightline_kube.podsecurity.control_model import Profile
from sightline_kube.runbooks import check
from sightline_kube.runbooks.links import Folder
from tests.support.check_pages import EXAMPLES, assert_finding, examples, good

TODAY = dt.date(2026, 11, 25)
DECLARED = "flows.yaml"


def check_example(name: str, text: str) -> list[Diagnostic]:
    """Check a manifest; the controls of `baseline` under that profile, since `restricted` overrides some."""
    baseline = name.startswith("PSS0")
    profile = Profile.BASELINE if baseline else Profile.RESTRICTED
    return list(check_manifests({name: text}, TODAY, profile=profile).findings)


def proven(texts: dict[str, str], *, mutate: bool) -> list[Diagnostic]:
    """Prove the flows of an example."""
    declaration = next(name for name in texts if name.endswith(DECLARED))
    manifests = {name: text for name, text in texts.items() if name != declaration}
    return ordered(prove(manifests, texts[declaration], declaration, mutate=mutate).findings)


@pytest.mark.parametrize("name", [*examples("KUBE"), *examples("PSS")])
def test_the_bad_manifest_gives_the_finding_on_the_page(name: str) -> None:
    code, text = name.partition(".")[0], (EXAMPLES / name).read_text()
    findings = check_example(name, text)
    assert_finding(code, findings, {name: text})


@pytest.mark.parametrize("name", [*examples("KUBE"), *examples("PSS")])
def test_the_good_manifest_has_no_findings(name: str) -> None:
    """What the page recommends passes, under the strictest profile."""
    ((language, _, text),) = good(name.partition(".")[0])
    assert language == "yaml"
    assert check_manifests({"good.yaml": text}, TODAY).findings == []


@pytest.mark.parametrize("code", examples("FLOW"))
def test_the_bad_flows_give_the_finding_on_the_page(code: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(EXAMPLES)
    texts = {str(each): each.read_text() for each in sorted(Path(code).iterdir())}
    findings = proven(texts, mutate=code == "FLOW005")
    assert_finding(code, findings, texts)


@pytest.mark.parametrize("code", examples("FLOW"))
def test_the_good_flows_have_no_findings(code: str) -> None:
    """With the file at fault replaced by what the page recommends, the proof holds, and every mutant is noticed."""
    texts = {each.name: each.read_text() for each in (EXAMPLES / code).iterdir()}
    assert proven(texts | {name: text for _, name, text in good(code)}, mutate=True) == []


@pytest.mark.parametrize("name", examples("RUN"))
def test_the_bad_runbook_gives_the_finding_on_the_page(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(EXAMPLES)
    code, text = name.partition(".")[0], Path(name).read_text()
    findings = check({name: text}, Folder())
    assert_finding(code, findings, {name: text})


@pytest.mark.parametrize("name", examples("RUN"))
def test_the_good_runbook_has_no_findings(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """What the page recommends, in place of the section at fault, passes."""
    monkeypatch.chdir(EXAMPLES)
    code, text = name.partition(".")[0], Path(name).read_text()
    ((_, heading, section),) = good(code)
    before, found, after = text.partition(f"## {heading}\n")
    assert found or code == "RUN001"
    rest = after[after.find("\n## ") + 1 :] if found else ""
    assert check({name: f"{before}## {heading}\n\n{section}\n{rest}"}, Folder()) == []
