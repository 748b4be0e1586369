"""What `sightline slo` answers: exit codes, and JSON of one shape on success and on failure."""

import gc
import io
import json
from pathlib import Path
from typing import Any

import pytest

from sightline_core.cli import run
from tests.slo.sloth.command import SPEC
from tests.slo.specs import FULL, SHOP, spec


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """Files that are right, wrong, warned about and empty."""
    warned = spec(more="    alerting:\n      page_alert: {disable: true}\n      ticket_alert: {disable: true}\n")
    for name, text in {"right": FULL, "wrong": spec(objective=100), "warned": warned, "empty": ""}.items():
        (tmp_path / f"{name}.yaml").write_text(text)
    return tmp_path


@pytest.mark.parametrize("command", ["validate", "compile"])
@pytest.mark.parametrize(
    ("name", "code"), [("right.yaml", 0), ("warned.yaml", 0), ("wrong.yaml", 1), ("gone.yaml", 2), ("empty.yaml", 3)]
)
def test_exit_codes(command: str, name: str, code: int, folder: Path) -> None:
    """0 yes, 1 no, 2 no answer, 3 nothing there; a warning alone is a yes."""
    assert run(["slo", command, str(folder / name)]) == code


@pytest.mark.parametrize(
    "arguments", [["validate"], ["validate", "x.yaml", "--var", "novalue"], ["compile", "--nope"], ["plan", "x"]]
)
def test_wrong_usage_is_an_error(arguments: list[str]) -> None:
    """What click refuses exits 2."""
    assert run(["slo", *arguments]) == 2


@pytest.mark.parametrize("command", [["validate"], ["sloth", "validate", "-i"]], ids=["validate", "sloth"])
@pytest.mark.parametrize("name", ["right.yaml", "gone.yaml"])
def test_garbage_is_collected_again_after_specs_are_compiled(command, name, folder):
    """Otherwise, a process that goes on working grows without a limit."""
    run(["slo", *command, str(folder / name)])
    assert gc.isenabled()


def answered(capsys: pytest.CaptureFixture[str], *arguments: str) -> tuple[int, Any]:
    code = run(["slo", *arguments, "--json"])
    captured = capsys.readouterr()
    envelope = json.loads(captured.out)
    assert list(envelope) == ["version", "data", "diagnostics"]
    assert "error[" not in captured.err
    return code, envelope


