"""The target of a command: the address of Datadog's API and the keys, from Datadog's own environment variables."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from sightline_core.errors import SightlineError
from sightline_core.http_client import require_encryption, secret_variable
from sightline_core.loopback import is_loopback
from sightline_datadog.sites import check_address, check_site

LOCAL = "http://127.0.0.1:4280"
"""The default address of the local backend."""
_NO_KEY = "local"


@dataclass(frozen=True, slots=True)
class Target:
    """A Datadog API and the keys for it; the keys are kept out of its repr."""

    host: str
    api_key: str = field(repr=False)
    app_key: str = field(repr=False)

    @property
    def local(self) -> bool:
        """Whether it is on this machine."""
        return is_loopback(self.host)

    @property
    def has_keys(self) -> bool:
        """Whether the user has set both keys."""
        return _NO_KEY not in {self.api_key, self.app_key}

    def describe(self) -> str:
        """Return its address for a message, with a remark if it is on this machine."""
        return f"{self.host} (this machine)" if self.local else self.host


def resolve(environ: Mapping[str, str], *, both_keys: bool = True) -> Target:
    """Return the target that the environment variables describe; without any, the local backend.

    `DD_HOST` is the address of an API, `DD_SITE` one of Datadog's sites; `DD_API_KEY` and `DD_APP_KEY` are the keys.
    As in Datadog's own tools, the prefix `DATADOG_` works as well.

    Args:
        environ: the environment variables.
        both_keys: whether the application key is needed. Requests that only send data do not need it.

    Raises:
        SightlineError: there are keys but no site, a wrong site, a remote target without keys, or an invalid key.
    """

    def read(name: str) -> str:
        return (environ.get(f"DD_{name}") or environ.get(f"DATADOG_{name}") or "").strip()

    host, site = read("HOST"), read("SITE")
    api_key, app_key = (secret_variable(environ, f"DD_{key}", f"DATADOG_{key}") for key in ("API_KEY", "APP_KEY"))
    if host:
        host = host if "://" in host else f"https://{host}"
        check_address(host)
    elif site:
        check_site(site, where="DD_SITE")
        host = f"https://api.{site.removeprefix('api.')}"
    elif api_key or app_key:
        raise SightlineError(
            "keys are set, but no Datadog site",
            where="DD_API_KEY, DD_APP_KEY",
            help="set DD_SITE (such as datadoghq.eu), or unset the keys to use the local backend",
        )
    else:
        host = LOCAL
    host = host.rstrip("/")
    if is_loopback(host):
        return Target(host, api_key or _NO_KEY, app_key or _NO_KEY)
    app_key = app_key if both_keys else ""
    needed = {"DD_API_KEY": api_key, **({"DD_APP_KEY": app_key} if both_keys else {})}
    missing = [name for name, value in needed.items() if not value]
    if missing:
        raise SightlineError(
            f"missing keys for {host}",
            where=" and ".join(missing),
            why="not set",
            help=f"set {' and '.join(needed)}, or unset DD_SITE and DD_HOST to use the local backend",
        )
    require_encryption(host, "keys", where=f"DD_HOST = {host}")
    return Target(host, api_key, app_key)
