"""The shop in containers serves an order; its trace and every service's lines arrive. Run by `make compose-test`."""

import json
import os
import subprocess
import time
import uuid
from collections.abc import Callable
from typing import Any
from urllib.parse import urlencode

import pytest
import urllib3

from tests.support.visitor import Visitor
from tests.support.waiting import wait_until

SHOP = f"http://127.0.0.1:{os.environ['STOREFRONT_PORT']}"
CONSOLE = f"http://127.0.0.1:{os.environ['CONSOLE_PORT']}"
KEY = dict.fromkeys(("DD-API-KEY", "DD-APPLICATION-KEY"), os.environ["SIGHTLINE_API_KEY"])
HEALTHY_WITHIN_S = 120

http = urllib3.PoolManager(retries=False, timeout=10.0)


def ask(method: str, url: str, body: object = None, headers: dict[str, str] | None = None) -> tuple[int, Any]:
    """Send JSON; return the status and the JSON answered."""
    sent = {"accept": "application/json", **(headers or {})}
    data = None
    if body is not None:
        sent["content-type"] = "application/json"
        data = json.dumps(body).encode()
    response = http.request(method, url, body=data, headers=sent)
    return response.status, json.loads(response.data) if response.data else None


def tolerate(look: Callable[[], Any]) -> Callable[[], Any]:
    """Return a check for which a container that does not answer yet is a no."""

    def check() -> Any:
        try:
            return look()
        except urllib3.exceptions.HTTPError, ValueError:
            return None

    return check


@pytest.fixture(scope="module", autouse=True)
def _up() -> None:
    wait_until(
        tolerate(lambda: http.request("GET", f"{SHOP}/readyz").status == 200),
        "the storefront",
        deadline_s=HEALTHY_WITHIN_S,
    )


@pytest.fixture(scope="module")
def trace_id() -> str:
    """Buy a cup of something; return the trace of the checkout."""
    status, listed = ask("GET", f"{SHOP}/api/products")
    assert status == 200
    status, cart = ask("POST", f"{SHOP}/api/carts")
    assert status == 201
    wanted = {"product_id": listed["products"][0]["id"], "quantity": 2}
    assert ask("POST", f"{SHOP}/api/carts/{cart['id']}/items", wanted)[0] in {200, 201}
    made = uuid.uuid4().hex
    headers = {"idempotency-key": made[:16], "traceparent": f"00-{made}-00f067aa0ba902b7-01"}
    status, order = ask(
        "POST", f"{SHOP}/api/checkout", {"cart_id": cart["id"], "card": "4242424242424242"}, headers=headers
    )
    assert status == 201, order
    assert order["total"] == 2 * listed["products"][0]["price"]
    return made


def test_the_order_is_one_trace_from_the_shop_to_the_worker(trace_id: str) -> None:
    """Spans of six containers join: five by HTTP, the worker by the broker."""
    everyone = {"storefront", "catalog", "cart", "orders", "payments", "fulfilment"} - {"catalog"}

    def look() -> Any:
        status, found = ask("GET", f"{CONSOLE}/api/local/v1/traces/{trace_id}", headers=KEY)
        return found if status == 200 and everyone <= set(found["services"]) else None

    found = wait_until(tolerate(look), lambda: ask("GET", f"{CONSOLE}/api/local/v1/traces/{trace_id}", headers=KEY))
    wait_until(
        tolerate(lambda: everyone <= {log["service"] for log in (look() or {"logs": []})["logs"]}),
        lambda: f"lines of more services than {sorted({log['service'] for log in (look() or found)['logs']})}",
    )


def query(text: str) -> list[list[float]]:
    """Return the values of each series in the last ten minutes."""
    now = int(time.time())
    parameters = urlencode({"query": text, "from": now - 600, "to": now})
    status, found = ask("GET", f"{CONSOLE}/api/v1/query?{parameters}", headers=KEY)
    assert status == 200, found
    return [[value for _, value in series["pointlist"] if value is not None] for series in found["series"]]


