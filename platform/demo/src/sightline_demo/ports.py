"""Chooses the ports of a run: the default ones if they are free, else others."""

import contextlib
import socket
from dataclasses import dataclass

HOST = "127.0.0.1"
DEFAULTS = {
    "api": 4280,
    "agent": 8126,
    "otlp": 4318,
    "otlp_grpc": 4317,
    "dogstatsd": 8125,
    "storefront": 4300,
    "catalog": 4301,
    "cart": 4302,
    "orders": 4303,
    "payments": 4304,
    "fulfilment": 4305,
    "catalog_canary": 0,  # any: it is unused most of the time, so a second demo would choose the same default
}
_UDP = frozenset({"dogstatsd"})


@dataclass(frozen=True, slots=True)
class Ports:
    """The port of each part; `moved` names those whose default port was in use."""

    by_name: dict[str, int]
    moved: tuple[str, ...]

    def __getitem__(self, name: str) -> int:
        """Return the port of a part."""
        return self.by_name[name]

    def url(self, name: str) -> str:
        """Return the URL of a part."""
        return f"http://{HOST}:{self.by_name[name]}"


def choose(*, free: bool) -> Ports:
    """Choose a port for every part; all sockets stay bound until the end, so that each port is used once.

    Args:
        free: use free ports instead of the default ones.
    """
    chosen: dict[str, int] = {}
    moved = []
    with contextlib.ExitStack() as held:
        for name, default in DEFAULTS.items():
            bound = None if free else _bind(name, default)
            if bound is None:
                bound = _bind(name, 0)
                if not free:
                    moved.append(name)
            if bound is None:
                raise OSError(f"no free port for {name}")
            held.enter_context(bound)
            chosen[name] = bound.getsockname()[1]
    return Ports(chosen, tuple(moved))


def _bind(name: str, port: int) -> socket.socket | None:
    sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM if name in _UDP else socket.SOCK_STREAM)
    if name not in _UDP:
        # As servers do: a port with only closed connections (TIME_WAIT) counts as free.
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    try:
        sock.bind((HOST, port))
    except OSError:
        sock.close()
        return None
    return sock
