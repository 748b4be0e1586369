"""The settings of a service, read from SIGHTLINE_* variables."""

import os
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from sightline_core.errors import SightlineError

PORTS = {"storefront": 4300, "catalog": 4301, "cart": 4302, "orders": 4303, "payments": 4304, "fulfilment": 4305}
"""The default port of each service of the shop."""
DEFAULT_PORT = 8000
"""The default port of any other service."""
_NAME = re.compile(r"[A-Za-z][A-Za-z0-9_.-]{0,99}")
_PEER_VARIABLE = re.compile(r"SIGHTLINE_(\w+)_URL")


@dataclass(frozen=True, slots=True)
class ServiceSettings:
    """The settings of a service.

    Args:
        name: the name of the service.
        host, port: the address to listen on.
        data: the data directory.
        database_url: a SQLAlchemy URL; a SQLite file in `data` by default.
        redis_url: redis://, rediss:// or unix://; a socket in `data` by default.
        admin_token: token of the fault switches; empty = disabled.
        traffic_key: signs the traffic header; may be empty. For other signatures, see `keys.load_secret_key`.
        peers: URLs of the other services by name, in lower case with underscores.
        threads: the number of concurrent requests.
    """

    name: str
    host: str
    port: int
    data: Path
    database_url: str = field(repr=False)
    redis_url: str = field(repr=False)
    admin_token: str = field(repr=False)
    traffic_key: str = field(repr=False)
    peers: Mapping[str, str] = field(repr=False)
    threads: int = 8

    def peer(self, name: str) -> str:
        """Return the URL of another service: `SIGHTLINE_TAX_RATES_URL` for `tax-rates`.

        Raises:
            SightlineError: it is not set.
        """
        key = re.sub(r"\W", "_", name).lower()
        url = self.peers.get(name) or self.peers.get(key)
        if not url:
            raise SightlineError(
                f"no URL for the service `{name}`",
                where=f"SIGHTLINE_{key.upper()}_URL",
                help="set this variable, such as to `http://127.0.0.1:8001`",
            )
        return url


def from_env(name: str, environ: Mapping[str, str] | None = None) -> ServiceSettings:
    """Read the settings of service `name`.

    Raises:
        SightlineError: the name or a number is invalid, or the file of a secret cannot be read.
    """
    # Imported here, because the runner has to act before the telemetry is imported.
    from sightline_telemetry.secret_variables import read_secret

    if not _NAME.fullmatch(name):
        raise SightlineError(
            f"invalid service name `{name}`",
            why="the name is used in tags and file names",
            help="use up to 100 letters, digits, `-`, `_` and `.`, starting with a letter",
        )
    env = os.environ if environ is None else environ
    data = Path(env.get("SIGHTLINE_DATA", ".run/shop" if name in PORTS else f".run/{name}")).absolute()
    return ServiceSettings(
        name=name,
        host=env.get("SIGHTLINE_HOST", "127.0.0.1"),
        port=number(env, "SIGHTLINE_PORT", PORTS.get(name, DEFAULT_PORT), highest=65535),
        data=data,
        database_url=read_secret(env, "SIGHTLINE_DATABASE_URL") or f"sqlite:///{data / name}.db",
        redis_url=read_secret(env, "SIGHTLINE_REDIS_URL") or f"unix://{data / 'redis.sock'}",
        admin_token=read_secret(env, "SIGHTLINE_ADMIN_TOKEN"),
        traffic_key=read_secret(env, "SIGHTLINE_TRAFFIC_KEY"),
        peers=_read_peers(env),
        threads=number(env, "SIGHTLINE_THREADS", 8, lowest=1),
    )


def _read_peers(env: Mapping[str, str]) -> dict[str, str]:
    peers = {peer: f"http://127.0.0.1:{port}" for peer, port in PORTS.items()}
    for variable, url in env.items():
        if url and (match := _PEER_VARIABLE.fullmatch(variable)):
            peers[match[1].lower()] = url.rstrip("/")
    return peers


def number(env: Mapping[str, str], name: str, default: int, *, lowest: int = 0, highest: int | None = None) -> int:
    """Read a non-negative integer.

    Raises:
        SightlineError: it is not one, or is out of range.
    """
    text = env.get(name) or str(default)
    if not re.fullmatch(r"[0-9]{1,30}", text) or int(text) < lowest or (highest is not None and int(text) > highest):
        limits = f"of at least {lowest}" if highest is None else f"from {lowest} to {highest}"
        raise SightlineError(
            "invalid number in a setting", where=f"{name}={text}", help=f"set {name} to a number {limits}, or unset it"
        )
    return int(text)
