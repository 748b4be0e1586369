"""Queries to Prometheus' HTTP API. They are sent by POST, because they may be too long for a URL."""

import os
from base64 import b64encode
from collections.abc import Callable, Mapping
from typing import Any
from urllib.parse import unquote, urlencode, urlsplit, urlunsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, Response, is_http_url, require_encryption, secret_variable
from sightline_core.http_client.validation import explain_header
from sightline_core.outputs.markdown import flat
from sightline_core.outputs.urls import without_credentials
from sightline_core.project.model import Environment, PrometheusServer

Series = tuple[Mapping[str, str], float]

TIMEOUT_S = 60
TOKEN = "SIGHTLINE_PROMETHEUS_TOKEN"  # noqa: S105 - the variable's name
HEADERS = "SIGHTLINE_PROMETHEUS_HEADERS"
IN_PROJECT = "`prometheus` in sightline.yaml"
NAME_SERVER = "add `prometheus: {url: http://localhost:9090}` to sightline.yaml"
MAX_REASON_LENGTH = 300
_ABOUT_THE_QUERY = ("PromQL info", "PromQL warning")
"""The starts of the warnings of the query engine (`util/annotations`). The others are errors of the storage."""
_ACCESS_HELP = (
    "set `headers` and `token_variable` under `prometheus` in sightline.yaml, "
    f"or {HEADERS} (such as X-Scope-OrgID=TENANT) and {TOKEN}"
)


class RefusalError(SightlineError):
    """The server has answered with an error, and this HTTP status."""

    status = 0


def require_complete(answer: Mapping[str, Any], where: str) -> None:
    """Raise a `SightlineError` for an answer that lacks the data of a store, as Thanos and VictoriaMetrics allow."""
    problems = [text for text in map(str, answer.get("warnings") or ()) if not text.startswith(_ABOUT_THE_QUERY)]
    if problems or answer.get("isPartial") is True:
        fix = "query again when all of its stores answer"
        raise SightlineError("Prometheus answered only in part", where=where, why="; ".join(problems), help=fix)


def choose_server(url: str | None, env: Environment | None) -> PrometheusServer:
    """Return the server at a URL, else the environment's. Another URL gets the environment's headers, not its token.

    Raises:
        SightlineError: there is neither.
    """
    named = env.prometheus if env else None
    if url and (named is None or named.url.rstrip("/") != url.rstrip("/")):
        return PrometheusServer(url, named.headers if named else ())
    if named is None:
        name = f"the environment `{env.name}` names" if env and env.name else "there is"
        raise SightlineError(f"{name} no Prometheus", help=NAME_SERVER)
    return named


