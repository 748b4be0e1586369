"""The commands `spans`, `trace`, `endpoint`, `logs` and `query`."""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption
from sightline_core.outputs import shell
from sightline_datadog.series import QUERY_PATH
from sightline_local.terminal import endpoint_text, text
from sightline_local.terminal.client import URL_OPTION, fetch, read_response, send
from sightline_local.web import PREFIX

_DAY_S = 86_400
_SLICE_S = 10
_QUERY_HELP = "write it as in the console, such as `sum:orders.placed{env:prod}.as_count()`"
Command = Callable[..., int]


def _add_common_options(command: Command) -> Command:
    folder = click.Path(exists=True, file_okay=False, path_type=Path)
    command = click.option("--json", "as_json", is_flag=True, help="Print JSON.")(command)
    command = click.option("--data", type=folder, help="Read a data directory that no backend is using.")(command)
    return URL_OPTION(command)


def _add_search_options(command: Command) -> Command:
    limit = click.IntRange(1, 1000)
    command = _add_common_options(command)
    command = click.option("--limit", type=limit, default=50, show_default=True, help="Maximum of results.")(command)
    command = click.option("--since", type=DurationOption(1), help="Maximum age. Default: any.")(command)
    return click.argument("words", nargs=-1, metavar="[SEARCH]...")(command)


@click.command()
@_add_search_options
def spans(**options: Any) -> int:
    """Search spans, such as 'service:cart status:error'.

    Shows the newest matches, oldest first. Put -- before a search that starts with a dash. Exit code 3 if none matches.
    """
    return _search("spans", text.format_spans, **options)


@click.command()
@_add_search_options
def logs(**options: Any) -> int:
    """Search logs, such as 'status:error timeout'.

    Shows the newest matches, oldest first. Put -- before a search that starts with a dash. Exit code 3 if none matches.
    """
    return _search("logs", text.format_logs, **options)


@click.command()
@click.argument("trace_id")
@_add_common_options
def trace(trace_id: str, url: str, data: Path | None, *, as_json: bool) -> int:
    """Show one trace as a tree, with its logs.

    Repeated spans are one row, and * marks those that the request waited for. The ID is hexadecimal or decimal. Exit
    code 3 if there is no such trace.
    """
    if not trace_id.isalnum():
        raise click.BadParameter("use an ID that `sightline local spans` shows", param_hint="TRACE_ID")
    with _connect(url, data) as address:
        response = send("GET", f"{address}{PREFIX}/traces/{quote(trace_id)}")
    found = None if response.status == 404 else read_response(response, address)
    return _show(found, text.format_trace(found) if found else [], f"no trace has the ID {trace_id}", as_json=as_json)


@click.command()
@click.argument("service")
@click.argument("words", nargs=-1, metavar="[ENDPOINT]")
@click.option("--since", type=DurationOption(1), default="1h", show_default=True, help="Length of the time range.")
@click.option("--env", metavar="NAME", help="Environment to analyse. Default: all.")
@click.option("--version", metavar="NAME", help="Version to analyse. Default: the newest running version.")
@click.option("--baseline", metavar="NAME", help="Version to compare with. Default: the previous version.")
@_add_common_options
def endpoint(
    service: str, words: tuple[str, ...], since: float, url: str, data: Path | None, *, as_json: bool, **filters: Any
) -> int:
    """Show where the time of an endpoint goes, such as web 'GET /orders'.

    Without an endpoint, list those of the service. The time range ends now, or with --data at the newest data. Exit
    code 3 if there are no requests.
    """
    name = " ".join(words)
    with _connect(url, data) as address:
        end_ms = (_find_end(address, data) + 1) * 1000
        given = {"window": int(since), "to": end_ms} | {key: value for key, value in filters.items() if value}
        if name:
            asked = given | {"service": service, "name": name}
            analysis = _ask(f"{address}{PREFIX}/endpoint", asked, name, "check --version and --baseline")["analysis"]
            lines = endpoint_text.format_endpoint(analysis) if analysis else []
            listing = shell.command("sightline", "local", "endpoint", service)
            missing = f"{name} of {service} has no requests; check --since, and its name with `{listing}`"
            return _show(analysis, lines, missing, as_json=as_json)
        page = _ask(f"{address}{PREFIX}/service", given | {"name": service}, service, "check --since")
    listed = {key: page[key] for key in ("endpoints", "endpoint_count")}
    lines = endpoint_text.format_endpoints(**listed) if page["endpoints"] else []
    return _show(listed, lines, f"{service} has no requests; check its name, and --since", as_json=as_json)


