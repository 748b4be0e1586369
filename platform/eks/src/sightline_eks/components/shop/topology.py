"""The shop's services and what each of them calls: the one source of their variables, secrets and flows."""

from dataclasses import dataclass

from sightline_eks.model.component import Pods
from sightline_service.settings import PORTS

NAMESPACE = "shop"
POSTGRES, REDIS = "postgres", "redis"
STORE_PORTS = {POSTGRES: 5432, REDIS: 6379}


@dataclass(frozen=True, slots=True)
class Service:
    """A service, with the services and stores that it calls and the reason for each."""

    name: str
    calls: dict[str, str]

    @property
    def port(self) -> int:
        """The port of its pods and of its Service."""
        return PORTS[self.name]


_OWN_DATA = {POSTGRES: "its own database"}
SERVICES = (
    # It would need a database only to keep a generated key.
    Service("storefront", {"catalog": "products", "cart": "carts", "orders": "checkouts and orders"}),
    Service("catalog", _OWN_DATA),
    Service("cart", {"catalog": "prices", REDIS: "its outbox", **_OWN_DATA}),
    Service("orders", {"cart": "the cart of a checkout", "payments": "payments", REDIS: "its outbox", **_OWN_DATA}),
    Service("payments", _OWN_DATA),
    Service("fulfilment", {REDIS: "the stream of orders", **_OWN_DATA}),
)
ENTRANCE = SERVICES[0]
WORKLOADS = (*(service.name for service in SERVICES), POSTGRES, REDIS)


def list_clients(store: str) -> tuple[str, ...]:
    """Return the names of the services that use a store."""
    return tuple(service.name for service in SERVICES if store in service.calls)


def find_port(name: str) -> int:
    """Return the port of a service or a store."""
    return STORE_PORTS.get(name) or PORTS[name]


def select_pods(name: str) -> Pods:
    """Return the pods of a service or a store."""
    return Pods(f"{NAMESPACE}-{name}", NAMESPACE, {"app.kubernetes.io/name": name})
