"""The `sightline local` commands."""

import json
import re
import shutil
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import click

from sightline_core import atomic_files
from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.http_client import Response
from sightline_core.json_output import dumps, envelope
from sightline_core.option_types import DurationOption
from sightline_core.outputs.tables import format_table
from sightline_core.quantities import count_of, join_names
from sightline_core.state_folders import list_contents, remove_if_empty
from sightline_local.terminal import commands
from sightline_local.terminal.client import URL_OPTION, fetch

DEFAULT_DATA = Path(".run") / "local"
_DATA = click.option(
    "--data",
    type=click.Path(file_okay=False, path_type=Path),
    default=DEFAULT_DATA,
    show_default=True,
    help="Data directory.",
)
_PORT = click.IntRange(0, 65535)
_SIZE_UNITS = {"mb": 10**6, "gb": 10**9, "tb": 10**12, "mib": 2**20, "gib": 2**30, "tib": 2**40}
_MIN_BYTES = 50 * 10**6


def _parse_size(text: str) -> int:
    match = re.fullmatch(r"([0-9]{1,9}(?:\.[0-9]+)?) ?([mgt]i?b)", text.lower())
    if not match or (size := int(float(match[1]) * _SIZE_UNITS[match[2]])) < _MIN_BYTES:
        raise ValueError(f"{text!r} is not a size of at least 50MB, such as 500MB or 2GiB")
    return size


def _parse_origin(text: str) -> str:
    """Return an origin as browsers send it: in lowercase, and without the default port."""
    match = re.fullmatch(r"((https?)://(?:[a-z0-9_.-]+|\[[0-9a-f:]+\])(?::[0-9]{1,5})?)/?", text.lower())
    if not match:
        raise ValueError(f"{text!r} is not an origin such as http://localhost:5173, without a path or wildcard")
    return match[1].removesuffix(":80" if match[2] == "http" else ":443")


@click.group(
    commands=[commands.spans, commands.trace, commands.endpoint, commands.logs, commands.query],
    context_settings={"help_option_names": ["-h", "--help"]},
)
def main() -> None:
    """Run the local Datadog-compatible backend."""


@main.command()
@_DATA
@click.option("--host", default="127.0.0.1", show_default=True, help="Address of the API and the console.")
@click.option(
    "--api-port", type=_PORT, default=4280, show_default=True, help="Port of the API and the console. 0: any free port."
)
@click.option("--agent-port", type=_PORT, default=8126, show_default=True, help="Port of the trace agent.")
@click.option("--otlp-port", type=_PORT, default=4318, show_default=True, help="Port for OTLP over HTTP.")
@click.option(
    "--otlp-grpc-port",
    type=_PORT,
    help="Port for OTLP over gRPC. Default: 4317, or a free port if it is in use or --otlp-port is 0.",
)
@click.option("--dogstatsd-port", type=_PORT, default=8125, show_default=True, help="UDP port of DogStatsD.")
@click.option("--dogstatsd-socket", type=click.Path(path_type=Path), help="Unix socket of DogStatsD.")
@click.option("--tail", "tails", multiple=True, metavar="GLOB", help="Log files to follow: JSON or text. Repeatable.")
@click.option(
    "--evaluate-every",
    type=DurationOption(0.1, "day"),
    default="10s",
    show_default=True,
    help="Interval between evaluations of monitors.",
)
@click.option("--webhook", default="", metavar="URL", help="Send notifications to this URL by POST.")
@click.option(
    "--webhook-only-addressed",
    is_flag=True,
    help="Send only what Datadog would deliver to somebody: by a handle in the message, or a notification rule.",
)
@click.option(
    "--api-key",
    default="",
    envvar="SIGHTLINE_API_KEY",
    help="API key. Required for a --host other than loopback. Prefer SIGHTLINE_API_KEY, which other users cannot see.",
)
@click.option(
    "--open-intake", is_flag=True, help="Also accept traces, OTLP and DogStatsD, which have no key, on --host."
)
@click.option(
    "--allow-host", "allow_hosts", multiple=True, metavar="NAME", help="Additional host name to accept. Repeatable."
)
@click.option(
    "--allow-origin",
    "allow_origins",
    type=_parse_origin,
    multiple=True,
    metavar="ORIGIN",
    help="Web site whose pages may send to the ports of OTLP and the trace agent. Repeatable.",
)
@click.option(
    "--retention", type=DurationOption(60), default="48h", show_default=True, help="How long spans and logs are kept."
)
@click.option(
    "--metrics-retention",
    type=DurationOption(60),
    default="92d",
    show_default=True,
    help="How long metrics and the results of journeys are kept. SLOs see no further back.",
)
@click.option(
    "--max-size",
    type=_parse_size,
    metavar="SIZE",
    help="Disk space for telemetry, such as 2GB, at least 50MB; the oldest is deleted. Default: no limit.",
)
@click.option(
    "--strict", "is_strict", is_flag=True, hidden=True, help="Be as strict as Datadog, for Sightline's tests."
)
def serve(retention: float, metrics_retention: float, max_size: int | None, **options: Any) -> int:
    """Start the backend and its console.

    Prints one line of JSON with the addresses once it is ready, and runs until SIGTERM or Ctrl-C.
    """
    from sightline_local.server import Settings, run
    from sightline_local.store.retention import Retention

    if options["webhook_only_addressed"] and not options["webhook"]:
        raise click.UsageError("--webhook-only-addressed needs --webhook URL")
    console = Console.detect()
    options["evaluate_every_s"] = options.pop("evaluate_every")
    kept = Retention(int(retention), int(retention), int(metrics_retention), max_bytes=max_size)
    # `sightline_demo.playground` runs this command with an object.
    settings = Settings(**options, retention=kept, attach_demo=click.get_current_context().obj)

    def ready(addresses: dict[str, Any]) -> None:
        console.out(json.dumps(addresses))
        otlp = f"{addresses['otlp']} (HTTP), {addresses['otlp_grpc']} (gRPC)"
        console.note(f"console: {addresses['console']}  agent: {addresses['agent']}  OTLP: {otlp}")

    run(settings, ready)
    return ExitCode.OK


