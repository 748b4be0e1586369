"""The hosts and ports of Git repositories, Helm repositories and registries."""

import re
from collections.abc import Iterable

_ADDRESS = re.compile(r"(?:(?P<scheme>\w+)://)?(?P<user>[^@/]*@)?(?P<host>[^:/]*)(?::(?P<port>[^/]*))?")
_HTTPS = 443
_DEFAULT_PORTS = {"http": 80, "ssh": 22}
_MAX_PORT = 65535


def find_host(address: str) -> str:
    """Return the host of a URL, of `git@HOST:PATH`, or of `HOST[:PORT]/PATH`, in lower case."""
    return _split(address)["host"].lower()


def find_port(address: str) -> int | None:
    """Return the port of such an address, or its scheme's; None if it is not a number from 1 to 65535."""
    parts = _split(address)
    if parts["user"] and not parts["scheme"]:
        return _DEFAULT_PORTS["ssh"]
    port = parts["port"]
    if not port:
        return _DEFAULT_PORTS.get(parts["scheme"], _HTTPS)
    return int(port) if re.fullmatch("[0-9]{1,5}", port) and 0 < int(port) <= _MAX_PORT else None


def list_ports(addresses: Iterable[str]) -> tuple[int, ...]:
    """Return the valid ports of addresses, sorted, with 443: registries redirect to storage there."""
    return tuple(sorted({_HTTPS, *filter(None, map(find_port, addresses))}))


def is_in_zone(host: str, zone: str | None) -> bool:
    """Return whether a host is a DNS zone, or below it. Without a zone, it is not."""
    return bool(zone) and f".{host}".endswith(f".{zone}")


def _split(address: str) -> dict[str, str]:
    # All parts are optional, so the pattern matches at the start of any text.
    return next(_ADDRESS.finditer(address)).groupdict("")
