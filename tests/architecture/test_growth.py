"""No command loops over all objects for each object: by the lines that run, on the inputs of `benchmarks/growth.py`."""

import shlex
import sys
from collections import Counter
from functools import cache
from importlib import import_module
from pathlib import Path
from types import FrameType
from typing import Any

import pytest

from sightline_core.cli import run

pytestmark = pytest.mark.slow
BENCHMARKS = Path(__file__).resolve().parents[2] / "benchmarks"
SMALL, LARGE = 10, 40
LEFT_OUT = {
    "monitors, a test each",  # each test has a result for each monitor
    "SLOs with a test",  # too slow when traced
}


def clear_caches() -> None:
    """Forget parsed queries, so that no run profits from an earlier one."""
    for name, module in list(sys.modules.items()):
        for function in vars(module).values() if name.startswith("sightline_") else ():
            if isinstance(function, type(cache(int))) and function.cache_info().maxsize:
                function.cache_clear()


def count_lines(command: str) -> Counter[tuple[str, int]]:
    """Run a command; return how often each of our lines ran."""
    counts: Counter[tuple[str, int]] = Counter()

    def count(frame: FrameType, _event: str, _argument: object) -> Any:
        counts[frame.f_code.co_filename, frame.f_lineno] += 1
        return count

    clear_caches()
    previous = sys.gettrace()
    sys.settrace(lambda frame, *_: count if "/sightline_" in frame.f_code.co_filename else None)
    try:
        assert run(shlex.split(command)) in {0, 1}, command
    finally:
        sys.settrace(previous)
    return counts


@pytest.mark.long
@pytest.mark.parametrize(
    "package", ["datadog", "kube", *(pytest.param(name, marks=pytest.mark.long) for name in ("slo", "vault"))]
)
def test_no_line_runs_for_each_pair_of_objects(
    package: str, tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch
) -> None:
    """With four times the objects, such a line would run sixteen times as often."""
    monkeypatch.syspath_prepend(BENCHMARKS)
    quadratic = []
    for workload in import_module(f"growth_cases.{package}").WORKLOADS:
        for command in () if workload.objects in LEFT_OUT else workload.cases:
            counts = []
            for size in (LARGE, SMALL):
                with workload.prepare(tmp_path_factory.mktemp(package), size) as folder:
                    monkeypatch.chdir(folder)
                    counts.append(count_lines(command))
            large, small = counts
            quadratic += [
                f"{command}, {workload.objects}: {line}"
                for line, times in small.items()
                if times >= SMALL**2 / 2 and large[line] > 12 * times
            ]
    assert not quadratic, "\n".join(quadratic)
