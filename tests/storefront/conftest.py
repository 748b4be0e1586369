import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

import pytest
from werkzeug.security import generate_password_hash

from sightline_storefront.app import create
from tests.storefront.processes import NAMES, Shop, open_shop
from tests.support.service import Asked, Peer, Reply, Service, peer, running

MUG = {"id": "mug", "name": "Blue <mug>", "description": "Stoneware & glaze", "price": 990, "currency": "EUR"}
ORDER = {"id": "o1", "cart_id": "cart-0", "state": "accepted", "total": 1980, "currency": "EUR", "items": []}
NOT_FOUND: Reply = (404, {"type": "/problems/not-found", "title": "Not found", "status": 404, "detail": "None."})
PASSWORD = "correct hörse"
HASH = generate_password_hash(PASSWORD, "pbkdf2:sha256:10")
HTML = {"Accept": "text/html,application/xhtml+xml,*/*;q=0.8"}


@dataclass
class Front:
    """The storefront, and the services behind it, played by one peer. `checkout` is what the orders answer."""

    service: Service = None  # type: ignore[assignment]  # set as soon as it runs
    behind: Peer = None  # type: ignore[assignment]
    carts: dict[str, dict[str, Any]] = field(default_factory=dict)
    owners: dict[str, str] = field(default_factory=dict)
    checkout: Reply = (201, None)

    def answer(self, asked: Asked) -> Reply:
        """Answer as catalog, cart and orders do."""
        what, *rest = asked.path.split("?")[0].strip("/").split("/")
        if what == "products":
            return (200, {"products": [MUG]}) if not rest else (200, MUG) if rest[0] == "mug" else NOT_FOUND
        if what == "orders":
            return self._order(asked, rest)
        if what == "owners":
            return self._owner(asked, rest[0])
        if rest[1:] == ["order"]:
            is_paid = self.carts[rest[0]]["state"] == "ordered"
            return 200, {"order": ORDER if is_paid else None}
        if not rest:
            made = {"id": f"cart-{len(self.carts)}", "state": "open", "items": [], "total": 0, "currency": "EUR"}
            self.carts[str(made["id"])] = made
            return 201, made
        return self._cart(asked, rest)

    def _order(self, asked: Asked, rest: list[str]) -> Reply:
        if asked.method == "POST":
            return self.checkout if self.checkout[1] is not None else (201, ORDER)
        return (200, ORDER) if rest == ["o1"] else NOT_FOUND

    def _owner(self, asked: Asked, owned_id: str) -> Reply:
        if asked.method == "POST":
            self.owners.setdefault(owned_id, asked.body["name"])
        elif asked.method == "DELETE":
            self.owners.pop(owned_id, None)
        return 200, {"name": self.owners.get(owned_id)}

    def _cart(self, asked: Asked, rest: list[str]) -> Reply:
        cart = self.carts.get(rest[0])
        if cart is None:
            return NOT_FOUND
        if rest[1:] == ["close"]:
            cart["state"] = "ordered"
        elif asked.method == "POST":
            if not isinstance(asked.body["quantity"], int):
                problem = {"type": "/problems/invalid", "title": "No", "status": 422, "detail": "`quantity` is none."}
                return 422, problem | {"member": "quantity"}
            line = {"product_id": "mug", "name": MUG["name"], "price": 990, "currency": "EUR"}
            cart["items"] = [line | {"quantity": asked.body["quantity"]}]
            cart["total"] = 990 * asked.body["quantity"]
        elif asked.method == "DELETE" and len(rest) == 3:
            cart["items"], cart["total"] = [], 0
        elif asked.method == "DELETE":
            cart["state"] = "abandoned"
            return 204, None
        return 200, cart


@pytest.fixture(scope="session")
def _front(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Front]:
    made = Front()
    with peer(made.answer) as behind:
        peers = dict.fromkeys(("catalog", "cart", "orders"), behind.url)
        with running("storefront", create, tmp_path_factory.mktemp("storefront"), peers=peers) as service:
            made.service, made.behind = service, behind
            yield made


@pytest.fixture
def front(_front: Front) -> Front:
    """The storefront, with empty carts and peers that work."""
    _front.carts.clear()
    _front.behind.asked.clear()
    _front.behind.answer = _front.answer
    _front.checkout = (201, None)
    return _front


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    """The whole shop, open; each test buys with carts and keys of its own."""
    folder = tmp_path_factory.mktemp("shop")
    with open_shop(folder, SIGHTLINE_ACCOUNTS=f"user-17:{HASH} user-18:{HASH}") as opened, opened.start(*NAMES):
        yield opened


class Browser:
    """A customer with a browser: cookies, forms, no script."""

    def __init__(self, front: Front) -> None:
        self.client = front.service.client
        self.page = ""

    def get(self, path: str) -> Any:
        """Open a page."""
        return self._see(self.client.get(path, headers=HTML))

    def send(self, path: str, **form: str) -> Any:
        """Send the form of the page in sight, and follow where it leads."""
        token = re.search(r'name="form_token" value="([^"]+)"', self.page)
        filled = ({"form_token": token[1]} if token else {}) | form
        return self._see(self.client.post(path, data=filled, headers=HTML, follow_redirects=True))

    def _see(self, answer: Any) -> Any:
        self.page = answer.text
        return answer


@pytest.fixture
def browser(front: Front) -> Browser:
    return Browser(front)