class PrometheusApi:
    """Prometheus, or a server with its API, by a project's `prometheus` or by a URL such as `http://localhost:9090`.

    Requests are authenticated with a token from a variable, or with the user and password in the URL. Neither is sent
    to another machine without TLS. `option` is where the user wrote the URL, for messages.
    """

    def __init__(
        self, server: PrometheusServer | str, option: str = "--prometheus", timeout_s: float = TIMEOUT_S
    ) -> None:
        if isinstance(server, str):
            server = PrometheusServer(server)
        if not is_http_url(server.url):
            where = without_credentials(server.url)
            raise SightlineError("invalid Prometheus URL", where=where, help="use one such as http://localhost:9090")
        parts = urlsplit(server.url)
        user, _, host = parts.netloc.rpartition("@")
        self.address = urlunsplit((parts.scheme, host, parts.path.rstrip("/"), "", ""))
        self._headers = {name.lower(): value for name, value in (*server.headers, *_read_headers())}
        if credentials := _find_credentials(server, unquote(user)):
            self._headers["authorization"] = credentials
        if "authorization" in self._headers:
            require_encryption(self.address)
        self._help = f"check {option}"
        self._http = HttpClient("Prometheus", help=self._help, timeout_s=timeout_s, environment_proxy=True)

    def instant(self, query: str, at: int) -> list[Series]:
        """Return (labels, value) of each series.

        Raises:
            SightlineError: the server refused the query, did not answer or only in part, or is not a Prometheus server.
        """
        parameters = {"query": query, "time": str(at)}
        return self._query("query", parameters, lambda series: (series["metric"], float(series["value"][1])))

    def matrix(
        self, query: str, start: int, end: int, step: int
    ) -> list[tuple[Mapping[str, str], list[tuple[int, float]]]]:
        """Return (labels, [(Unix time, value)]) of each series; errors as in `instant`."""
        parameters = {"query": query, "start": str(start), "end": str(end), "step": str(step)}

        def parse(series: Any) -> tuple[Mapping[str, str], list[tuple[int, float]]]:
            return series["metric"], [(int(second), float(value)) for second, value in series["values"]]

        return self._query("query_range", parameters, parse)

    def list_rules(self) -> list[Mapping[str, Any]]:
        """Return the rules of all groups that the server has loaded; errors as in `instant`."""
        return self._request(
            "rules", None, lambda data: [dict(rule) for group in data["groups"] or () for rule in group["rules"] or ()]
        )

    def count_alertmanagers(self) -> int:
        """Return the number of Alertmanagers to which the server sends its alerts; errors as in `instant`."""
        return self._request("alertmanagers", None, lambda data: len(data["activeAlertmanagers"]))

    def _query[Parsed](
        self, endpoint: str, parameters: Mapping[str, str], parse: Callable[[Any], Parsed]
    ) -> list[Parsed]:
        return self._request(endpoint, parameters, lambda data: [parse(series) for series in data["result"]])

    def _request[Parsed](self, endpoint: str, form: Mapping[str, str] | None, parse: Callable[[Any], Parsed]) -> Parsed:
        where = f"{self.address}/api/v1/{endpoint}"
        if form is None:
            response = self._http.request("GET", where, headers=self._headers)
        else:
            headers = {**self._headers, "content-type": "application/x-www-form-urlencoded"}
            response = self._http.request("POST", where, body=urlencode(form).encode(), headers=headers)
        try:
            if response.ok and (answer := response.json())["status"] == "success":
                require_complete(answer, where)
                return parse(answer["data"])
        except (ValueError, KeyError, TypeError, IndexError) as error:
            raise SightlineError(
                "not a Prometheus server", where=where, why="unexpected answer", help=self._help
            ) from error
        raise self._make_error(where, response)

    def _make_error(self, where: str, response: Response) -> RefusalError:
        try:
            reason = str(response.json()["error"])
        except ValueError, KeyError, TypeError:
            # Mimir and most proxies give their reason as plain text. A page of HTML says no more than the status.
            reason = "" if response.text.lstrip().startswith("<") else response.text
        # A proxy may repeat what it was sent.
        if secret := self._headers.get("authorization", "").rpartition(" ")[2]:
            reason = reason.replace(secret, "***")
        status = "" if response.ok else f"status {response.status}"
        fix = {401: _ACCESS_HELP, 403: _ACCESS_HELP, 404: self._help}.get(response.status, "")
        why = ": ".join(filter(None, (status, flat(reason, MAX_REASON_LENGTH))))
        error = RefusalError("Prometheus refused a query", where=where, why=why, help=fix)
        error.status = response.status
        return error


def _read_headers() -> list[tuple[str, str]]:
    headers = []
    for entry in filter(str.strip, os.environ.get(HEADERS, "").split(",")):
        name, _, value = map(str.strip, entry.partition("="))
        if why := explain_header(name, value):
            raise SightlineError("invalid header", where=HEADERS, help=f"write NAME=VALUE,NAME=VALUE, and {why}")
        headers.append((name, value))
    return headers


def _find_credentials(server: PrometheusServer, user_in_url: str) -> str:
    """Return the value of the header `Authorization`; empty if there is none."""
    variable = server.token_variable or TOKEN
    token = secret_variable(os.environ, variable)
    if not token and (server.token_variable or server.user):
        fix = f"set {variable}, or change `prometheus` in sightline.yaml"
        raise SightlineError("no token for Prometheus", where=without_credentials(server.url), help=fix)
    if token and not server.user:
        return f"Bearer {token}"
    login = f"{server.user}:{token}" if server.user else user_in_url
    return f"Basic {b64encode(login.encode()).decode()}" if login else ""
