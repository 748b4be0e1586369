"""Work that is shared between the rules of a check, and between the tests of a file."""

import json
from pathlib import Path
from typing import Any

from sightline_datadog.checks import check
from sightline_datadog.document_fields import read_query
from sightline_datadog.documents import Document, Kind
from sightline_datadog.testing.report import run_files


def make_monitor(host: int) -> dict[str, Any]:
    query = f"avg(last_5m):avg:load{{host:{host}}} > 5"
    return {"type": "query alert", "name": "load", "query": query, "options": {"thresholds": {"critical": 5}}}


def test_each_query_is_parsed_once_even_if_the_cache_is_too_small() -> None:
    """All rules see a document before any sees the next."""
    read_query.cache_clear()
    count = (read_query.cache_info().maxsize or 0) + 1
    check([Document(Kind.MONITOR, f"m{host}", make_monitor(host)) for host in range(count)])
    assert read_query.cache_info().misses == count


def test_only_runs_without_data_are_shared_between_tests(tmp_path: Path) -> None:
    """An alert of one test does not show in the next, nor does missing data."""
    tests = [
        {
            "name": f"host {host}",
            "lasts": "6m",
            "series": [{"metric": "load", "tags": [f"host:{host}"], "values": "9x6"}],
            "expect": [
                {"monitor": f"m{host}", "states": {"6m": "ALERT"}},
                {"monitor": f"m{1 - host}", "never": "ALERT"},
            ],
        }
        for host in range(2)
    ]
    file = tmp_path / "load.test.yaml"
    file.write_text(json.dumps({"monitors": {f"m{host}": make_monitor(host) for host in range(3)}, "tests": tests}))
    report = run_files([file])
    assert (report.findings, report.never_fired) == ((), ((str(file), "m2"),))
    first, second = (result.outcome.runs for result in report.results)
    assert [key for key in first if first[key] is second[key]] == ["m2"]
