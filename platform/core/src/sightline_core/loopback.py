"""Checks that addresses are on this machine."""

import ipaddress
from collections.abc import Mapping
from urllib.parse import urlsplit

from sightline_core.errors import SightlineError

VENDOR_PREFIXES = ("DD_", "DATADOG_", "OTEL_")


def is_loopback(target: str) -> bool:
    """Whether a URL, host, `host:port` or socket path is on this machine.

    Only `localhost` and loopback IP addresses count. Other names are not resolved, because they could resolve to
    another address later.
    """
    if target.startswith(("unix://", "/")):
        return True
    if target.count(":") > 1 and "//" not in target and not target.startswith("["):
        target = f"[{target}]"  # without brackets, `::1` would be read as a port
    try:
        host = urlsplit(target if "//" in target else f"//{target}").hostname
    except ValueError:
        return False
    if host is None:
        return False
    if host == "localhost":
        return True
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


def require_loopback(target: str, *, setting: str) -> str:
    """Return `target` if it is on this machine.

    Raises:
        SightlineError: it is not; `setting` is the name of the option or variable.
    """
    if not is_loopback(target):
        raise SightlineError(
            "connection to a remote host refused",
            where=f"{setting} = {target}",
            why="the demo and the tests only connect to this machine",
            help=f"set {setting} to an address on 127.0.0.1 or [::1]",
        )
    return target


def without_vendor_env(environ: Mapping[str, str]) -> dict[str, str]:
    """Return the environment without the variables of Datadog and OpenTelemetry clients."""
    return {key: value for key, value in environ.items() if not key.upper().startswith(VENDOR_PREFIXES)}
