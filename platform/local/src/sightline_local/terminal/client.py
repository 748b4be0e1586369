"""The requests of the `sightline local` commands to a running backend."""

import os
from collections.abc import Callable
from typing import Any

import click

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, Response, is_http_url, secret_variable
from sightline_core.loopback import is_loopback

ADDRESS = "http://127.0.0.1:4280"


def _find_address() -> str:
    address = os.environ.get("DD_HOST", "")
    return address if address.startswith("http") and is_loopback(address) else ADDRESS


URL_OPTION = click.option(
    "--url",
    default=_find_address,
    envvar="SIGHTLINE_LOCAL_URL",
    help=f"URL of the backend. Default: DD_HOST if that is on this machine, otherwise {ADDRESS}.",
)


def send(method: str, url: str) -> Response:
    """Return the backend's response, with any status.

    Raises:
        SightlineError: the URL is invalid, or there is no response.
    """
    key = secret_variable(os.environ, "SIGHTLINE_API_KEY")
    if not is_http_url(url):
        raise SightlineError("invalid URL of the backend", where=url, help="use http://HOST:PORT")
    client = HttpClient("the backend", help="start it with `sightline local serve`", environment_proxy=True)
    return client.request(method, url, headers={"DD-API-KEY": key} if key else {})


def fetch(url: str, read: Callable[[Response], Any] = Response.json) -> Any:
    """Send a GET request, and return the result of `read_response`."""
    return read_response(send("GET", url), url, read)


def read_response(response: Response, url: str, read: Callable[[Response], Any] = Response.json) -> Any:
    """Return what `read` makes of a response.

    Raises:
        SightlineError: its status is an error, or `read` has raised a `ValueError`.
    """
    try:
        if response.ok:
            return read(response)
        why = f"status {response.status}" + (f": {response.text[:200]}" if response.status == 400 else "")
    except ValueError as error:
        why = str(error)
    raise SightlineError("unexpected response from the backend", where=url, why=why, help="check --url and the API key")
