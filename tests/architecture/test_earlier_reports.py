"""No command leaves the verdict of an earlier run behind, and none deletes anything else."""

import gzip
import shutil
import subprocess
import sys
from datetime import UTC, datetime
from pathlib import Path

import pytest

from sightline_audit.audit.model import Report
from sightline_audit.commands import audit
from sightline_core import rendered_folder
from sightline_core.cli import run, sightline
from sightline_core.earlier_reports import ReportPath
from sightline_core.formats import junit
from sightline_core.formats.report import Report as Findings
from sightline_core.json_output import dumps
from sightline_signing.sbom.scanner import Scan, make_predicate
from sightline_slo.commands import report as slo_report
from sightline_slo.commands import status as slo_status
from sightline_slo.status.table import table as format_statuses
from sightline_synthetics.load.measurements import Tally
from sightline_synthetics.load.report_files import write_reports
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.verdict import Run, evaluate
from tests.compliance.operations.company.writing import write_drill
from tests.support.tables import table

RELEASED = Path(__file__).parents[1] / "released"
NOW = datetime(2026, 5, 4, tzinfo=UTC)
SIGHTLINE = (sys.executable, "-P", "-c", "from sightline_core.cli import main; main()")


def by_command(line):
    """Let the command write its report, with a source that has no SLOs."""

    def write(path):
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(slo_status, "read_statuses", lambda *_, **__: ([], "here", 0))
            patch.setattr(slo_report, "_read", lambda *_: ([], "here"))
            run([*line.split(), str(path)])

    return write


def as_text(make):
    return lambda path: path.write_text(make())


def as_audit(form):
    return as_text(lambda: audit._format(Report("here", 0, (), (), (), is_complete=True), form))


def as_stored(name):
    return lambda path: shutil.copy(RELEASED / "stored" / name, path)


def write_load_report(path):
    tally = Tally()
    tally.add_request(0, "GET", "/", 5)
    passed = Run(LoadSettings(report=str(path)), tally, seconds=1)
    write_reports(passed, evaluate(passed))


def write_bundle(path):
    rendered_folder.write(path, {"report.html": "met", "oscal/results.json": "met"}, ".sightline-report.json")


def write_run_report(path):
    subprocess.run([*SIGHTLINE, "run", "--report", path, "true"], check=True, capture_output=True)


JUNIT = as_text(lambda: junit.render(Findings([], {})))
PLAN = as_stored("datadog-plan.json")
REPORTS = {
    "audit --output": [as_audit(form) for form in ("html", "json", "markdown", "text")],
    "compliance report --out": [write_bundle],
    "dashboards plan --out": [PLAN],
    "datadog plan --out": [PLAN],
    "datadog test --junit": [JUNIT],
    "drill run --junit": [JUNIT],
    "journeys run --junit": [by_command("journeys run --tag none --junit")],
    "load run --report": [write_load_report],
    "plan --out": [PLAN],
    "run --report": [write_run_report],
    "sbom scan --out": [as_text(lambda: dumps(make_predicate(Scan("1.0", NOW, 1, (), ()), NOW, NOW)))],
    "slo plan --out": [PLAN],
    "slo report --output": [by_command(f"slo report --format {form} -o") for form in ("html", "json", "markdown")],
    "slo status --output": [
        *(by_command(f"slo status --format {form} -o") for form in ("html", "json")),
        as_text(lambda: format_statuses([])),
    ],
    "vault plan --out": [as_stored("vault-plan.json")],
    "vault snapshot drill --report": [lambda path: write_drill(path.parent.parent, NOW, file=path)],
}
"""The options that name a verdict, and what writes each of its forms."""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    (tmp_path / "work").mkdir()
    monkeypatch.chdir(tmp_path / "work")
    return tmp_path / "work"


def read_files(folder):
    files = [file for file in folder.rglob("*") if file.is_file() and not file.name.startswith(".")]
    return {str(file.relative_to(folder)): file.read_bytes() for file in files}


def list_options(command, words=()):
    for name in command.list_commands(None) if hasattr(command, "list_commands") else ():
        yield from list_options(command.get_command(None, name), (*words, name))
    for option in command.params:
        if isinstance(option.type, ReportPath) or {"--junit", "--report"} & {*option.opts}:
            yield " ".join([*words, max(option.opts, key=len)])


