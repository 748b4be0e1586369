"""The ledger of a load test, also after a kill."""

import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from sightline_synthetics.load.visit_ledger import Fact, Ledger, Totals, add_up, read_totals
from tests.support.systems import needs_dev_full

WRITER = """
import sys, time
from pathlib import Path
from sightline_synthetics.load.visit_ledger import Fact, Ledger
ledger = Ledger(Path(sys.argv[1]), time.time)
number = 0
while True:
    ledger.write(Fact.ORDER, number, total=1, currency="EUR")
    number += 1
    if number == 100:
        print("enough", flush=True)
"""


def test_totals_are_by_currency_and_by_reason(tmp_path: Path) -> None:
    """Each type of entry is counted."""
    path = tmp_path / "deep" / "ledger.jsonl"
    ledger = Ledger(path, lambda: 1700000000.0)
    ledger.write(Fact.VISIT, 0)
    ledger.write(Fact.CART_CREATED, 0)
    ledger.write(Fact.CHECKOUT_STARTED, 0)
    ledger.write(Fact.ORDER, 0, total=1250, currency="EUR")
    ledger.write(Fact.ORDER, 1, total=50, currency="EUR")
    ledger.write(Fact.ORDER, 2, total=7, currency="USD")
    ledger.write(Fact.DECLINED, 3, reason="expired_card")
    ledger.write(Fact.SYSTEM_FAILURE, 4, reason="timeout")
    ledger.write(Fact.CART_EMPTIED, 5)
    ledger.write(Fact.CART_LEFT, 6)
    ledger.write(Fact.UNKNOWN, 7)
    ledger.write(Fact.GAVE_UP, 8)
    ledger.close()
    assert read_totals(path) == ledger.totals == Totals(
        visits=1, carts=1, checkouts=1, orders=3, revenue={"EUR": 1300, "USD": 7}, declined={"expired_card": 1},
        system_failures={"timeout": 1}, emptied=1, left=1, unknown=1, gave_up=1,
    )  # fmt: skip


def test_a_new_run_replaces_the_ledger(tmp_path: Path) -> None:
    """The orders of an earlier run are not counted again."""
    for _ in range(2):
        ledger = Ledger(tmp_path / "ledger", time.time)
        ledger.write(Fact.VISIT, 0)
        ledger.close()
    assert read_totals(tmp_path / "ledger").visits == 1


@pytest.mark.parametrize(
    "torn",
    ['{"at":1,"visit":2,"fa', "", "null", '{"fact":"miracle"}', "[1]", '{"fact":"order","total":"x"}', "[" * 99999],
)
def test_an_incomplete_line_is_only_counted(torn: str) -> None:
    """It does not change the other totals."""
    found = add_up(['{"fact":"visit","visit":1}', torn])
    assert (found.visits, found.torn_lines, found.orders) == (1, 1, 0)


@needs_dev_full
def test_entries_lost_on_a_full_disk_are_counted(tmp_path: Path) -> None:
    """The visits go on."""
    path = tmp_path / "ledger"
    path.symlink_to("/dev/full")
    ledger = Ledger(path, time.time)
    ledger.write(Fact.VISIT, 1)
    ledger.write(Fact.VISIT, 2)
    ledger.close()
    assert ledger.lost == 2


def test_a_killed_run_leaves_complete_lines(tmp_path: Path) -> None:
    """No line is incomplete after SIGKILL."""
    path = tmp_path / "ledger"
    writer = subprocess.Popen([sys.executable, "-c", WRITER, str(path)], stdout=subprocess.PIPE)
    assert writer.stdout is not None
    with writer.stdout:
        writer.stdout.readline()
    writer.send_signal(signal.SIGKILL)
    writer.wait()
    found = read_totals(path)
    assert found.torn_lines == 0
    assert found.orders >= 100
    assert found.revenue == {"EUR": found.orders}
