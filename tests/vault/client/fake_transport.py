"""Fake servers without a network: each is a function of a request."""

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from sightline_core.http_client import NoAnswerError
from sightline_vault.client.connection import Secret
from sightline_vault.client.transport import Answer, Request


class FakeWire:
    """Carries requests to functions; `asked` keeps who was asked what, in order."""

    def __init__(self, nodes: Mapping[str, Callable[[Request], Answer | Exception]]) -> None:
        self._nodes = nodes
        self.asked: list[tuple[str, Request, str]] = []

    def send(self, address: str, request: Request, token: Secret | None) -> Answer:
        self.asked.append((address, request, token.reveal() if token else ""))
        response = self._nodes[address](request)
        if isinstance(response, Exception):
            raise response
        return response

    def stream(self, address: str, request: Request, token: Secret | None) -> tuple[Answer, Iterator[bytes]]:
        return self.send(address, request, token), iter((b"pie", b"ces"))

    def close(self) -> None:
        pass


def silent(why: str = "refused", *, maybe_done: bool = False) -> Callable[[Request], Exception]:
    """Return a node that does not answer."""
    return lambda _request: NoAnswerError("no answer", maybe_done=maybe_done, why=why)


def says(status: int, body: Any = None, **headers: str) -> Callable[[Request], Answer]:
    """Return a node that always answers the same."""
    return lambda _request: Answer(status, body, headers, "")
