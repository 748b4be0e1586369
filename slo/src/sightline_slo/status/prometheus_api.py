"""Queries to Prometheus' HTTP API. They are sent by POST, because they may be too long for a URL."""

from __future__ import annotations

import os
from base64 import b64encode
from collections.abc import Callable, Mapping
from typing import Any, TypeVar
from urllib.parse import unquote, urlencode, urlsplit, urlunsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, Response, is_http_url, require_encryption, secret_variable
from sightline_core.outputs.urls import without_credentials

Parsed = TypeVar("Parsed")

TIMEOUT_S = 60
TOKEN = "SIGHTLINE_PROMETHEUS_TOKEN"  # noqa: S105 - the variable's name
_ABOUT_THE_QUERY = ("PromQL info", "PromQL warning")
"""The starts of the warnings of the query engine (`util/annotations`). The others are errors of the storage."""


def require_complete(answer: Mapping[str, Any], where: str) -> None:
    """Raise a `SightlineError` for an answer that lacks the data of a store, which Thanos and remote reads allow."""
    problems = [text for text in map(str, answer.get("warnings") or ()) if not text.startswith(_ABOUT_THE_QUERY)]
    if problems:
        fix = "query again when all of its stores answer"
        raise SightlineError("Prometheus answered only in part", where=where, why="; ".join(problems), help=fix)


class PrometheusApi:
    """Prometheus, Thanos or Mimir at a URL such as `http://localhost:9090`.

    Requests are authenticated with the bearer token `SIGHTLINE_PROMETHEUS_TOKEN`, or with the user and password in the
    URL. Neither is sent to another machine without TLS. `option` is the command-line option with the URL, for messages.
    """

    def __init__(self, address: str, option: str = "--prometheus", timeout_s: float = TIMEOUT_S) -> None:
        if not is_http_url(address):
            where = without_credentials(address)
            raise SightlineError("invalid Prometheus URL", where=where, help="use one such as http://localhost:9090")
        parts = urlsplit(address)
        user, at, host = parts.netloc.rpartition("@")
        self._address = urlunsplit((parts.scheme, host, parts.path.rstrip("/"), "", ""))
        token = secret_variable(os.environ, TOKEN)
        self._credentials = f"Basic {b64encode(unquote(user).encode()).decode()}" if at else ""
        self._credentials = f"Bearer {token}" if token else self._credentials
        if self._credentials:
            require_encryption(self._address)
        self._help = f"check {option}"
        self._http = HttpClient("Prometheus", help=self._help, timeout_s=timeout_s, environment_proxy=True)

    def instant(self, query: str, at: int) -> list[tuple[Mapping[str, str], float]]:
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

    def _query(self, endpoint: str, parameters: Mapping[str, str], parse: Callable[[Any], Parsed]) -> list[Parsed]:
        where = f"{self._address}/api/v1/{endpoint}"
        headers = {"Content-Type": "application/x-www-form-urlencoded"}
        if self._credentials:
            headers["Authorization"] = self._credentials
        response = self._http.request("POST", where, body=urlencode(parameters).encode(), headers=headers)
        if not response.ok:
            raise self._make_error(where, f"status {response.status}", response)
        try:
            answer = response.json()
            if answer["status"] == "success":
                require_complete(answer, where)
                return [parse(series) for series in answer["data"]["result"]]
        except (ValueError, KeyError, TypeError, IndexError) as error:
            raise SightlineError(
                "not a Prometheus server", where=where, why="unexpected answer", help=self._help
            ) from error
        raise self._make_error(where, "", response)

    def _make_error(self, where: str, status: str, response: Response) -> SightlineError:
        try:
            reason = str(response.json()["error"])
        except (ValueError, KeyError, TypeError):
            reason = ""
        return SightlineError("Prometheus refused a query", where=where, why=": ".join(filter(None, (status, reason))))
