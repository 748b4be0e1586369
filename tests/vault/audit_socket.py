"""A receiver for an audit device, as a test machine has no /vault/audit."""

import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def audit_socket() -> Iterator[str]:
    """Receive the events of a socket audit device."""

    def drain(listening: socket.socket) -> None:
        try:
            with listening.accept()[0] as connection:
                threading.Thread(target=drain, args=(listening,), daemon=True).start()
                while connection.recv(1 << 16):
                    pass
        except OSError:
            return

    with socket.create_server(("127.0.0.1", 0)) as listening:
        threading.Thread(target=drain, args=(listening,), daemon=True).start()
        yield f"127.0.0.1:{listening.getsockname()[1]}"
        listening.shutdown(socket.SHUT_RDWR)