def test_customers_buy_by_themselves() -> None:
    """These tests place only one order."""
    shipped = "sum:shop.orders.fulfilled{traffic:customer}.as_count()"
    wait_until(tolerate(lambda: sum(map(sum, query(shipped))) >= 3), deadline_s=HEALTHY_WITHIN_S)


def test_the_slos_of_every_service_have_data() -> None:
    def find_services_without_data() -> set[str]:
        missing = {f"service:{name}" for name in ("storefront", "catalog", "cart", "orders", "payments", "fulfilment")}
        for slo in ask("GET", f"{CONSOLE}/api/v1/slo", headers=KEY)[1]["data"]:
            _, page = ask("GET", f"{CONSOLE}/api/local/v1/slos/{slo['id']}", headers=KEY)
            if any(good and total for _, good, total in page["series"]["points"]):
                missing -= set(slo["tags"])
        return missing

    wait_until(
        tolerate(lambda: not find_services_without_data()),
        find_services_without_data,
        deadline_s=HEALTHY_WITHIN_S,
    )


def test_the_dashboard_is_pushed_and_both_queues_have_an_age() -> None:
    _, found = ask("GET", f"{CONSOLE}/api/v1/dashboard", headers=KEY)
    assert "Shop: SLOs, business, services" in {board["title"] for board in found["dashboards"]}
    wait_until(tolerate(lambda: len(query("max:shop.orders.queue.age{*} by {queue}")) == 2))


def test_the_console_requires_the_key() -> None:
    """Published beyond the container, the API does not answer without it."""
    assert ask("GET", f"{CONSOLE}/api/local/v1/counters")[0] in {401, 403}
    assert ask("GET", f"{CONSOLE}/api/local/v1/counters", headers=KEY)[0] == 200


def test_nothing_was_dropped(trace_id: str) -> None:
    """The counters say that all that was received is stored."""
    assert trace_id
    _, counters = ask("GET", f"{CONSOLE}/api/local/v1/counters", headers=KEY)
    assert {name: row["dropped"] for name, row in counters["protocols"].items() if row["dropped"]} == {}


def compose(*arguments):
    command = [*os.environ["SIGHTLINE_COMPOSE"].split(), *arguments]
    return subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)


def find_started(service):
    container = compose("ps", "-q", service).stdout.strip()
    command = ["docker", "inspect", "--format", "{{.State.StartedAt}}", container]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


@pytest.mark.timeout(900)
def test_after_a_restart_of_the_backend_the_journeys_go_on_and_the_watcher_explains_a_fault(chromium):
    """The engine restarts the container, as after a crash: Compose could restart the others too."""
    started = {service: find_started(service) for service in ("watcher", "journeys")}
    subprocess.run(["docker", "restart", compose("ps", "-q", "backend").stdout.strip()], check=True, timeout=120)
    restarted_ms = time.time() * 1000

    def has_new_run():
        _, found = ask("GET", f"{CONSOLE}/api/local/v1/logs?service=journeys&from={restarted_ms:.0f}", headers=KEY)
        return any("journey_run" in json.dumps(log) for log in found["logs"])

    wait_until(tolerate(has_new_run), deadline_s=420)
    with Visitor(chromium, f"{CONSOLE}/?key={KEY['DD-API-KEY']}", "shop-faults") as visitor:
        visitor.start_again()
        outcome = visitor.follow("failing_payment")
    print(outcome)  # noqa: T201 - the expected and the measured wait
    assert outcome.paged_after_s <= 60
    assert "Errors in payments, after a change of the flag failing_payment" in outcome.message
    for service, port in (("watcher", 4291), ("journeys", 4290)):
        check = f"import urllib.request as r; r.urlopen('http://127.0.0.1:{port}/healthz', timeout=4)"
        assert compose("exec", "-T", service, "python", "-c", check).returncode == 0
        assert find_started(service) == started[service]


def test_every_slo_has_a_budget():
    _, found = ask("GET", f"{CONSOLE}/api/local/v1/slos", headers=KEY)
    assert found["slos"]
    assert [row["name"] for row in found["slos"] if row["budget_remaining"] is None or row["partial_data_s"]] == []
