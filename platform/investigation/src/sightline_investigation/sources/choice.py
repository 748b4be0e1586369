"""Chooses between Datadog and the local backend."""

from collections.abc import Mapping

from sightline_core.loopback import is_loopback
from sightline_datadog import settings


def choose_server(source: str | None, environ: Mapping[str, str]) -> tuple[str, settings.Target]:
    """Return `datadog` or `local`, and its API. Without a `source`, it is Datadog if DD_SITE or DD_HOST is set.

    Raises:
        SightlineError: the variables do not describe a server.
    """
    host, site = (environ.get(f"DD_{key}") or environ.get(f"DATADOG_{key}", "") for key in ("HOST", "SITE"))
    # With `--source local`, DD_HOST can name another port of this machine, and Datadog's settings do not matter.
    if source == "local" and not is_loopback(host):
        return source, settings.resolve({})
    return source or ("datadog" if (host + site).strip() else "local"), settings.resolve(environ)
