"""Asks DNS servers."""

import socket
import time
from collections.abc import Sequence
from itertools import cycle

import dns.exception
import dns.message
import dns.query
import dns.rcode
import dns.resolver

from sightline_synthetics.probes.failures import blame_runner

Server = tuple[str, int]
_RESEND_AFTER_S = 2.0
_ROOT_QUERY_TIMEOUT_S = 1.0


def list_system_resolvers() -> list[Server]:
    """Return the resolvers of this machine.

    Raises:
        ProbeError: it has none.
    """
    try:
        resolver = dns.resolver.Resolver()
    except (dns.exception.DNSException, OSError, ValueError) as error:
        raise blame_runner(f"this machine has no DNS resolver: {error}") from None
    return [(str(address), resolver.port) for address in resolver.nameservers]


def ask(servers: Sequence[Server], query: dns.message.Message, within_s: float) -> dns.message.Message:
    """Return the first response of one of the servers. A lost packet is sent again.

    Raises:
        OSError: there is none in time (TimeoutError), or each server refuses the packet.
    """
    end = time.monotonic() + within_s
    errors: dict[Server, OSError] = {}
    for server in cycle(servers):
        left = end - time.monotonic()
        if left <= 0:
            break
        try:
            try:
                return _ask_by_udp(server, query, min(left, _RESEND_AFTER_S, within_s / len(servers)))
            except dns.message.Truncated:
                return dns.query.tcp(query, server[0], max(end - time.monotonic(), 0.001), server[1])
        except dns.exception.Timeout:
            continue
        except (dns.exception.DNSException, EOFError) as error:
            errors[server] = ConnectionError(f"invalid response: {error}")
        except OSError as error:
            errors[server] = error
        if errors.keys() >= set(servers):
            raise errors[servers[0]]
    raise TimeoutError


def can_resolve() -> bool:
    """Whether this machine's resolver works: it knows the root servers. That tells its failure from a zone's."""
    try:
        response = ask(list_system_resolvers(), dns.message.make_query(".", "NS"), _ROOT_QUERY_TIMEOUT_S)
    except OSError:
        return False
    return response.rcode() == dns.rcode.NOERROR


def _ask_by_udp(server: Server, query: dns.message.Message, within_s: float) -> dns.message.Message:
    # Only a connected socket learns that nothing listens at the port.
    with socket.socket(socket.AF_INET6 if ":" in server[0] else socket.AF_INET, socket.SOCK_DGRAM) as connection:
        connection.connect(server)
        connection.send(query.to_wire())
        connection.settimeout(0)
        received = dns.query.receive_udp(
            connection, expiration=time.time() + within_s, raise_on_truncation=True, ignore_errors=True, query=query
        )
    response: dns.message.Message = received[0]
    return response
