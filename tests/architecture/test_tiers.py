"""A run that passes has run its tests, and counts those that it has not."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.support import tiers
from tests.support.results import Result, read_results
from tests.support.totals import list_areas, list_durations, summarize

ROOT = Path(__file__).resolve().parents[2]
SUITE = """
import pytest
def test_quick(): pass
@pytest.mark.real_servers
def test_server(): pass
@pytest.mark.long
def test_long(): pass
def test_tool(): pytest.skip("no vault")
@pytest.mark.skipif(True, reason="no helm")
def test_marked(): pass
def test_data(): pytest.skip("optional: no recordings")
"""
INTERRUPTED_SUITE = """
import os, pathlib, pytest
@pytest.fixture(autouse=True)
def log(request):
    with open("started", "a") as file: file.write(request.node.name + " ")
def test_passes(): pass
def test_fails(): assert os.path.exists("mended")
def test_killed(): os.path.exists("mended") or os.kill(os.getpid(), 9)
def test_last(): pass
"""


def run_pytest(folder, *arguments, strict="", suite=SUITE):
    (folder / "test_suite.py").write_text(suite)
    (folder / "test_package.py").write_text("import pytest\npytest.importorskip('absent')\n")
    variables = {"SIGHTLINE_TEST_STRICT": strict, "SIGHTLINE_TEST_RESULTS": str(folder), "PYTHONPATH": str(ROOT)}
    plugins = ["--disable-plugin-autoload", "-pxdist", "-ptests.support.tiers", "-ptests.support.results"]
    command = [sys.executable, "-m", "pytest", "--durations=1", "--continue-on-collection-errors", *plugins, *arguments]
    return subprocess.run(command, cwd=folder, env=os.environ | variables, capture_output=True, check=False).returncode


@pytest.mark.slow
@pytest.mark.parametrize("workers", ["-n0", "-n1"])
def test_a_strict_run_accepts_only_optional_skips(tmp_path, workers):
    assert run_pytest(tmp_path, "-m", "not slow", workers, strict="1") == 1
    assert summarize(tmp_path) == [
        "1 skipped: optional: no recordings",
        "failed: test_package.py",
        "failed: test_suite.py::test_tool",
        "failed: test_suite.py::test_marked",
        "2 deselected",
        "1 passed, 3 failed, 1 skipped",
    ]


@pytest.mark.slow
@pytest.mark.parametrize(("marker", "code"), [("extended", 4), ("long", 5), ("slow", 0), ("costly", 5)])
def test_a_test_leaves_ci_only_with_a_reason(tmp_path, marker, code):
    suite = f"import pytest\n@pytest.mark.{marker}\ndef test_it(): pass"
    assert run_pytest(tmp_path, "test_suite.py", "-m", "not extended", suite=suite) == code


@pytest.mark.slow
@pytest.mark.parametrize(
    ("markers", "last_lines"),
    [
        ("known_harm costly_except('b')", ["2 deselected", "1 passed, 0 failed, 0 skipped"]),
        ("known_harm costly", ["failed: test_suite.py", "0 passed, 1 failed, 0 skipped"]),
        ("costly_except('renamed')", ["failed: test_suite.py", "0 passed, 1 failed, 0 skipped"]),
    ],
    ids=["one case stays", "a known harm cannot leave", "the case must exist"],
)
def test_the_cases_that_stay_in_ci(tmp_path, markers, last_lines):
    decorators = "".join(
        f"@pytest.mark.{marker}\n" for marker in [*markers.split(), "parametrize('case', list('abc'))"]
    )
    suite = f"import pytest\n{decorators}def test_it(case): assert case == 'b'"
    run_pytest(tmp_path, "test_suite.py", "-m", "not extended", suite=suite)
    assert summarize(tmp_path) == last_lines


@pytest.mark.slow
def test_a_test_is_deselected_only_if_no_step_ran_it(tmp_path):
    assert run_pytest(tmp_path, "-m", "not slow") == 0
    assert run_pytest(tmp_path, "-m", "not extended") == 0
    assert summarize(tmp_path)[-2:] == ["1 deselected", "2 passed, 0 failed, 4 skipped"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("steps", "code", "verdict"),
    [
        ("step a help", 0, "passed"),
        ("step a absent; step b help", 1, "FAILED"),
        ("kill $$", 130, "FAILED"),
    ],
)
def test_a_failed_or_interrupted_step_fails_the_run(tmp_path, steps, code, verdict):
    command = ["bash", "-euc", f". .make/steps.sh; {steps}"]
    environment = os.environ | {"XDG_CACHE_HOME": str(tmp_path)}
    done = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout.splitlines()[-1].split()[1]) == (code, verdict)
    assert "::: b " not in done.stdout
    assert (tmp_path / "sightline/ci-results").is_dir()


@pytest.mark.slow
@pytest.mark.parametrize("workers", ["-n0", "-n1"])
def test_a_killed_run_goes_on_with_the_tests_that_have_not_passed(tmp_path, workers):
    assert run_pytest(tmp_path, "test_suite.py", suite=INTERRUPTED_SUITE) == -9
    assert summarize(tmp_path) == ["failed: test_suite.py::test_fails", "2 not run", "1 passed, 1 failed, 0 skipped"]
    assert any("assert False" in result.reason for result in read_results(tmp_path))
    (tmp_path / "mended").touch()
    (tmp_path / "started").unlink()

    assert run_pytest(tmp_path, "test_suite.py", "--resume", workers, suite=INTERRUPTED_SUITE) == 0
    assert (tmp_path / "started").read_text().split() == ["test_fails", "test_killed", "test_last"]
    assert summarize(tmp_path) == [
        "passed only when it was run again: test_suite.py::test_fails",
        "4 passed, 0 failed, 0 skipped",
    ]


@pytest.mark.slow
def test_test_all_goes_on_with_the_steps_that_have_not_passed(tmp_path):
    make = tmp_path / "make"
    make.write_text('#!/bin/sh\necho "$*" >>"$0.log"\ncase $* in *"$FAILING"*) exit 2 ;; esac\n')
    make.chmod(0o755)

    def run(*arguments, failing="nothing"):
        log = tmp_path / "make.log"
        log.write_text("")
        variables = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "SIGHTLINE_TEST_ALL": str(tmp_path / "results")}
        command = [ROOT / ".make/test-all", *arguments]
        environment = os.environ | variables | {"FAILING": failing}
        done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        verdicts = {line.split()[0]: line.rpartition("  ")[2] for line in done.stdout.splitlines() if line}
        ran = [line.rpartition("tests/")[2] for line in log.read_text().splitlines()]
        return done.returncode, ran, [verdicts[area] for area in ("aws", "dashboards", "vault")]

    assert run("aws", "dashboards", failing="aws") == (1, ["aws", "dashboards"], ["FAILED: tests", "passed", "not run"])
    assert run("dashboards") == (0, ["dashboards"], ["FAILED: tests", "passed", "not run"])
    assert run("--resume", "aws", "dashboards") == (0, ["aws"], ["passed", "passed", "not run"])


@pytest.mark.slow
def test_the_costly_tests_run_alone_and_need_no_builds(tmp_path):
    make = tmp_path / "make"
    make.write_text('#!/bin/sh\necho "$*" >>"$0.log"\n')
    make.chmod(0o755)
    variables = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "SIGHTLINE_TEST_ALL": str(tmp_path / "results")}
    subprocess.run([ROOT / ".make/test-all", "--costly"], env=os.environ | variables, capture_output=True, check=True)
    calls = [line.removeprefix("--no-print-directory ") for line in (tmp_path / "make.log").read_text().splitlines()]
    others = " or ".join(sorted(tiers.REASONS - {"costly"}))
    tests = [call for call in calls if f"MARKERS=costly and not ({others}) and " in call]
    assert set(calls) - set(tests) == {"tools ARGS=--ci", "test-isolated ARGS=--short", "test-lowest ARGS=--short"}
    assert all(f"tests/{path.parent.name}" in " ".join(tests).split() for path in ROOT.glob("tests/*/__init__.py"))


def write_results(folder, *results):
    folder.mkdir(parents=True)
    (folder / "run.jsonl").write_text("".join(json.dumps(vars(result)) + "\n" for result in results) + '{"test": "cu')


def test_the_table_does_not_call_an_unfinished_area_passed(tmp_path):
    write_results(tmp_path / "slo/tests", Result("a", "passed"), Result("b", "skipped", reason="no helm"))
    (tmp_path / "slo/tests/attempts").write_text("abc 60\ndef 5\n")
    (tmp_path / "slo/verdict").write_text("passed\n")
    write_results(tmp_path / "vault/tests", Result("c", "passed"), Result("d", "passed"), Result("e", "passed"))
    write_results(tmp_path / "vault/newer", Result("c", "failed"), Result("d"), Result("e", "deselected"))
    assert list_areas(tmp_path, ["slo", "vault", "eks"]) == [
        "area             passed   failed  skipped  not run  seconds  commits  result",
        "slo                   1        0        1        0       65  abc def  passed",
        "vault                 1        1        0        1        0           unfinished",
        "eks                   0        0        0        0        0           not run",
        "all                   2        1        1        1       65",
    ]


def test_durations_are_summed_by_file_over_all_steps(tmp_path):
    write_results(tmp_path / "quick", Result("a.py::x", "passed", 2), Result("b.py::x", "passed", 2))
    write_results(tmp_path / "slow", Result("a.py::x", "passed", 2), Result("c.py::x[a::b]", "failed", 30, 7))
    assert list_durations(tmp_path) == [
        "seconds   CPU  file",
        "      2     0  1 of less than 3 s",
        "      4     0  a.py",
        "     30     7  c.py",
        "     36     7  all",
    ]


def test_the_scheduled_workflow_and_test_all_have_every_area():
    workflow = yaml.safe_load((ROOT / ".github/workflows/test-all.yml").read_text())
    scheduled = " ".join(workflow["jobs"]["test"]["strategy"]["matrix"]["area"]).split()
    folders = {path.relative_to(ROOT).parts[1] for path in ROOT.glob("tests/**/test_*.py")} - {"checks"}
    assert sorted(scheduled) == sorted({*folders, "containers"})
    done = subprocess.run([ROOT / ".make/test-all", "valut"], capture_output=True, text=True, check=False)
    assert done.returncode == 2
    assert set(done.stderr.partition("one of ")[2].split()) == {*scheduled, "services"}
