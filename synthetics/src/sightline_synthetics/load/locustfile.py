"""The customers of the shop, for locust: `locust -f synthetics/load/locustfile.py --host http://127.0.0.1:4300`.

`sightline load run` runs this file unless it is given another.
"""

from dataclasses import dataclass
from typing import Any

import gevent  # type: ignore[import-untyped] # ships no types
from locust import FastHttpUser, events, task
from locust.env import Environment
from locust.rpc import Message
from locust.runners import Runner, WorkerRunner

from sightline_core.errors import SightlineError
from sightline_synthetics.load.in_locust.session import SESSION
from sightline_synthetics.load.launcher import open_ledger
from sightline_synthetics.load.plugin import configure
from sightline_synthetics.load.request_headers import traceparent
from sightline_synthetics.load.shop_client import JsonShop, Response
from sightline_synthetics.load.shopper import Shopper
from sightline_synthetics.load.visit_ledger import Fact
from sightline_synthetics.load.visits import visit

__all__ = ["Customer"]

ENTRY = "sightline_ledger"

configure(rate=2)


@dataclass(frozen=True, slots=True)
class SentLedger:
    """Sends each entry to the process that writes the one ledger of all workers."""

    runner: Runner

    def write(self, fact: Fact, visit: int, **detail: Any) -> None:
        """Send an entry."""
        self.runner.send_message(ENTRY, [str(fact), visit, detail])


class Customer(FastHttpUser):  # type: ignore[misc] # locust ships no types
    """A user that makes one visit after the other."""

    network_timeout = 30.0
    connection_timeout = 10.0

    @task  # type: ignore[untyped-decorator] # as above
    def shop(self) -> None:
        """Make a visit."""
        generator = SESSION.generator
        if generator is None or generator.user.visit is None:
            raise RuntimeError("the shop's customers only run in a test that locust has started")
        settings, ledger = generator.settings, SentLedger(self.environment.runner)
        shopper = Shopper(JsonShop(self._send), ledger, generator.key_prefix, gevent.sleep, settings.think)
        # Each visit is a new customer, without the cart of the last one.
        self.client.cookiejar.clear()
        shopper.make_visit(visit(settings.seed, generator.user.visit, settings.mix))

    def _send(self, method: str, path: str, *, name: str, json: object = None, headers: dict[str, str]) -> Response:
        sent = {"traceparent": traceparent(), "accept": "application/json", **headers}
        # Redirects are not followed: they could send load to another host.
        with self.client.request(
            method, path, name=name, json=json, headers=sent, catch_response=True, allow_redirects=False
        ) as response:
            # Not `response.text`, which fails if the response names an unknown encoding.
            text = (response.content or b"").decode("utf-8", "replace")
            result = Response.of(response.status_code, text, sent["traceparent"])
            # A declined card is not a failure of the shop.
            if result.failed:
                response.failure(result.problem or f"status {result.status}")
            else:
                response.success()
        return result


@events.init.add_listener  # type: ignore[untyped-decorator] # locust ships no types
def on_init(environment: Environment, **_: object) -> None:
    """Open the ledger, unless this is a worker, or another listener has: locust may load this file under two names."""
    if isinstance(environment.runner, WorkerRunner) or SESSION.ledger is not None:
        return
    try:
        ledger = SESSION.ledger = open_ledger(SESSION.settings.ledger_path)
    except SightlineError as error:
        SESSION.refuse(error)

    def write(msg: Message, **_: object) -> None:
        fact, number, detail = msg.data
        ledger.write(Fact(fact), number, **detail)

    environment.runner.register_message(ENTRY, write)