@click.command()
@click.argument("expression", metavar="QUERY")
@click.option("--since", type=DurationOption(1), default="1h", show_default=True, help="Length of the time range.")
@_add_common_options
def query(expression: str, since: float, url: str, data: Path | None, *, as_json: bool) -> int:
    """Query metrics, such as 'sum:orders{*}.as_count()'.

    The time range ends now, or with --data at the newest data. Exit code 3 if the query has no value.
    """
    with _connect(url, data) as address:
        end = _find_end(address, data)
        parameters = {"query": expression, "from": max(end - int(since), 0), "to": end + _SLICE_S}
        answer = _ask(address + QUERY_PATH, parameters, expression)
    series = [
        {"query": one["expression"], "scope": one["scope"], "interval_s": one["interval"], "points": one["pointlist"]}
        for one in answer["series"]
    ]
    missing = "the query has no value; check its metric and tags, and --since"
    return _show({"series": series}, text.format_series(series) if series else [], missing, as_json=as_json)


def _search(
    kind: str,
    format_rows: Callable[[list[Any]], list[str]],
    *,
    words: tuple[str, ...],
    since: float | None,
    limit: int,
    url: str,
    data: Path | None,
    as_json: bool,
) -> int:
    search = " ".join(words) or "*"
    with _connect(url, data) as address:
        parameters = {"q": search, "limit": limit}
        if since:
            parameters["from"] = max(_find_end(address, data) - int(since), 0) * 1000
        page = _ask(f"{address}{PREFIX}/{kind}", parameters, search)
    rows = page[kind][::-1]
    result = {kind: rows, "truncated": page["truncated"]}
    code = _show(result, format_rows(rows) if rows else [], f"no {kind} match {search}", as_json=as_json)
    if "invalid" in page:
        Console.detect().warn(f"the search is invalid, so it was taken as plain text: {page['invalid']['message']}")
    if page["truncated"]:
        Console.detect().note(f"these are the newest {limit}; narrow the search, or raise --limit")
    return code


@contextmanager
def _connect(url: str, data: Path | None) -> Iterator[str]:
    """Yield the address of a backend that can find all that has arrived."""
    if data is None:
        address = url.rstrip("/")
        fetch(f"{address}{PREFIX}/flush")
        yield address
        return
    if not (data / "config.sqlite").is_file():
        raise SightlineError("not a data directory of the backend", where=str(data), why="it has no config.sqlite")
    from sightline_local.server import serve_in_thread
    from sightline_local.store.store import KeepingStore

    # A search must neither delete old data nor change the states of monitors.
    with serve_in_thread(data, KeepingStore.open, evaluate_every_s=_DAY_S) as (addresses, _):
        yield addresses["api"]


def _find_end(address: str, data: Path | None) -> int:
    last_ms = fetch(f"{address}{PREFIX}/contents")["last"] if data else None
    return int(last_ms / 1000 if last_ms else time.time())


def _ask(url: str, parameters: dict[str, Any], question: str, fix: str = _QUERY_HELP) -> Any:
    response = send("GET", f"{url}?{urlencode(parameters, errors='replace')}")
    if response.status == 400 and response.text.startswith("{"):
        why = "; ".join(response.json()["errors"])
        raise SightlineError("invalid query", where=question, why=why, help=fix)
    return read_response(response, url)


def _show(result: object, lines: list[str], missing: str, *, as_json: bool) -> int:
    console = Console.detect()
    if as_json:
        console.out(dumps(envelope(result)), end="")
    elif lines:
        console.out_lines("\n".join(lines))
    else:
        console.note(missing)
    return ExitCode.OK if lines else ExitCode.NOTHING
