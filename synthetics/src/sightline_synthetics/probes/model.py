"""The types of probes: HTTP, TLS, DNS and TCP, which query a target, and heartbeats, which a job sends."""

import hmac
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Protocol

from sightline_synthetics.check_model import Check
from sightline_synthetics.secret_values import MissingSecretError, read_secret

SECRET = re.compile(r"\$\{secret:([A-Za-z_][A-Za-z0-9_]*)\}")
"""A reference to a secret in a URL, a header, a body or what is sent by TCP: `${secret:API_TOKEN}`."""

SUCCESSES = frozenset(range(200, 300))
REDIRECTS = frozenset({301, 302, 303, 307, 308})

JsonScalar = str | int | float | bool | None


def fill_secrets(text: str, read: Callable[[str], str]) -> str:
    """Return the text with `read(name)` for each reference to a secret."""
    return SECRET.sub(lambda match: read(match[1]), text)


@dataclass(frozen=True, slots=True, kw_only=True)
class Probe(Check):
    """A check without a browser. If it has no address of its own, it asks the target.

    Args:
        max_latency_s: a slower answer fails the try; None = only the budget counts.
    """

    budget_s: float = 10.0
    max_latency_s: float | None = None

    @property
    def address(self) -> str:
        """Its own address as a URL, which no target replaces; empty if it needs a target."""
        return ""


@dataclass(frozen=True, slots=True, kw_only=True)
class HttpProbe(Probe):
    """Sends a request and checks the response.

    Args:
        url: an absolute URL, or a path (starting with `/`) at the target.
        headers: their values, like `body`, may refer to secrets.
        allow_login: why the redirects may end at a login; None = that is a failure.
        statuses: the expected ones; empty = any 2xx.
        body_contains: texts that the body has.
        body_matches: a regular expression that is found in the body.
        json_values: the expected values by their paths, such as `items[0].name` (without `$.`).
        header_values: texts that the response's headers contain, by their names.
        ca_file: the certificates (PEM) of a private CA, which replace the system's.
        client_certificate: the files of a certificate and of its key (PEM).
    """

    kind: str = "http"
    url: str = "/"
    method: str = "GET"
    headers: Mapping[str, str] = field(default_factory=dict)
    body: str | None = None
    follow_redirects: bool = True
    allow_login: str | None = None
    statuses: tuple[int, ...] = ()
    body_contains: tuple[str, ...] = ()
    body_matches: str = ""
    json_values: Mapping[str, JsonScalar] = field(default_factory=dict)
    header_values: Mapping[str, str] = field(default_factory=dict)
    ca_file: Path | None = None
    client_certificate: tuple[Path, Path] | None = None

    @property
    def address(self) -> str:
        """Its URL, unless that is a path."""
        return "" if self.url.startswith("/") else self.url

    @property
    def checks_body(self) -> bool:
        """Whether it expects something of the body."""
        return bool(self.body_contains or self.body_matches or self.json_values)

    def find_url(self, target: str) -> str:
        """Return the URL of the request."""
        return self.address or target.rstrip("/") + self.url


@dataclass(frozen=True, slots=True, kw_only=True)
class TlsProbe(Probe):
    """Checks the chain, the name and the expiry of a server's certificate.

    Args:
        host: empty = the host and port of the target.
        server_name: the name that is sent and that the certificate must have; empty = the host.
        min_days: it fails if a certificate of the chain expires sooner.
    """

    kind: str = "tls"
    host: str = ""
    port: int = 443
    server_name: str = ""
    min_days: int = 14
    ca_file: Path | None = None
    client_certificate: tuple[Path, Path] | None = None

    @property
    def address(self) -> str:
        """`tls://HOST:PORT`."""
        return self.host and f"tls://{join_address(self.host, self.port)}"


@dataclass(frozen=True, slots=True, kw_only=True)
class DnsProbe(Probe):
    """Looks a name up.

    Args:
        host: the name; empty = the host of the target.
        resolver: the IP address of the server; empty = the system's.
        values: what the answer must have, among others; empty = any record.
    """

    kind: str = "dns"
    host: str = ""
    record_type: str = "A"
    resolver: str = ""
    resolver_port: int = 53
    values: tuple[str, ...] = ()

    @property
    def address(self) -> str:
        """`dns:NAME` or `dns://RESOLVER:PORT/NAME`, as in RFC 4501."""
        server = self.resolver and f"//{join_address(self.resolver, self.resolver_port)}/"
        return self.host and f"dns:{server}{self.host}"


@dataclass(frozen=True, slots=True, kw_only=True)
class TcpProbe(Probe):
    """Connects to a port.

    Args:
        host: empty = the host of the target.
        port: 0 = the port of the target.
        send: a text to send, which may refer to secrets.
        contains: a text that the server must send.
    """

    kind: str = "tcp"
    host: str = ""
    port: int = 0
    send: str = ""
    contains: str = ""

    @property
    def address(self) -> str:
        """`tcp://HOST:PORT`."""
        return self.host and f"tcp://{join_address(self.host, self.port)}"


def join_address(host: str, port: int) -> str:
    """Return `HOST:PORT`, with brackets around an IPv6 address."""
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


class Heartbeats(Protocol):
    """The store of the beats. Times are Unix seconds."""

    def last_beat(self, name: str) -> float | None:
        """Return the time of the latest beat; None if there was none."""
        ...

    def watched_since(self, name: str) -> float:
        """Return since when beats are received: silence before that time does not count."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class HeartbeatProbe(Probe):
    """Fails if no beat has arrived for `period_s` and `grace_s`.

    Args:
        period_s: the interval of the job. `every_s` is how often the silence is checked.
        grace_s: how late a beat may be.
        token_secret: the name of the secret that a beat must present; empty = none is needed.
    """

    kind: str = "heartbeat"
    period_s: int
    grace_s: int = 60
    token_secret: str = ""

    @property
    def address(self) -> str:
        """`heartbeat:NAME`."""
        return f"heartbeat:{self.name}"

    def accepts(self, token: str, environ: Mapping[str, str]) -> bool:
        """Whether a beat with this token counts, in constant time. None does while the secret is missing."""
        if not self.token_secret:
            return True
        try:
            expected = read_secret(self.token_secret, environ)
        except MissingSecretError:
            return False
        given, wanted = (text.encode(errors="surrogatepass") for text in (token, expected))
        return bool(wanted) and hmac.compare_digest(given, wanted)
