"""Opens a new connection within the budget of a try. Its steps are `resolve`, `connect` and `handshake`."""

import socket
import ssl
import threading
from concurrent.futures import Future
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from sightline_core import files
from sightline_core.errors import SightlineError
from sightline_core.http_client import Tls
from sightline_synthetics.probes import resolvers
from sightline_synthetics.probes.failures import blame_probe, blame_runner, blame_target, is_own_error
from sightline_synthetics.probes.model import join_address
from sightline_synthetics.probes.value_parsers import is_ip_address
from sightline_synthetics.results import Reason

if TYPE_CHECKING:
    from sightline_synthetics.probes.attempt import Attempt

_Address = tuple[Any, ...]
"""An entry of `getaddrinfo`."""
_UNKNOWN_NAME = frozenset({socket.EAI_NONAME, getattr(socket, "EAI_NODATA", socket.EAI_NONAME)})


def split_address(url: str) -> tuple[str, int]:
    """Return the host and the port of an HTTP URL."""
    parts = urlsplit(url)
    return parts.hostname or "", parts.port or (443 if parts.scheme == "https" else 80)


def create_context(ca_file: Path | None, client: tuple[Path, Path] | None) -> ssl.SSLContext:
    """Return the settings of TLS. The files are read for each try, so that renewed ones are used.

    Raises:
        ProbeError: one cannot be read.
    """
    certificate, key = client or (None, None)
    try:
        # OpenSSL would ask for the password on the terminal.
        if key and b"ENCRYPTED" in files.read_bytes(key):
            raise blame_probe(f"the key {key} has a password; remove it with `openssl pkey`")
        return Tls(ca_file=ca_file, certificate=certificate, key=key).context()
    except OSError as error:
        message, own = f"cannot read the key {key}: {error.strerror}", _lacks_resources(error)
    except SightlineError as error:
        message, own = f"{error.message} {error.where}: {error.why}", _lacks_resources(error.__cause__)
    raise blame_runner(message) if own else blame_probe(message)


def connect(attempt: Attempt, host: str, port: int) -> socket.socket:
    """Return a connection to the first address of the host that takes it.

    Raises:
        ProbeError: none does.
    """
    if is_ip_address(host):
        addresses = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST)
    else:
        with attempt.step("resolve", f"cannot resolve {host}"):
            addresses = _resolve(host, port, attempt.deadline.require_time())
    with attempt.step("connect", f"cannot connect to {join_address(host, port)}"):
        errors: list[OSError] = []
        for index, address in enumerate(addresses):
            # An address that drops packets must leave time for the others.
            share_s = attempt.deadline.require_time() / (len(addresses) - index)
            try:
                return _connect_to(attempt, address, share_s)
            except OSError as error:
                errors.append(error)
        # That this machine has no IPv6 does not excuse a refusal by IPv4.
        raise min(errors, key=is_own_error)


def start_tls(attempt: Attempt, connection: socket.socket, context: ssl.SSLContext, name: str) -> ssl.SSLSocket:
    """Return the connection with TLS, if the server has a valid certificate for `name`.

    Raises:
        ProbeError: it has not.
    """
    with attempt.step("handshake", f"no TLS connection to {name}"):
        return context.wrap_socket(connection, server_hostname=name.removesuffix("."))


def _connect_to(attempt: Attempt, address: _Address, within_s: float) -> socket.socket:
    connection = socket.socket(*address[:3])
    try:
        attempt.deadline.watch(connection)
        connection.settimeout(within_s)
        connection.connect(address[4])
        connection.settimeout(attempt.deadline.require_time())
    except OSError:
        connection.close()
        raise
    return connection


def _resolve(host: str, port: int, within_s: float) -> list[_Address]:
    addresses: Future[list[Any]] = Future()

    def look_up() -> None:
        try:
            addresses.set_result(socket.getaddrinfo(host, port, type=socket.SOCK_STREAM))
        except (OSError, UnicodeError) as error:
            addresses.set_exception(error)

    # `getaddrinfo` has no timeout of ours; it ends by those of the system's resolver.
    threading.Thread(target=look_up, name="probe-resolve", daemon=True).start()
    try:
        return addresses.result(within_s)
    except UnicodeError:
        raise blame_target(Reason.REFUSAL, f"cannot resolve {host}: invalid name") from None
    except (socket.gaierror, TimeoutError) as error:
        if error.errno in _UNKNOWN_NAME:
            # Without a free descriptor, glibc calls every name unknown; this raises the true error.
            socket.socket().close()
        elif not resolvers.can_resolve():
            raise blame_runner(f"cannot resolve {host}: this machine's DNS resolver does not work") from None
        raise


def _lacks_resources(error: BaseException | None) -> bool:
    return is_own_error(error) and not isinstance(error, PermissionError)
