"""Which journeys a directory has, and what is said about its mistakes."""

from __future__ import annotations

import pytest

from sightline_core import cli
from sightline_synthetics.catalog import load_catalog, select_checks
from sightline_synthetics.journeys import discovery

HEAD = "from sightline_synthetics.journeys import journey\n"
GOOD = f'{HEAD}@journey("good", tags=["shop"], every="5m")\ndef good(visit):\n    """It works."""\n'


def load(folder, **files):
    for name, text in files.items():
        (folder / f"{name}.py").write_text(text)
    return load_catalog(folder)


def test_helpers_beside_the_journeys_are_importable(tmp_path):
    """By name or relatively; a journey that another file imports exists once; `queue.py` replaces no library."""
    catalog = load(
        tmp_path,
        common="X = 1",
        queue=f"from common import X\nimport queue\nqueue.Queue\n{GOOD}",
        z="from .queue import good",
    )
    assert (list(catalog.checks), catalog.findings) == (["good"], ())
    assert (catalog.checks["good"].summary, catalog.checks["good"].every_s) == ("It works.", 300)


def test_plain_playwright_tests_are_journeys(tmp_path):
    catalog = load(tmp_path, good=GOOD, test_site="def test_log_in(page, base_url): ...\ndef test_sum(tmp_path): ...")
    assert list(catalog.checks) == ["good", "log-in"]
    assert [check.name for check in select_checks(catalog, tags=["shop"])] == ["good"]


def test_skipped_tests_are_no_journeys_and_methods_are_reported(tmp_path):
    marks = {"a": "skip", "b": "skipif(True, reason='')", "c": "xfail", "d": "skipif(False, reason='')", "e": "slow"}
    tests = "".join(f"@pytest.mark.{mark}\ndef test_{name}(page): ...\n" for name, mark in marks.items())
    catalog = load(tmp_path, test_site=f"import pytest\n{tests}class TestBlog:\n    def test_it(self, page): ...")
    assert list(catalog.checks) == ["d", "e"]
    (finding,) = catalog.findings
    assert (finding.severity, finding.span.line) == ("warning", 13)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("import nothere", "No module named 'nothere'"),
        ("def (", "SyntaxError"),
        ("raise SystemExit(0)", "SystemExit"),
        (GOOD, "duplicate name `good`"),
        ("def test_it(page, my_user): ...", "unknown parameter `my_user`"),
        ("def test_it(browser): ...", "unknown parameter `browser`"),
        ("async def test_it(page): ...", "is async"),
        (f"{HEAD}@journey\ndef it(visit): ...", 'write `@journey("name")`'),
        (f'{HEAD}journey("it", every="1s")', "invalid `every`"),
        (f'{HEAD}journey("it", budget_s="30s")', "invalid `budget_s`"),
        (f'{HEAD}journey("it", tags="shop")', "`tags` is a list"),
        (f'{HEAD}journey("it", runbook="javascript:x")', "invalid URL in `runbook`"),
    ],
)
def test_a_broken_file_stops_only_itself(tmp_path, text, message):
    catalog = load(tmp_path, good=GOOD, wrong=text)
    assert list(catalog.checks) == ["good"]
    (finding,) = catalog.findings
    assert message in finding.message
    assert finding.span.file.endswith("wrong.py")


@pytest.mark.slow
@pytest.mark.timeout(0)  # its timer would stand in the way
def test_an_import_that_does_not_end_is_stopped(tmp_path, monkeypatch):
    monkeypatch.setattr(discovery, "IMPORT_TIMEOUT_S", 1)
    catalog = load(tmp_path, endless="import time\ntime.sleep(20)", good=GOOD)
    assert list(catalog.checks) == ["good"]
    assert "takes more than 1 s" in catalog.findings[0].message


def test_the_list_has_the_others_and_the_finding(tmp_path, capsys):
    load(tmp_path, good=GOOD, wrong="import nothere")
    assert cli.run(["journeys", "list", "--dir", str(tmp_path)]) == 2
    printed = capsys.readouterr()
    assert printed.out == "good             journey   every 5m    It works.\n"
    assert "error[SYN001]" in printed.err
