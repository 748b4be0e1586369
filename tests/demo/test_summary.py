"""The summary of a run, the results of steps, and the measurement of memory."""

import os
from dataclasses import replace
from pathlib import Path

import pytest

from sightline_demo import memory_usage, summary
from sightline_demo.options import Options
from sightline_demo.step_result import Check, StepResult

HELD = StepResult(1, "start everything", (Check("all healthy", held=True, found="after 2 s"),), 3.2)
NOT = StepResult(
    2, "push", (Check("a second push changes nothing", held=False, found="2 changes"), Check("x", held=True))
)
FACTS = {
    "bought": {
        "visits": 90, "orders": 40, "revenue": {"EUR": 123456}, "declined": {"expired_card": 2}, "system_failures": {},
    }
}  # fmt: skip


def test_a_step_passes_if_all_its_checks_pass() -> None:
    """The failed checks are named, with what was found."""
    assert HELD.held
    assert not NOT.held
    assert NOT.why_not == "a second push changes nothing: 2 changes"


def test_the_text_names_the_failed_step() -> None:
    """The summary says which step failed and why."""
    text = summary.as_text([HELD, NOT], FACTS)
    assert "start everything" not in text
    assert "2 of 3 checks passed in 3 s" in text
    assert "FAILED    2. push" in text
    assert "a second push changes nothing: 2 changes" in text
    assert "90 visits, 40 orders (1234.56 EUR), 2 cards declined, 0 payments failed" in text


@pytest.mark.parametrize("staying", [True, False])
def test_the_text_ends_with_the_address_of_the_page(staying):
    result = replace(HELD, facts={"page": "http://127.0.0.1:4280/#/demo", "shop": "http://127.0.0.1:4300/"})
    text = summary.as_text([result], {"reopen": "sightline local serve"}, staying=staying)
    assert text.endswith("http://127.0.0.1:4280/#/demo")
    assert ("The shop has stopped" in text) == (summary.REOPEN in text) == (not staying)


def test_the_details_have_times_memory_and_links() -> None:
    """Durations, memory and links are printed."""
    result = replace(
        HELD,
        facts={
            "healthy_after_s": 4.2,
            "paged_after_s": 61.0,
            "console": "http://127.0.0.1:4280/",
            "links": {"trace": "http://127.0.0.1:4280/#/traces/1"},
            "memory": {
                "how": "PSS", "total_mb": 512.5, "limit_mb": 900.0,
                "rows": [{"name": "backend", "processes": 1, "pss_mb": 200.0}],
            },
        },
    )  # fmt: skip
    text = summary.list_details([result], {})
    assert "healthy after 4.2 s, alert after 61.0 s" in text
    assert "console  http://127.0.0.1:4280/" in text
    assert "512.5\n" in text
    assert "trace    http://127.0.0.1:4280/#/traces/1" in text


def test_the_json_names_the_failed_steps() -> None:
    """The JSON has the same results as the text."""
    data = summary.as_json([HELD, NOT], FACTS)
    assert data["held"] is False
    assert data["not_held"] == ["push"]
    assert [step["held"] for step in data["steps"]] == [True, False]


def test_mixed_telemetry_alternates(tmp_path: Path) -> None:
    """Each tracer is used by half of the services."""
    options = Options("mixed", fault=True, at_least_s=0, stay=False, free_ports=True, seed=1, rate=1, folder=tmp_path)
    modes = [options.mode_of(name) for name in ("catalog", "payments", "cart", "orders", "fulfilment", "storefront")]
    assert modes == ["otel", "ddtrace"] * 3
    assert replace(options, telemetry="otel").mode_of("cart") == "otel"


@pytest.mark.skipif(not Path("/proc/self/smaps_rollup").exists(), reason="the kernel has no PSS")
class TestMemory:
    def test_each_process_is_counted_once(self) -> None:
        """A process that is found twice is counted once."""
        rows = memory_usage.table({"me": os.getpid(), "again": os.getpid(), "nobody": None}, [os.getpid()])
        assert [(row.name, row.processes >= 1) for row in rows] == [("me", True)]
        assert 1 < memory_usage.total_mb(rows) < 4000

    def test_processes_without_a_root_have_their_own_row(self) -> None:
        """Daemons that left their parents are counted, too."""
        assert [row.name for row in memory_usage.table({}, [os.getpid()])] == ["others"]

    def test_one_process_alone(self) -> None:
        """The demo itself is measured without its children."""
        assert [(row.name, row.processes) for row in memory_usage.measure_process("demo", os.getpid())] == [("demo", 1)]
