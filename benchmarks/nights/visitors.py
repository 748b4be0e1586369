"""The shop's steady traffic, and what its visitors experience."""

import random
import secrets
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Self

import requests
from processes import Address

EVENTS = ("jazz", "opera", "derby")
PRODUCTS_PER_EVENT = 3
API = "/api/v1/organizers/hall/events"
PATIENCE_SECONDS = 10
SLOW_SECONDS = 1.5
FIRST_POLL_SECONDS = 0.3
POLL_SECONDS = 2


@dataclass(frozen=True)
class Visit:
    """One thing that a visitor tried at a Unix time. `problem` is `None` if it worked."""

    at: float
    kind: str
    seconds: float
    problem: str | None


class Visitor:
    """Looks at one event, in a new browser."""

    def __init__(self, shop: Address, event_number: int) -> None:
        self.shop = shop
        self.event = EVENTS[event_number]
        self.product = 1 + event_number * PRODUCTS_PER_EVENT + secrets.randbelow(PRODUCTS_PER_EVENT)
        self.session = requests.Session()
        self.session.trust_env = False
        self.session.headers["Connection"] = "close"

    def open_page(self) -> None:
        """Read the event's page."""
        self._send("GET", f"/hall/{self.event}/")

    def open_widget(self) -> None:
        """Load the products, as the widget on a partner's site does."""
        self._send("GET", f"/hall/{self.event}/widget/product_list")

    def list_products(self) -> None:
        """Load the products, as the box office does."""
        self._send("GET", f"{API}/{self.event}/items/")

    def fill_cart(self) -> None:
        """Put a ticket into the cart, and wait for the worker to confirm it."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        path = f"/hall/{self.event}/w/{secrets.token_hex(8)}/cart/add"
        answer = self._send("POST", path, data={f"item_{self.product}": 1, "ajax": 1}).json()
        check_path = answer.get("check_url")
        pause = FIRST_POLL_SECONDS
        while not answer["ready"]:
            time.sleep(pause)
            pause = POLL_SECONDS
            if time.monotonic() > deadline:
                raise TimeoutError("the cart was not confirmed")
            answer = self._send("GET", check_path).json()
        if not answer["success"]:
            raise ValueError(answer["message"])

    def place_order(self) -> None:
        """Sell a ticket at the box office."""
        order = {
            "email": f"{secrets.token_hex(4)}@example.com",
            "locale": "en",
            "status": "p",
            "payment_provider": "manual",
            "send_email": True,
            "positions": [{"item": self.product}],
        }
        self._send("POST", f"{API}/{self.event}/orders/", json=order)

    def _send(self, method: str, path: str, **body: object) -> requests.Response:
        headers = {}
        if path.startswith(API):
            headers["Authorization"] = "Token box-office"
        response = self.session.request(method, self.shop.url + path, headers=headers, timeout=PATIENCE_SECONDS, **body)
        response.raise_for_status()
        return response


MIX = {
    Visitor.open_page: 5,
    Visitor.open_widget: 6,
    Visitor.list_products: 3,
    Visitor.fill_cart: 5,
    Visitor.place_order: 1,
}


class Traffic:
    """Starts `rate` visits a second while it is entered, however the shop answers."""

    def __init__(self, shop: Address, rate: float) -> None:
        self.shop = shop
        self.rate = rate
        self.visits: list[Visit] = []
        self._random = random.Random()  # noqa: S311 - not for secrets
        self._stopped = threading.Event()

    def __enter__(self) -> Self:
        threading.Thread(target=self._send, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopped.set()

    def try_everything(self) -> None:
        """Do each action once, and raise its exception if it fails."""
        for action in MIX:
            action(Visitor(self.shop, 0))

    def start_one_of_each(self) -> None:
        """Start a further visit of each kind, so that a short trial misses none."""
        for action in MIX:
            self._start(action)

    def count(self, start: float, end: float) -> dict[str, int]:
        """Count the finished visits that began between two Unix times."""
        visits = [visit for visit in self.visits if start <= visit.at < end]
        failed = sum(visit.problem is not None for visit in visits)
        slow = sum(visit.problem is None and visit.seconds > SLOW_SECONDS for visit in visits)
        return {"all": len(visits), "failed": failed, "slow": slow}

    def _send(self) -> None:
        # Dealing from a deck keeps the mix steady, so that no monitor fires by chance.
        deck = [action for action, share in MIX.items() for _ in range(share)]
        while True:
            self._random.shuffle(deck)
            for action in deck:
                if self._stopped.wait(self._random.uniform(0.3, 1.7) / self.rate):
                    return
                self._start(action)

    def _start(self, action: Callable[[Visitor], None]) -> None:
        threading.Thread(target=self._visit, args=[action], daemon=True).start()

    def _visit(self, action: Callable[[Visitor], None]) -> None:
        visitor = Visitor(self.shop, self._random.randrange(len(EVENTS)))
        start = time.time()
        problem = None
        try:
            with visitor.session:
                action(visitor)
        except (OSError, ValueError, KeyError) as error:
            problem = f"{type(error).__name__}: {error}"
        self.visits.append(Visit(start, action.__name__, time.time() - start, problem))
