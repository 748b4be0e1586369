"""Queries to Prometheus' HTTP API. They are sent by POST, because they may be too long for a URL."""

from collections.abc import Callable, Mapping
from typing import Any
from urllib.parse import urlencode

from sightline_core.errors import SightlineError
from sightline_core.project.model import Environment, PrometheusServer
from sightline_slo.status.server_connection import Product, ServerConnection, choose_named

Series = tuple[Mapping[str, str], float]

TIMEOUT_S = 60
TOKEN = "SIGHTLINE_PROMETHEUS_TOKEN"  # noqa: S105 - the variable's name
HEADERS = "SIGHTLINE_PROMETHEUS_HEADERS"
_PROMETHEUS = Product("Prometheus", TOKEN, HEADERS, 9090)
IN_PROJECT = _PROMETHEUS.field
NAME_SERVER = "add `prometheus: {url: http://localhost:9090}` to sightline.yaml"
_ABOUT_THE_QUERY = ("PromQL info", "PromQL warning")
"""The starts of the warnings of the query engine (`util/annotations`). The others are errors of the storage."""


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
    if url:
        return choose_named(url, named)
    if named is None:
        name = f"the environment `{env.name}` names" if env and env.name else "there is"
        raise SightlineError(f"{name} no Prometheus", help=NAME_SERVER)
    return named


class PrometheusApi:
    """Prometheus, or a server with its API, by a project's `prometheus` or by a URL such as `http://localhost:9090`.

    `option` is where the user wrote the URL, for messages.
    """

    def __init__(
        self, server: PrometheusServer | str, option: str = "--prometheus", timeout_s: float = TIMEOUT_S
    ) -> None:
        if isinstance(server, str):
            server = PrometheusServer(server)
        self._connection = ServerConnection(_PROMETHEUS, server, option, timeout_s)
        self.address = self._connection.address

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
        path = f"/api/v1/{endpoint}"
        connection = self._connection
        response = connection.get(path) if form is None else connection.post_form(path, urlencode(form).encode())
        try:
            if response.ok and (answer := response.json())["status"] == "success":
                require_complete(answer, self.address + path)
                return parse(answer["data"])
        except (ValueError, KeyError, TypeError, IndexError) as error:
            raise connection.make_wrong_server_error(path) from error
        raise connection.make_refusal(path, response)
