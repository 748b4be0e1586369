"""The shop's load test: its end, its rate, its keys and its ledger, in one process and on workers."""

import time

import pytest

from sightline_synthetics.load.visit_ledger import read_totals
from tests.support.servers import ports
from tests.synthetics.load.kit import LENIENT, LOCUST, SHOP_FILE, SIGHTLINE, Answer, Asked, Desk, SmallShop, Target

pytestmark = pytest.mark.slow
AS_JSON = {**LENIENT, "SIGHTLINE_LOAD_REPORT_JSON": "true"}


@pytest.mark.known_harm
def test_a_number_of_visits_ends_with_several_users(desk: Desk) -> None:
    """The user that finds no visit left does not leave the others running."""
    with Target(SmallShop()) as target:
        run = desk.run("--target", target.url, "--visits=4", "--rate=4", "--users=2", "--max-missed-ratio=1")
        run.wait(0)
    assert run.data["bought"]["visits"] == read_totals(desk.folder / "load-ledger.jsonl").visits == 4
    assert run.data["requests"]["requests"] == len(target.asked) - 1  # one checks that the target is there


def test_a_declined_card_is_no_failed_request(desk):
    shop = SmallShop()

    def decline(asked):
        if "idempotency-key" in asked.headers:
            return 402, {}, b'{"type": "/problems/card-declined", "reason": "expired_card"}'
        return shop(asked)

    with Target(decline) as target:
        run = desk.run("--target", target.url, "--visits=20", "--rate=0", "--users=2")
        run.wait(0)
    assert target.count("/api/checkout") > 0
    assert run.data["requests"]["failures"] == 0


@pytest.mark.costly
def test_a_rate_that_is_not_reached_fails(desk: Desk) -> None:
    """Each answer is within the thresholds, but four users cannot make fifty such visits in a second."""

    def answer(_: Asked) -> Answer:
        time.sleep(0.4)
        return 200, {}, b"{}"

    with Target(answer) as target:
        run = desk.run("--target", target.url, "--rate=50", "--users=4", "--for=1s")
        run.wait(1)
    [reason] = run.data["reasons"]
    assert f"not reached: {run.data['bought']['visits']} of 50 visits started" in reason
    assert "use --users " in reason


@pytest.mark.costly
def test_two_runs_of_plain_locust_repeat_no_key(desk: Desk) -> None:
    """Although they make the same visits, and end by locust's own timer."""
    shop = SmallShop()
    with Target(shop) as target:
        argv = (*LOCUST, "-f", SHOP_FILE, "--headless", "--users=2", "-t", "2s", "--host", target.url)
        runs = [desk.start(*argv, **AS_JSON, SIGHTLINE_LOAD_RATE="10", SIGHTLINE_LOAD_LEDGER=name) for name in "ab"]
        for run in runs:
            run.wait(0)
    orders = [run.data["bought"]["orders"] for run in runs]
    assert min(orders) > 0
    assert sum(orders) == len(shop.orders) == target.count("/api/checkout")


@pytest.mark.costly
def test_workers_of_plain_locust_have_own_keys_and_one_ledger(desk: Desk) -> None:
    """The master's books are the shop's, and only the master was told the settings."""
    shop, port = SmallShop(), ports.free(1)[0]
    with Target(shop) as target:
        master = desk.start(
            *(*LOCUST, "-f", SHOP_FILE, "--headless", "--users=2", "--spawn-rate=2", "--host", target.url, "--master"),
            *("--expect-workers=2", "--master-bind-host=127.0.0.1", f"--master-bind-port={port}"),
            **AS_JSON,
            SIGHTLINE_LOAD_VISITS="21",
            SIGHTLINE_LOAD_RATE="0",
        )
        workers = desk.start(*LOCUST, "-f", SHOP_FILE, "--worker", "--processes=2", f"--master-port={port}")
        master.wait(0)
        workers.wait(0)
    assert sorted(worker["visits"] for worker in master.data["workers"]) == [10, 11]
    assert master.data["requests"]["requests"] == len(target.asked)
    assert master.data["bought"] == read_totals(desk.folder / "load-ledger.jsonl").as_json()
    assert master.data["bought"]["orders"] == len(shop.orders) == target.count("/api/checkout") > 0


@pytest.mark.costly
def test_a_killed_worker_ends_the_run_without_an_answer(desk: Desk) -> None:
    """The other worker is sent home, and the report names the lost one."""
    address = f"127.0.0.1:{ports.free(1)[0]}"
    with Target(SmallShop()) as target:
        master = desk.run("--target", target.url, "--for=10m", "--workers=2", "--listen", address)
        killed, other = (desk.start(*SIGHTLINE, "worker", "--master", address) for _ in range(2))
        master.wait_until(lambda: target.count("/api/products"))
        killed.popen.kill()
        # Its locust must notice that by itself.
        killed.wait_until_gone()
        master.wait(2)
        other.wait(0)
    assert sorted(worker["lost"] for worker in master.data["workers"]) == [False, True]
    assert " was lost: " in master.data["reasons"][0]
