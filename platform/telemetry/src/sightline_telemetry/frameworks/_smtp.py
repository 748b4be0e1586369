"""Gives each wait of smtplib for its server a span. One for the whole session could outlast the request."""

from functools import partial
from typing import Any

from sightline_telemetry._compatibility import tolerate
from sightline_telemetry.frameworks._steps import trace_calls
from sightline_telemetry.frameworks.patches import Active, around
from sightline_telemetry.tracing import AttributeValue, Step

_SERVER = "_sightline_server"
_STEPS = {
    "connect": "SMTP connect",
    "ehlo": "SMTP hello",
    "helo": "SMTP hello",
    "starttls": "SMTP starttls",
    "login": "SMTP login",
    "auth": "SMTP login",
    "sendmail": "SMTP send",
    "data": "SMTP send",
    "quit": "SMTP quit",
    "__exit__": "SMTP quit",
}


def patch_smtplib(active: Active, module: Any) -> None:
    """Hook into `smtplib.SMTP`, and with it into `SMTP_SSL`."""
    for method, name in _STEPS.items():
        trace_calls(active, "smtplib", module.SMTP, method, partial(_describe, name))
    around(module.SMTP, "connect")(_remember_server)


def _remember_server(
    original: Any, client: Any, host: str = "localhost", port: Any = 0, *args: Any, **kwargs: Any
) -> Any:
    """Keep the address, also outside of a trace: smtplib forgets the port, and a later request may use the session."""
    with tolerate("smtplib", "mails have no span"):
        setattr(client, _SERVER, _name_server(host, port, client.default_port))
    return original(client, host, port, *args, **kwargs)


def _name_server(host: str, port: object, default_port: int) -> dict[str, AttributeValue] | None:
    """Read the address as smtplib does; None if it is invalid, such as a URL with a password."""
    if not port and host.count(":") == 1:
        host, port = host.split(":")
    number = str(port or default_port)
    if "@" in host or not number.isdecimal():
        return None
    return {"server.address": host, "server.port": int(number)}


def _describe(name: str, client: Any, /, *_args: Any, **_options: Any) -> Step | None:
    server = getattr(client, _SERVER, None)
    if server is None:
        return None
    # Later answers of the server may quote the user, the addresses or the subject.
    return Step(name, "client", dict(server), shows_errors=name == "SMTP connect")
