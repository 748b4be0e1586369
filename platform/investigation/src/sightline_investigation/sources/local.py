"""Asks the local backend, which runs the analysis on its own database."""

import os
from contextlib import closing
from dataclasses import replace
from urllib.parse import urlencode

import msgspec

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, secret_variable
from sightline_investigation.model import Question, Report

TIMEOUT_S = 120
_HELP = "start it with `sightline local serve`; or set DD_SITE for Datadog, or use --files"


class _ErrorBody(msgspec.Struct):
    errors: list[str]


def investigate(question: Question, *, monitor: int | None, slo: str, address: str) -> Report:
    """Return the backend's report, with absolute links to its console.

    Raises:
        SightlineError: the backend does not answer, or refuses the question.
    """
    asked = {"monitor": monitor, "slo": slo, "service": question.services, "env": question.env}
    given = [pair for pair in (*asked.items(), ("from", question.start), ("to", question.end)) if pair[1]]
    url = f"{address}/api/local/v1/investigation?{urlencode(given, doseq=True, errors='replace')}"
    key = secret_variable(os.environ, "SIGHTLINE_API_KEY")
    with closing(HttpClient("the local backend", help=_HELP, timeout_s=TIMEOUT_S, environment_proxy=True)) as client:
        response = client.request("GET", url, headers={"DD-API-KEY": key} if key else {})
    try:
        if not response.ok:
            raise SightlineError("; ".join(msgspec.json.decode(response.data, type=_ErrorBody).errors), where=url)
        report = msgspec.json.decode(response.data, type=Report)
    except msgspec.DecodeError as error:
        raise SightlineError(
            "the response is not a report",
            where=url,
            why=f"HTTP {response.status}: {error}",
            help="check that the URL is a local backend with the same Sightline version",
        ) from error
    return resolve_links(report, address)


def resolve_links(report: Report, address: str) -> Report:
    """Return a report of the backend with absolute links to its console."""

    def resolve(link: str) -> str:
        return link and f"{address}/{link}"

    causes = (
        replace(
            cause, link=resolve(cause.link), trace=cause.trace and replace(cause.trace, link=resolve(cause.trace.link))
        )
        for cause in report.causes
    )
    run = report.failed_run
    if run:
        span = run.deepest_error and replace(run.deepest_error, link=resolve(run.deepest_error.link))
        run = replace(run, link=resolve(run.link), deepest_error=span)
    return replace(report, link=resolve(report.link), causes=tuple(causes), failed_run=run)