@pytest.mark.parametrize("command", ["validate", "compile", "plan", "push"])
def test_json_holds_the_findings(command: str, folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """A broken spec gives the envelope on standard output, with place and page, and no frames beside it."""
    project = ["--project", "shop"] if command in {"plan", "push"} else []
    code, envelope = answered(capsys, command, str(folder / "wrong.yaml"), *project)
    assert code == 1
    ((finding,)) = envelope["diagnostics"]
    assert finding["code"] == "SLO010"
    assert finding["span"]["line"] == 5
    assert finding["url"] == "sightline rule SLO010"


@pytest.mark.parametrize("command", ["validate", "compile", "plan", "push"])
def test_json_without_slos(command: str, folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """An empty file is an envelope too, exit 3: a plan of nothing must not look like a plan without changes."""
    project = ["--project", "shop"] if command in {"plan", "push"} else []
    code, envelope = answered(capsys, command, str(folder / "empty.yaml"), *project)
    assert (code, envelope["diagnostics"]) == (3, [])
    assert not envelope["data"]


@pytest.mark.parametrize("command", ["validate", "compile", "plan", "push"])
def test_json_of_an_error(command: str, folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """A file that cannot be read is reported in the envelope too, exit 2."""
    project = ["--project", "shop"] if command in {"plan", "push"} else []
    code, envelope = answered(capsys, command, str(folder / "gone.yaml"), *project)
    assert (code, envelope["data"], [each["code"] for each in envelope["diagnostics"]]) == (2, None, ["CORE005"])


def test_json_of_a_valid_spec(folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """`validate` lists the SLOs, `compile` the documents, with --out the files; warnings stand beside them."""
    _, envelope = answered(capsys, "validate", str(folder / "right.yaml"))
    assert envelope["data"] == [{"key": "pay-success", "objective": 99.5, "period": "30d"}]
    code, envelope = answered(capsys, "compile", str(folder / "warned.yaml"))
    assert (code, [each["kind"] for each in envelope["data"]]) == (0, ["slo"])
    assert [diagnostic["code"] for diagnostic in envelope["diagnostics"]] == ["SLO016"]
    _, envelope = answered(capsys, "compile", str(folder / "warned.yaml"), "--out", str(folder / "out"))
    assert envelope["data"] == [str(folder / "out" / "slo.pay-success.json")]


def test_compile_chooses_the_backend_that_a_spec_has_queries_for(folder, capsys):
    """Datadog is the default, also for a spec of which a part has no query for it: that part is an error."""
    events = "{error_query: 'sum(rate(a_total[{{.window}}]))', total_query: 'sum(rate(b_total[{{.window}}]))'}"
    slo = "  - {name: %s, objective: 99.9, sli: {events: {%s}}}\n"
    head = "version: sightline/v1\nservice: shop\nslos:\n"
    only = slo % ("one", f"prometheus: {events}")
    both = slo % ("two", f"prometheus: {events}, datadog: {{error_query: 'sum:a{{*}}', total_query: 'sum:b{{*}}'}}")
    (folder / "only.yaml").write_text(head + only)
    assert run(["slo", "compile", str(folder / "only.yaml")]) == 0
    captured = capsys.readouterr()
    assert "- record: slo:sli_errors:rate5m" in captured.out
    assert "backend: prometheus (no SLO has a query for datadog)\n" in captured.err
    assert run(["slo", "compile", str(folder / "only.yaml"), "--backend", "datadog"]) == 1
    assert "or compile with --backend prometheus" in capsys.readouterr().err
    (folder / "both.yaml").write_text(
        head + both.replace("'sum:a{*}'", "'sum:a{*}.as_count()'").replace("'sum:b{*}'", "'sum:b{*}.as_count()'")
    )
    assert run(["slo", "compile", str(folder / "both.yaml")]) == 0
    captured = capsys.readouterr()
    assert json.loads(captured.out)["data"][0]["kind"] == "slo"
    assert "backend: datadog (the default)\n" in captured.err
    assert run(["slo", "compile", str(folder / "both.yaml"), str(folder / "only.yaml")]) == 1
    assert "no query for datadog" in capsys.readouterr().err


def test_compile_says_how_the_query_of_a_plugin_is_compiled(folder, capsys):
    """Sloth's specs can have a plugin's query. They are for Prometheus all the same."""
    lines = [line for line in SPEC.splitlines() if "_query" not in line]
    (folder / "sloth.yaml").write_text("\n".join(lines).replace("events:", "plugin: {id: shop/errors}"))
    assert run(["slo", "compile", str(folder / "sloth.yaml")]) == 1
    captured = capsys.readouterr()
    assert "backend: prometheus" in captured.err
    assert "set the directory of its plugin with --plugins" in captured.err


def test_standard_output_has_only_the_result(folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Frames and counts go to standard error, so that a pipe gets JSON or nothing."""
    run(["slo", "compile", str(folder / "wrong.yaml")])
    captured = capsys.readouterr()
    assert captured.out == ""
    assert "error[SLO010]" in captured.err
    run(["slo", "compile", str(SHOP)])
    assert json.loads(capsys.readouterr().out)["version"] == 1


def test_a_spec_comes_by_standard_input(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    """`-` is a file, and --var fills its holes."""
    text = spec(bad="sum:pay.failed{env:${env}}.as_count()")
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(text.encode())))
    assert run(["slo", "compile", "-", "--var", "env=prod"]) == 0
    assert "{env:prod}" in capsys.readouterr().out
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(text.encode())))
    assert run(["slo", "validate", "-", "--var", "enf=prod"]) == 1
    assert "did you mean `enf`?" in capsys.readouterr().err


def test_drift_of_an_empty_folder_does_not_warn_about_deletions(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """Only a push would delete anything."""
    assert run(["slo", "drift", str(tmp_path), "--project", "shop"]) == 3
    assert capsys.readouterr().err == f"error: no specs found in {tmp_path}\n"
    assert run(["slo", "plan", str(tmp_path), "--project", "shop"]) == 3
    assert "an empty set would delete" in capsys.readouterr().err
