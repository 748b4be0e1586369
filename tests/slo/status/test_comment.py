"""`sightline slo comment`: one comment, the riskiest first, of a bounded length, without a key or a network."""

import json
import re
import subprocess
from pathlib import Path

import pytest
import yaml

from sightline_core.cli import run
from sightline_core.diagnostics import Diagnostic, Severity, Span
from sightline_core.plan.changes import Action
from sightline_datadog.documents import Kind
from sightline_datadog.reports.truncation import GITHUB
from sightline_datadog.sync.plan import Change, Plan
from sightline_slo.commands._comment import MARK, comment
from tests.slo.sloth.command import CRD, OPENSLO, SPEC
from tests.slo.specs import spec

pytestmark = pytest.mark.slow


@pytest.fixture
def repository(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a repository whose main branch holds three SLOs, two of them in one file."""
    both = spec("kept", more="    alerting: {notify: ['@everybody']}\n") + spec("gone").partition("slos:\n")[2]
    (tmp_path / "specs").mkdir()
    (tmp_path / "specs" / "a.yaml").write_text(both)
    (tmp_path / "specs" / "b.yaml").write_text(spec("moved"))
    identity = ["-c", "user.name=a", "-c", "user.email=a@example"]
    for words in (["init", "-q", "-b", "main"], ["add", "."], [*identity, "commit", "-q", "-m", "specs"]):
        subprocess.run(["git", *words], cwd=tmp_path, check=True, capture_output=True)
    monkeypatch.chdir(tmp_path)
    # Whatever would ask a target fails: a fork's pull request has none.
    monkeypatch.setenv("DD_HOST", "http://127.0.0.1:9")
    return tmp_path


def commented(capsys: pytest.CaptureFixture[str], *options: str) -> str:
    capsys.readouterr()
    assert run(["slo", "comment", "specs", "--against", "main", *options]) == 0
    return capsys.readouterr().out


def test_the_riskiest_comes_first(repository: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Deletes, then what wakes somebody, then objectives, then the rest; nobody is mentioned."""
    changed = spec("kept", objective=99.9, more="    alerting: {notify: ['@somebody']}\n")
    (repository / "specs" / "a.yaml").write_text(changed)
    (repository / "specs" / "c.yaml").write_text(spec("new"))
    text = commented(capsys)
    titles = re.findall(r"^### ([A-Za-z ,]+)", text, re.MULTILINE)
    assert [title.strip() for title in titles] == [
        "Effect",
        "Deletes",
        "Paging and notifications",
        "Objectives and what is measured",
        "New",
    ]
    assert text.startswith(MARK + "\n")
    assert "**4 to delete, 4 to update, 4 to create** against `main`" in text
    assert "6 of them are about paging and notifications." in text
    assert "- delete slo `pay-gone`" in text
    assert "@@ thresholds[0].target @@\n- 99.5\n+ 99.9" in text
    assert "- @everybody\n+ @somebody" in text
    shown = re.sub(r"(?s)```diff.*?\n```|<code>.*?</code>|`[^`]*`", "", text)
    assert "@" not in shown


def commit(repository, text):
    """Commit a spec on the main branch."""
    (repository / "specs" / "p.yaml").write_text(text)
    for words in (["add", "."], ["-c", "user.name=a", "-c", "user.email=a@example", "commit", "-q", "-m", "more"]):
        subprocess.run(["git", *words], cwd=repository, check=True)


BOTH = """\
version: sightline/v1
service: web
slos:
  - name: home
    objective: 99.5
    sli:
      events:
        datadog: {error_query: "sum:e{*}.as_count()", total_query: "sum:t{*}.as_count()"}
        prometheus: {error_query: "sum(rate(e_total[{{.window}}]))", total_query: "sum(rate(t_total[{{.window}}]))"}
"""


@pytest.mark.known_harm
@pytest.mark.parametrize(
    ("text", "change", "shown"),
    [
        (SPEC, ("99.9", "95"), "@@ objective @@\n- 99.9\n+ 95"),
        (SPEC, ("page_alert:", "page_alert:\n        disable: true"), "- delete alert `cart-availability-page-fast`"),
        (SPEC, ("severity: pageteam", "severity: nobody"), '@@ labels.severity @@\n- "pageteam"\n+ "nobody"'),
        (CRD, ("cart_errors", "cart_bad"), "@@ queries.error_ratio_query @@"),
        (OPENSLO, ("_total[", "_other["), "@@ queries.good_query @@"),
        (BOTH, ("(e_total", "(f_total"), "**1 to update** against `main`"),
    ],
)
def test_what_changes_at_prometheus(repository, capsys, text, change, shown):
    """Objectives, queries, windows and alerts, in every format."""
    commit(repository, text)
    assert "No change against `main`" in commented(capsys)
    (repository / "specs" / "p.yaml").write_text(text.replace(*change, 1))
    assert shown in commented(capsys)


def test_an_slo_at_both_backends_is_listed_once_more(repository, capsys):
    """With its queries for Prometheus; its alerts are Datadog's monitors."""
    (repository / "specs" / "p.yaml").write_text(BOTH)
    text = commented(capsys)
    assert "**5 to create** against `main`" in text
    assert text.count("(Prometheus)") == 1


def test_other_windows_are_a_change(repository, capsys):
    """They decide when Prometheus alerts."""
    text = BOTH.replace("        datadog:", "        #")
    commit(repository, text)
    (repository / "specs" / "p.yaml").write_text(text.replace("objective", "windows: google\n    objective"))
    assert "@@ long @@" in commented(capsys)


def test_a_query_that_a_plugin_makes_is_compared_by_its_options(repository, capsys):
    """The plugin may be missing here."""
    lines = [line for line in SPEC.splitlines() if "_query" not in line]
    text = "\n".join(lines).replace("events:", "plugin: {id: shop/errors, options: {route: a}}")
    commit(repository, text)
    (repository / "specs" / "p.yaml").write_text(text.replace("route: a", "route: b"))
    assert "options: {route: b}" in commented(capsys)


@pytest.mark.parametrize(
    ("name", "encoding"), [("specs/q.YAML", "utf-8"), ("specs/q.yaml", "utf-16"), ("q.json", "utf-8-sig")]
)
def test_the_other_revision_is_read_like_the_files(repository, capsys, name, encoding):
    """In any encoding, with any case of the extension, and whatever a file is called that is given by its name."""
    value = yaml.safe_load(SPEC)
    (repository / name).write_bytes(json.dumps(value).encode(encoding))
    commit(repository, SPEC.replace("cart", "web"))
    assert "No change against `main`" in commented(capsys, name)


def test_the_file_of_kustomize_is_no_spec(repository, capsys):
    """Neither now nor at the other revision."""
    (repository / "specs" / "kustomization.yaml").write_text("resources: [a.yaml]\n")
    commit(repository, BOTH)
    assert "No change against `main`" in commented(capsys)


@pytest.mark.usefixtures("repository")
def test_excluded_files_are_not_deleted(capsys):
    """They are left out of both revisions."""
    assert "No change against `main`; 4 unchanged." in commented(capsys, "--exclude", "a.yaml")


def test_no_changes_and_invalid_specs(repository: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """The same specs are no change; broken ones have findings in place of a plan, and the command still exits 0."""
    assert "No change against `main`; 12 unchanged." in commented(capsys)
    (repository / "specs" / "b.yaml").write_text(spec("moved", objective=100))
    text = commented(capsys)
    assert "**1 error**" in text
    assert "error SLO010: `specs/b.yaml:5:16`" in text
    assert "### Deletes" not in text


def test_a_revision_that_is_broken_or_empty_makes_everything_new(
    repository: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """What was wrong before is no longer of interest; what is no revision is no answer."""
    (repository / "specs" / "b.yaml").write_text("version: nonsense\n")
    subprocess.run(
        ["git", "-c", "user.name=a", "-c", "user.email=a@example", "commit", "-q", "-a", "-m", "break"],
        cwd=repository,
        check=True,
        capture_output=True,
    )
    (repository / "specs" / "b.yaml").write_text(spec("moved"))
    assert "**12 to create**" in commented(capsys)
    assert run(["slo", "comment", "specs", "--against", "no-such-branch"]) == 2


def test_a_backtest_is_added(repository: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Its changes stand below the plan; what is no backtest is no answer."""
    summary = {"pages": 1, "tickets": 0}
    change = {"key": "pay-kept", "backend": "datadog", "before": summary, "after": {**summary, "pages": 4}}
    (repository / "b.json").write_text(json.dumps({"data": {"changes": [change]}}))
    text = commented(capsys, "--backtest", "b.json")
    assert "### Backtest\n\n- `~ pay-kept (datadog)`\n  - `pages: 1 -> 4`\n" in text
    for content in ("{}", "[", '{"data": {"changes": null, "slos": []}}', '{"data": {"changes": [{}]}}'):
        (repository / "b.json").write_text(content)
        assert run(["slo", "comment", "specs", "--against", "main", "--backtest", "b.json"]) == 2
    assert run(["slo", "comment", "specs", "--against", "main", "--backtest", "none.json"]) == 2


def test_the_largest_pull_request_fits() -> None:
    """Two thousand changes still get their deletes listed first, within both limits, and omissions are named."""
    many = [Change(Action.CREATE, Kind.SLO, f"pay-{number}", "é" * 200) for number in range(2_000)]
    plan = Plan((*many, Change(Action.DELETE, Kind.SLO, "pay-gone", "Gone")), "p")
    text = comment(plan, [Diagnostic("SLO016", Severity.WARNING, "w", Span("a", 1, 1, 1, 2))], "main", limit=60_000)
    assert len(text) <= 60_000
    assert len(text.encode()) <= GITHUB.octets
    assert text.index("pay-gone") < text.index("pay-0")
    assert re.search(
        r"Shortened: 1\d\d\d more left out\. See the output of `sightline slo comment --limit 0` for everything", text
    )
    assert "pay-1999" in comment(plan, [], "main")


@pytest.mark.parametrize(
    ("old", "new", "effect"),
    [
        (spec(), spec(objective=99), "objective: 99.5 % in 30d → **99 % in 30d**"),
        (spec(), spec(objective=99), "page `fast`: 7.2 % errors over 1h/5m → **14.4 % errors over 1h/5m**"),
        (spec(), spec(objective=90), "page `fast`: 7.2 % errors over 1h/5m → **none**"),
        (spec(), spec(period="7d"), "→ **8.4 % errors over 1h/5m**"),
        (spec(), spec(more="    alerting: {}\n"), "a page notifies: `@pagerduty-pay` → **none**"),
        (BOTH, BOTH + "    guard: {min_events: 50}\n", "minimum of events for an alert: none → **50**"),
        (SPEC, SPEC.replace("99.9", "99"), "1.44 % errors over 1h/5m → **14.4 % errors over 1h/5m**"),
    ],
    ids=["objective", "ratio", "unreachable", "period", "recipients", "guard", "prometheus"],
)
def test_the_effect_comes_first(repository, capsys, old, new, effect):
    """Unfolded, and only for the SLO that changes."""
    commit(repository, old)
    (repository / "specs" / "p.yaml").write_text(new)
    first = commented(capsys).split("\n### ")[1]
    assert effect in first
    assert "<details>" not in first
    assert "pay-kept" not in first


def test_new_wording_comes_after_the_objective(repository, capsys):
    """The messages of the monitors repeat the objective, and still notify the same people."""
    (repository / "specs" / "b.yaml").write_text(spec("moved", objective=99))
    titles = re.findall("### (.*)", commented(capsys))
    assert titles == ["Effect", "Objectives and what is measured (1)", "Other changes (3)"]
