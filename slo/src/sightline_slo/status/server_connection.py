"""Requests to a project's Prometheus, Jaeger or Alertmanager, with the headers and credentials of that server."""

import os
from base64 import b64encode
from collections.abc import Callable
from typing import Any, NamedTuple
from urllib.parse import unquote, urlsplit, urlunsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, Response, is_http_url, require_encryption, secret_variable
from sightline_core.http_client.client import MAX_RESPONSE_BYTES
from sightline_core.http_client.validation import explain_header
from sightline_core.outputs.markdown import flat
from sightline_core.outputs.urls import without_credentials
from sightline_core.project.model import PrometheusServer

MAX_REASON_LENGTH = 300


class Product(NamedTuple):
    """A kind of server, with the variables for its token and its headers, and its usual port."""

    name: str
    token_variable: str
    headers_variable: str
    port: int

    @property
    def field(self) -> str:
        """Where a project names it."""
        return f"`{self.name.lower()}` in sightline.yaml"


class RefusalError(SightlineError):
    """The server has answered with an error, and this HTTP status."""

    status = 0


class ServerConnection:
    """Authenticates with a token from a variable, or with the user and password in the URL.

    Neither is sent to another machine without TLS. `option` is where the user wrote the URL, for messages.

    Raises:
        SightlineError: the URL, a header or the token cannot be used.
    """

    def __init__(
        self, product: Product, server: PrometheusServer, option: str, timeout_s: float, limit: int = MAX_RESPONSE_BYTES
    ) -> None:
        if not is_http_url(server.url):
            fix = f"use one such as http://localhost:{product.port}"
            raise SightlineError(f"invalid {product.name} URL", where=without_credentials(server.url), help=fix)
        parts = urlsplit(server.url)
        user, _, host = parts.netloc.rpartition("@")
        self.address = urlunsplit((parts.scheme, host, parts.path.rstrip("/"), "", ""))
        self.public_address = server.public_url.rstrip("/") if server.public_url else self.address
        self._product = product
        self._headers = {name.lower(): value for name, value in (*server.headers, *_read_headers(product))}
        if credentials := _find_credentials(product, server, unquote(user)):
            self._headers["authorization"] = credentials
        if "authorization" in self._headers:
            require_encryption(self.address)
        self._help = f"check {option}"
        self._http = HttpClient(product.name, help=self._help, timeout_s=timeout_s, environment_proxy=True, limit=limit)

    def get(self, path: str) -> Response:
        """Return the response, with any status. Raises `NoAnswerError` without one."""
        return self._http.request("GET", self.address + path, headers=self._headers)

    def get_json[Parsed](self, path: str, parse: Callable[[Any], Parsed]) -> Parsed:
        """Return a parsed answer. Raises a `SightlineError` for a refusal, and for an answer that `parse` rejects."""
        response = self.get(path)
        if not response.ok:
            raise self.make_refusal(path, response)
        try:
            return parse(response.json())
        except (ValueError, KeyError, TypeError, AttributeError) as error:
            raise self.make_wrong_server_error(path) from error

    def post_form(self, path: str, form: bytes) -> Response:
        """Like `get`, with an encoded form."""
        headers = {**self._headers, "content-type": "application/x-www-form-urlencoded"}
        return self._http.request("POST", self.address + path, body=form, headers=headers)

    def make_refusal(self, path: str, response: Response) -> RefusalError:
        """Return the error for a response that is one."""
        reason = _read_reason(response)
        # A proxy may repeat what it was sent.
        if secret := self._headers.get("authorization", "").rpartition(" ")[2]:
            reason = reason.replace(secret, "***")
        product = self._product
        access = (
            f"set `headers` and `token_variable` under {product.field}, "
            f"or {product.headers_variable} (such as X-Scope-OrgID=TENANT) and {product.token_variable}"
        )
        status = "" if response.ok else f"status {response.status}"
        fix = {401: access, 403: access, 404: self._help}.get(response.status, "")
        why = ": ".join(filter(None, (status, flat(reason, MAX_REASON_LENGTH))))
        error = RefusalError(f"{product.name} refused a query", where=self.address + path, why=why, help=fix)
        error.status = response.status
        return error

    def make_wrong_server_error(self, path: str) -> SightlineError:
        """Return the error for an answer that this product does not give."""
        name = self._product.name
        message = f"not {'an' if name.startswith('A') else 'a'} {name} server"
        return SightlineError(message, where=self.address + path, why="unexpected answer", help=self._help)


def _read_reason(response: Response) -> str:
    try:
        error = response.json()["error"]
        return str(error["message"] if isinstance(error, dict) else error)
    except ValueError, KeyError, TypeError:
        # Mimir and most proxies give their reason as plain text. A page of HTML says no more than the status.
        return "" if response.text.lstrip().startswith("<") else response.text


def _read_headers(product: Product) -> list[tuple[str, str]]:
    headers = []
    for entry in filter(str.strip, os.environ.get(product.headers_variable, "").split(",")):
        name, _, value = map(str.strip, entry.partition("="))
        if why := explain_header(name, value):
            fix = f"write NAME=VALUE,NAME=VALUE, and {why}"
            raise SightlineError("invalid header", where=product.headers_variable, help=fix)
        headers.append((name, value))
    return headers


def _find_credentials(product: Product, server: PrometheusServer, user_in_url: str) -> str:
    """Return the value of the header `Authorization`; empty if there is none."""
    variable = server.token_variable or product.token_variable
    token = secret_variable(os.environ, variable)
    if not token and (server.token_variable or server.user):
        fix = f"set {variable}, or change {product.field}"
        raise SightlineError(f"no token for {product.name}", where=without_credentials(server.url), help=fix)
    if token and not server.user:
        return f"Bearer {token}"
    login = f"{server.user}:{token}" if server.user else user_in_url
    return f"Basic {b64encode(login.encode()).decode()}" if login else ""


def choose_named(url: str, named: PrometheusServer | None) -> PrometheusServer:
    """Return the project's server if it has this URL. Another URL gets its headers, not its token."""
    if named and named.url.rstrip("/") == url.rstrip("/"):
        return named
    return PrometheusServer(url, named.headers if named else ())