@main.command()
@URL_OPTION
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def status(url: str, *, as_json: bool) -> int:
    """Show received, stored and dropped data by protocol.

    Exit code 1 if data was dropped.
    """
    console = Console.detect()
    counters = fetch(url.rstrip("/") + "/api/local/v1/counters")
    dropped = sum(protocol["dropped"] for protocol in counters["protocols"].values())
    if as_json:
        console.out(dumps(envelope(counters)))
    else:
        columns = ("received", "stored", "dropped", "rejected")
        rows = [(name, *(row[column] for column in columns)) for name, row in counters["protocols"].items()]
        console.out_lines("\n".join(format_table([("protocol", *columns), *rows], right=range(1, 5))))
        evaluator = counters["evaluator"]
        runs = count_of(evaluator["runs"], "run")
        console.out(f"evaluator: {runs}, every {evaluator['every_s']:g} s, last {evaluator['last_ms']} ms")
        for name, reasons in counters["rejections"].items():
            console.out(f"warning: {name} last rejected this: {reasons[0]!r}")
        for name, difference in counters.get("agent_differences", {}).items():
            amount = f"{abs(difference):.15g} {'more' if difference > 0 else 'less'}"
            console.out(f"warning: Datadog's Agent would count {amount} of {name!r}")
        if counters.get("agent_differences"):
            console.out("help: set OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE=delta for the sender")
        for hidden in counters.get("hidden_levels", ()):
            logs = f"{count_of(hidden['records'], 'log')} of {hidden['service']!r}"
            console.out(f"warning: in {logs}, `{hidden['field']}` turns {hidden['level']} into {hidden['status']}")
        for advice in dict.fromkeys(case["help"] for case in counters.get("hidden_levels", ()) if "help" in case):
            console.out(f"help: {advice}")
    return ExitCode.FAILED if dropped else ExitCode.OK


@main.command("status-page")
@URL_OPTION
@click.option("--out", type=click.Path(dir_okay=False, path_type=Path), help="HTML file. Default: standard output.")
@click.option("--title", default="Service status", show_default=True, help="Title, of up to 200 characters.")
@click.option("--tag", "tags", multiple=True, metavar="TAG", help="Only journeys with all these tags. Repeatable.")
@click.option("--env", default="", metavar="NAME", help="Only journeys of this environment.")
@click.option("--days", type=click.IntRange(1, 90), default=30, show_default=True, help="Days of history.")
def export_status_page(url: str, out: Path | None, tags: tuple[str, ...], **options: Any) -> int:
    """Export the status page of the journeys as one HTML file.

    The file is replaced atomically, and kept if the backend does not answer.
    """
    query = urlencode({**options, "tag": ",".join(tags)})
    page = fetch(f"{url.rstrip('/')}/api/local/v1/status.html?{query}", _read_page)
    if out is None:
        Console.detect().out(page.rstrip())
        return ExitCode.OK
    try:
        atomic_files.write_text(out, page)
    except OSError as error:
        why = error.strerror or str(error)
        raise SightlineError("cannot write the status page", where=str(out), why=why, help="check --out") from error
    return ExitCode.OK


def _read_page(response: Response) -> str:
    # Another server at this address must not get its page published.
    if 'name="generator" content="Sightline"' not in response.text:
        raise ValueError("not a status page")
    return response.text


@main.command()
@_DATA
@click.option("--yes", is_flag=True, help="Skip confirmation.")
def reset(data: Path, *, yes: bool) -> int:
    """Delete all stored data.

    The backend must not be running. Other files in its directory are kept.
    """
    console = Console.detect()
    if not data.is_dir():
        console.error(f"no data at {data}")
        return ExitCode.NOTHING
    if not (data / "config.sqlite").is_file():
        raise SightlineError("not a data directory of the backend", where=str(data), why="it has no config.sqlite")
    if not yes:
        click.confirm(f"Delete all of the backend's data in {data}?", abort=True, err=True)
    from sightline_local.store.store import OWN_FILES, Store

    Store.open(data).close()  # fails if another process uses the directory
    for path in [path for pattern in OWN_FILES for path in data.glob(pattern)]:
        shutil.rmtree(path) if path.is_dir() and not path.is_symlink() else path.unlink()
    if (data / "evidence").is_dir():
        remove_if_empty(data / "evidence")
    if kept := [path.name for path in list_contents(data)]:
        console.note(f"deleted the backend's data in {data}, and kept {join_names(kept)}")
        return ExitCode.OK
    remove_if_empty(data)
    console.note(f"deleted {data}")
    return ExitCode.OK
