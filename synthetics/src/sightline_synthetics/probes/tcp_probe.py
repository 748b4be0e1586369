"""Runs a TCP probe."""

import socket
from typing import TYPE_CHECKING

from sightline_synthetics.probes.connections import connect, split_address
from sightline_synthetics.probes.failures import blame_target
from sightline_synthetics.probes.model import TcpProbe, fill_secrets, join_address
from sightline_synthetics.results import Reason

if TYPE_CHECKING:
    from sightline_synthetics.probes.attempt import Attempt

MAX_REPLY_BYTES = 64 * 1024


def check_tcp(probe: TcpProbe, target: str, attempt: Attempt) -> None:
    """Raise a `ProbeError` unless the port takes a connection, and the server sends what is expected."""
    host, port = (probe.host, probe.port) if probe.host else split_address(target)
    port = probe.port or port
    address = join_address(host, port)
    attempt.visit(f"tcp://{address}")
    data = fill_secrets(probe.send, attempt.read_secret).encode(errors="surrogateescape")
    with attempt.deadline, connect(attempt, host, port) as connection:
        if data:
            with attempt.step("send", f"cannot send to {address}"):
                connection.sendall(data)
        if probe.contains:
            with attempt.step("receive", f"no reply from {address}"):
                _await_text(probe.contains, connection, attempt, address)


def _await_text(text: str, connection: socket.socket, attempt: Attempt, address: str) -> None:
    wanted, received = text.encode(), bytearray()
    try:
        while len(received) < MAX_REPLY_BYTES and (piece := connection.recv(MAX_REPLY_BYTES)):
            received += piece
            if wanted in received:
                return
        attempt.deadline.require_time()
    except OSError:
        # A whole line is an answer, though the server keeps the connection open. Less may be a slow one.
        if b"\n" not in received or attempt.deadline.was_paused():
            raise
    if not received:
        raise blame_target(Reason.REFUSAL, f"{address} closed the connection without a reply")
    reply = attempt.quote(received.decode(errors="replace"))
    raise blame_target(Reason.CONTENT, f"the reply of {address} lacks `{text.strip()}`: {reply}")
