"""Each code of documents and queries is what its page says."""

import shutil
from collections.abc import Mapping
from pathlib import Path

import pytest

from sightline_core.diagnostics import Diagnostic, ordered
from sightline_datadog.checker import check_paths
from sightline_datadog.checks import check
from sightline_datadog.document_files import read
from sightline_datadog.documents import Kind
from sightline_datadog.external_documents import NOT_CHECKED
from sightline_datadog.planner import build_plan
from sightline_datadog.push_request import PushDocuments, PushRequest
from sightline_datadog.query_check import METRIC, GivenQuery, check_query
from sightline_datadog.session import Session
from sightline_datadog.settings import LOCAL, Target
from sightline_datadog.sync import plan_file
from sightline_datadog.sync.cache import Cache
from sightline_datadog.sync.plan import plan
from sightline_datadog.sync.remote import read_remote
from sightline_datadog.sync.stale_plans import documents_of, refresh
from sightline_datadog.testing.report import run_files
from tests.datadog.remote import FAMILIES, Remote
from tests.support.check_pages import EXAMPLES, assert_finding, examples, good

THERE = "there"
"""What an example finds at the target."""


def findings_of(folder: Path) -> tuple[list[Diagnostic], Mapping[str, str]]:
    """Say what a plan of a folder and the folders in it would say."""
    if folder.name == NOT_CHECKED:  # only `check` reads the files of other tools
        texts: dict[str, str] = {}
        return check_paths([folder], texts)[1], texts
    inside = sorted(each for each in folder.iterdir() if each.is_dir() and each.name != THERE)
    documents, findings, sources = read([folder, *inside])
    remote = Remote()
    for found in read([folder / THERE])[0] if (folder / THERE).exists() else ():
        remote.request("POST", {kind: path for path, kind in FAMILIES.items()}[found.kind], body=found.body)
    findings += check(documents)
    if not findings:
        there = read_remote(remote, documents, tuple(Kind))
        findings += plan(documents, there, project="shop", kinds=tuple(Kind)).problems
    return ordered(findings), sources


@pytest.mark.parametrize("code", examples("DDC"))
def test_the_bad_documents_give_the_finding_on_the_page(code: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(EXAMPLES)
    findings, sources = findings_of(Path(code))
    assert_finding(code, findings, sources)


@pytest.mark.parametrize("code", [each for each in examples("DDC") if good(each)[0][0] == "json"])
def test_the_good_documents_have_no_findings(code: str, tmp_path: Path) -> None:
    """With the file at fault replaced by what the page recommends, nothing is found."""
    folder = tmp_path / code
    shutil.copytree(EXAMPLES / code, folder)
    for finding in findings_of(folder)[0]:
        assert finding.span is not None
        Path(finding.span.file).unlink()
    for _, name, text in good(code):
        (folder / name).write_text(text, encoding="utf-8")
    assert findings_of(folder)[0] == []


def findings_of_a_plan(folder: Path) -> list[Diagnostic]:
    """Say what stands in the way of planning a folder, or of applying the plan that is saved in it."""
    remote = Remote()
    for found in read([folder / THERE])[0] if (folder / THERE).exists() else ():
        remote.request("POST", {kind: path for path, kind in FAMILIES.items()}[found.kind], body=found.body)
    file = folder / "plan.json"
    if file.exists():
        saved = plan_file.from_text(file.read_text(encoding="utf-8"), file.name, LOCAL)
        if isinstance(saved, Diagnostic):
            return [saved]
        return list(refresh(saved.plan, read_remote(remote, documents_of(saved.plan), (Kind.SLO,))).problems)
    documents = read([folder])[0]
    kinds = tuple(dict.fromkeys(document.kind for document in documents))
    request = PushRequest(PushDocuments(documents, kinds, "shop", {}, others=(Kind.MONITOR,)))
    session = Session(Target(LOCAL, "", ""), remote, Cache(None), lambda _line: None)
    return list(build_plan(request, session).problems)


@pytest.mark.parametrize(
    "code", [code for code in examples("DDP") if not (EXAMPLES / code / "sightline.yaml").exists()]
)
def test_the_refused_plan_gives_the_finding_on_the_page(code: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(EXAMPLES)
    findings = findings_of_a_plan(Path(code))
    assert_finding(code, findings, {})


def check_line(query):
    kind = "slo alert" if query.startswith(("burn_rate", "error_budget")) else METRIC
    checked = check_query(GivenQuery(query, 1), kind, "<stdin>")
    return checked.canonical, checked.findings


@pytest.mark.parametrize("name", examples("DDQ"))
def test_the_bad_query_gives_the_finding_on_the_page(name: str) -> None:
    text = (EXAMPLES / name).read_text(encoding="utf-8").strip()
    code = name.partition(".")[0]
    _, findings = check_line(text)
    assert_finding(code, findings, {"<stdin>": text})


@pytest.mark.parametrize("name", examples("DDQ"))
def test_the_good_query_has_no_findings(name: str) -> None:
    """What the page recommends parses, and is already in its canonical form."""
    ((_, _, text),) = good(name.partition(".")[0])
    assert check_line(text.strip()) == (text.strip(), [])


@pytest.mark.parametrize("name", examples("DDT"))
def test_the_bad_test_gives_the_finding_on_the_page(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(EXAMPLES)
    code = name.partition(".")[0]
    report = run_files([Path(name)])
    assert_finding(code, report.findings, report.sources)


@pytest.mark.parametrize("name", examples("DDT"))
def test_the_good_test_passes(name: str, tmp_path: Path) -> None:
    """What the page recommends is read, run and as expected."""
    ((_, _, text),) = good(name.partition(".")[0])
    path = tmp_path / "good.test.yaml"
    path.write_text(text, encoding="utf-8")
    report = run_files([path])
    assert (list(report.findings), len(report.results), report.never_fired) == ([], 1, ())
