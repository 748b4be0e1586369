"""Which journeys a directory has, and what is said about its mistakes."""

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


def test_an_annotation_may_name_a_type_that_is_not_imported(tmp_path):
    """As under `if TYPE_CHECKING:`."""
    catalog = load(tmp_path, good=GOOD.replace("(visit)", "(visit: Visit)"))
    assert (list(catalog.checks), catalog.findings) == (["good"], ())


def test_journeys_are_selected_by_tag(tmp_path):
    catalog = load(tmp_path, good=GOOD, other=f'{HEAD}@journey("other")\ndef other(visit): ...')
    assert [check.name for check in select_checks(catalog, tags=["shop"])] == ["good"]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("import nothere", "No module named 'nothere'"),
        ("def (", "SyntaxError"),
        ("raise SystemExit(0)", "SystemExit"),
        (GOOD, "duplicate name `good`"),
        (f'{HEAD}@journey("it")\ndef it(page, my_user): ...', "unknown parameter `my_user`"),
        (f'{HEAD}@journey("it")\nasync def it(page): ...', "is async"),
        (f'{HEAD}journey("it", fail_on=["500"])', "available: exception, 5xx"),
        (f'{HEAD}journey("it", block=["ads.test"])', "match whole URLs"),
        (f'{HEAD}journey("it", retry="no")', "invalid `retry`"),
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
    assert printed.out == "good  journey  every 5m  It works.\n"
    assert "error[SYN001]" in printed.err
