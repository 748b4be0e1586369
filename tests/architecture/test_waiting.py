"""Tests wait through `wait_until` and assert on no measured duration, so that a busy machine fails none."""

import ast
import re
from pathlib import Path

import pytest

TESTS = Path(__file__).parents[1]
CLOCK = re.compile(r"\b(monotonic|perf_counter|process_time)(_ns)?\(\)")
OWN_LOOPS = {
    "support/waiting.py": "the one loop",
    "support/servers/kubernetes/cgroups.py": "a command, which reports a SightlineError",
    "support/servers/kubernetes/cluster.py": "a command, which reports a SightlineError",
    "secops/work_set/cluster.py": "reads a log until it has been quiet for a while",
    "synthetics/test_busy_runner.py": "checks that no alert fires for a while",
}


def find_lines(source):
    """Return the lines where an assertion or a loop compares a clock's reading, or a variable computed from one."""
    nodes = list(ast.walk(ast.parse(source)))
    assignments = [node for node in nodes if isinstance(node, ast.Assign) and isinstance(node.value, ast.BinOp)]
    measured = {ast.unparse(node.targets[0]) for node in assignments if CLOCK.search(ast.unparse(node.value))}

    def compares_time(node):
        return (
            isinstance(node, ast.Compare)
            and isinstance(node.ops[0], ast.Lt | ast.LtE | ast.Gt | ast.GtE)
            and any(CLOCK.search(side) or side in measured for side in map(ast.unparse, [node.left, *node.comparators]))
        )

    suspects = [node for node in nodes if isinstance(node, ast.Assert | ast.While)]
    return [node.lineno for node in suspects if any(map(compares_time, ast.walk(node)))]


def test_no_test_asserts_on_a_duration_or_has_a_deadline_of_its_own():
    sources = {path.relative_to(TESTS).as_posix(): path.read_text("utf-8") for path in TESTS.rglob("*.py")}
    found = {name: lines for name, text in sources.items() if CLOCK.search(text) and (lines := find_lines(text))}
    others = {name: lines for name, lines in found.items() if name not in OWN_LOOPS}
    assert others == {}, "use tests.support.waiting.wait_until; count steps or record the requested sleep"


@pytest.mark.parametrize(
    "source",
    [
        "assert time.perf_counter() - before >= 0.1",
        "took = time.process_time() - before\nassert took < 1",
        "while not done() and time.monotonic() < end:\n    pass",
        "while True:\n    if monotonic() > end:\n        break",
    ],
    ids=["assertion", "variable", "condition", "break"],
)
def test_each_form_is_found(source):
    assert find_lines(source)