def test_each_option_for_a_report_is_tried():
    assert set(list_options(sightline)) == REPORTS.keys()


@pytest.mark.parametrize(
    "option", [pytest.param(name, marks=[pytest.mark.slow] * (name == "run --report")) for name in REPORTS]
)
def test_a_failed_run_removes_the_report_but_help_does_not(option, folder):
    for write in REPORTS[option]:
        write(folder / "out")
        before = read_files(folder)
        assert before
        assert run([*option.split(), "out", "--help"]) == 0
        assert read_files(folder) == before
        assert run([*option.split(), "out", "--misspelt"]) == 2
        assert not read_files(folder)


@pytest.mark.parametrize("option", REPORTS)
def test_a_file_that_is_no_report_stays(option, folder):
    """Such as the spec in `--junit tests.yaml`, and other files in a folder."""
    shutil.copy(RELEASED / "stored/datadog-snapshot.json", "snapshot.json")
    Path("report.html").write_text("<title>Our year</title>")
    before = read_files(folder)
    for path in ("snapshot.json", "report.html", "."):
        assert run([*option.split(), path, "--misspelt"]) == 2
    assert read_files(folder) == before


@table(
    ("line", "left"),
    {
        "with a sign": ("audit --output=a.json --misspelt", {"b.json"}),
        "short": ("audit -oa.json -o b.json --replay-days 99", set()),
        "after a missing value": ("audit --team -o a.json", {"b.json"}),
        "a link": ("audit -o link.json --misspelt", {"b.json"}),
        "the baseline": ("audit --baseline ./link.json -o a.json -o b.json --misspelt", {"a.json", "link.json"}),
        "a tag of that name": ("audit --tag a.json -o a.json --misspelt", {"b.json"}),
        "no option": ("audit -- -o a.json", {"a.json", "b.json", "link.json"}),
    },
)
def test_the_command_line_is_understood_despite_a_mistake(line, left, folder):
    for name in ("a.json", "b.json"):
        Path(name).write_bytes(gzip.decompress((RELEASED / "33395463/stored/audit.json.gz").read_bytes()))
    Path("link.json").symlink_to("a.json")
    assert run(line.split()) == 2
    assert read_files(folder).keys() == left
    assert Path("link.json").is_symlink()


@pytest.mark.parametrize("baseline", ["out", "out/report.json"])
def test_the_baseline_of_a_load_test_stays(baseline, folder):
    write_load_report(folder / "out")
    before = read_files(folder)
    assert run(["load", "run", "--report", "out", "--baseline", baseline]) == 2
    assert read_files(folder) == before


def test_the_default_folder_loses_its_report_but_not_its_evidence(folder):
    files = {"report.html": "met", "signed/run.json": "{}"}
    rendered_folder.write(folder / "compliance-report", files, ".sightline-report.json")
    assert run(["compliance", "report"]) == 2
    assert list(read_files(folder)) == ["compliance-report/signed/run.json"]


@table(("error", "code"), {"a crash": (ZeroDivisionError, 2), "Ctrl-C": (KeyboardInterrupt, 130)})
def test_the_verdict_is_gone_while_the_command_runs(error, code, folder, monkeypatch):
    """So it is also gone if the command is killed."""
    seen = []

    def fail(*_):
        seen.append(Path("out").read_text())
        raise error

    by_command("slo report -o")(folder / "out")
    monkeypatch.setenv("SIGHTLINE_DEBUG", "1")
    monkeypatch.setattr(slo_report, "_read", fail)
    assert run(["slo", "report", "-o", "out"]) == code
    assert (seen, read_files(folder)) == ([""], {})


def test_a_new_report_is_as_private_as_the_old_one(folder):
    write = by_command("slo report -o")
    write(folder / "out")
    Path("out").chmod(0o600)
    write(folder / "out")
    assert Path("out").stat().st_mode & 0o777 == 0o600


def test_a_file_behind_a_descriptor_stays(folder):
    """As that of `--junit /dev/stdout >> log`."""
    JUNIT(folder / "log")
    with Path("log").open("a") as log:
        assert run(["datadog", "test", "--junit", f"/dev/fd/{log.fileno()}"]) == 2
    assert Path("log").read_text()
