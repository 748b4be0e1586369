"""Plays activities against Vault in the order of a simulated clock.

An activity is a generator that sends requests and yields the simulated seconds that it then waits.
"""

import heapq
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import count
from typing import Any

from tests.secops.vault_set.company import PEOPLE, WORKLOADS, set_up
from tests.secops.vault_set.recording import Recording
from tests.secops.vault_set.server import Vault
from tests.support.servers.json_requests import Answer

MINUTE, HOUR, DAY = 60, 3600, 86400
DAYS = 10
Activity = Iterator[float]
_REQUEST_S = 0.02
_TOKEN_S = 11 * HOUR  # Tokens last for 12 hours, but Vault only knows the real time.


class World:
    """The company at the simulated time `now`. `labels` has the IDs of the requests of each labelled activity."""

    def __init__(self, vault: Vault) -> None:
        self.vault = vault
        self.credentials = set_up(vault)
        self.recording = Recording(vault.audit_log)
        self.now = 0.0
        self.labels: dict[str, list[str]] = {}
        self.sessions: dict[str, Client] = {}
        self._label = ""
        self._issued: dict[str, float] = {}
        self._waiting: list[tuple[float, int, str, Activity]] = []
        self._order = count()

    def connect(self, address: str, token: str = "") -> Client:
        """Return a client at any invented IPv4 address. Its requests really come from loopback."""
        return Client(self, address, token)

    def log_in(self, name: str, address: str) -> Client:
        """Log in as a person or workload, with the right credentials."""
        client = self.connect(address)
        if name in self.credentials.passwords:
            answer = client.call(f"auth/userpass/login/{name}", {"password": self.credentials.passwords[name]})
        else:
            answer = client.call("auth/approle/login", self.credentials.approles[name])
        client.token = answer["auth"]["client_token"]
        return client

    def borrow(self, name: str, address: str = "") -> Client:
        """Return a client with somebody's current token, by default at their address.

        If they have no valid token, they log in first; that is their own request, and has no label.
        """
        if name not in self.sessions or self.now - self._issued[self.sessions[name].token] > _TOKEN_S:
            label, self._label = self._label, ""
            self.sessions[name] = self.log_in(name, PEOPLE[name].office if name in PEOPLE else WORKLOADS[name])
            self._label = label
        return self.connect(address or self.sessions[name].address, self.sessions[name].token)

    def schedule(self, start: float, activity: Activity, label: str = "") -> None:
        heapq.heappush(self._waiting, (start, next(self._order), label, activity))

    def run(self) -> None:
        """Play until the calendar ends."""
        while self._waiting and self._waiting[0][0] < DAYS * DAY:
            due, _, self._label, activity = heapq.heappop(self._waiting)
            self.now = max(self.now, due)
            if (pause := next(activity, None)) is not None:
                self.schedule(due + pause, activity, self._label)
        unfinished = [label for _, _, label, _ in self._waiting if label]
        assert not unfinished, f"the calendar ended during {unfinished}"

    def send(self, client: Client, method: str, path: str, body: object) -> Answer:
        answer = self.vault.send(method, path, body, token=client.token, address=client.address)
        ids = self.recording.collect(self.now, client.address, self._issued.get(client.token))
        if self._label:
            self.labels.setdefault(self._label, []).extend(ids)
        self._issued.setdefault(client.token, self.now)
        if b'"client_token"' in answer.body and answer.body.startswith(b"{") and answer.json.get("auth"):
            self._issued.setdefault(answer.json["auth"]["client_token"], self.now)
        self.now += _REQUEST_S
        return answer


@dataclass
class Client:
    """Somebody at an address. Paths are without `/v1/`."""

    world: World
    address: str
    token: str = ""

    def attempt(self, path: str, body: object = None, method: str = "") -> Answer:
        """Send a request that may be refused: by default a POST if it has a body, else a GET."""
        return self.world.send(self, method or ("GET" if body is None else "POST"), path, body)

    def call(self, path: str, body: object = None, method: str = "") -> Any:
        """Send a request that must succeed, and return its JSON."""
        return self.attempt(path, body, method).expect()

    def list_keys(self, path: str) -> list[str]:
        """Return the keys below a path; none if that is refused."""
        answer = self.attempt(path, method="LIST")
        return list(answer.json["data"]["keys"]) if answer.ok else []

    def get_secret(self, name: str) -> Answer:
        """Read a secret of `apps` as `vault kv get` does, which first asks for the mount."""
        self.attempt(f"sys/internal/ui/mounts/apps/{name}")
        return self.attempt(f"apps/data/{name}")
