"""Send the health and the metrics of the servers to Datadog or the local backend.

The chart runs it beside each server. Metrics require a token with the policy `metrics`: by --login, --token-file or
VAULT_TOKEN. Only the leader has them, and only it gets the token.
"""

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_vault.commands._options import load_spec, spec_argument

if TYPE_CHECKING:
    from sightline_vault.model import Naming

_FILE = click.Path(dir_okay=False, path_type=Path)
_INTAKE = "http://127.0.0.1:4280"


@click.command("metrics", help=__doc__)
@spec_argument
@click.option(
    "--address",
    "addresses",
    multiple=True,
    metavar="URL",
    help="Addresses of the servers, in the order of their pods. Default: from the spec. Repeatable.",
)
@click.option("--ca-file", type=_FILE, help="CA certificate. Default: VAULT_CACERT.")
@click.option("--server-name", default="", metavar="NAME", help="TLS server name.")
@click.option("--token-file", type=_FILE, help="File with the token; it is read again before each check.")
@click.option("--login", metavar="ROLE", help="Log in with this role of the local cluster.")
@click.option("--login-token", type=_FILE, help="File with the service account token. Default: the pod's.")
@click.option("--to", metavar="URL", help=f"URL of the metrics intake. Default: {_INTAKE}.")
@click.option("--statsd", metavar="ADDRESS", help="Send to this DogStatsD address instead, or '' for none.")
@click.option(
    "--every", "every_s", type=click.FloatRange(1, 300), default=15, show_default=True, help="Seconds between checks."
)
@click.option("--once", is_flag=True, help="Check once. Exit code 1 if a server is not healthy, or refuses metrics.")
def command(
    *,
    spec: Path,
    addresses: tuple[str, ...],
    ca_file: Path | None,
    server_name: str,
    token_file: Path | None,
    login: str | None,
    login_token: Path | None,
    to: str | None,
    statsd: str | None,
    every_s: float,
    once: bool,
) -> int:
    """Collect and send the metrics regularly."""
    import os
    import time

    from sightline_core.errors import SightlineError
    from sightline_core.shutdown import catch_stop
    from sightline_vault.client import VaultClient
    from sightline_vault.client.connection import connection
    from sightline_vault.client.kubernetes_login import TOKEN_FILE
    from sightline_vault.client.options import secret_file, secret_variable
    from sightline_vault.model import Naming
    from sightline_vault.observability.metrics_collector import Collector, Session, read_status

    console = Console.detect()
    cluster = load_spec(spec, console)
    naming = Naming(cluster)
    servers = _name_servers(naming, addresses)
    where = connection(os.environ, [*servers.values()], ca_file=ca_file, server_name=server_name)
    send, collector = _open_sender(to, statsd), Collector(naming.tags)
    mount, jwt = naming.auth_path(cluster.local.name), login_token or Path(TOKEN_FILE)
    session = Session(mount, login, lambda: secret_file(jwt)) if login else None
    problems: dict[str, str] = {}

    def report(subject: str, problem: str) -> None:
        # Only changes are logged: a server may be sealed for days.
        if problem != problems.get(subject, ""):
            (console.warn if problem else console.note)(f"{subject}: {problem or 'works again'}")
        problems[subject] = problem

    def collect() -> None:
        token = secret_file(token_file) if token_file else secret_variable(os.environ)
        get_token = session.get_token if session else (lambda _: token) if token else None
        for node, address in servers.items():
            # A new client reads the CA certificate again, which may have been renewed.
            with VaultClient(where) as client:
                status, now = read_status(client, node, address, get_token), int(time.time())
            if session and status.refused:
                session.forget()
            report(node, status.problem)
            send(collector.series(status, now), collector.checks(status, now))

    with catch_stop() as stop:
        if once:
            collect()
            return ExitCode.FAILED if any(problems.values()) else ExitCode.OK
        while not stop.is_set():
            began = time.monotonic()
            try:
                collect()
                report("metrics", "")
            except SightlineError as error:
                report("metrics", f"{error.message}: {error.why or error.where}")
            stop.wait(max(0.0, every_s - (time.monotonic() - began)))
    return ExitCode.OK


def _name_servers(naming: Naming, addresses: Sequence[str]) -> dict[str, str]:
    """Return the addresses by pod: the one in the host name, this one for a sidecar, or else the next by its number."""
    import itertools
    import socket
    from urllib.parse import urlsplit

    from sightline_core.http_client import is_http_url
    from sightline_vault.model.derived_names import API_PORT

    named, others = {}, []
    for given in addresses or naming.apis:
        if not is_http_url(given):
            raise click.BadParameter(f"`{given}` is not a URL such as https://localhost:8200", param_hint="--address")
        parts = urlsplit(given)
        address = given.rstrip("/") if parts.port else f"{parts.scheme}://{parts.netloc}:{API_PORT}"
        is_sidecar = parts.hostname == "localhost" and len(addresses) == 1
        host = (socket.gethostname() if is_sidecar else str(parts.hostname)).partition(".")[0]
        if host in naming.pods:
            named[host] = address
        elif address not in others:
            others.append(address)
    free = (pod for pod in map(naming.pod, itertools.count()) if pod not in named)
    return named | dict(zip(free, others, strict=False))


def _open_sender(to: str | None, statsd: str | None) -> Callable[[list[Any], list[Any]], None]:
    import os
    from functools import partial

    from sightline_datadog.intake import Poster
    from sightline_vault.dogstatsd import Dogstatsd
    from sightline_vault.observability.metrics_collector import send_to_agent, send_to_intake

    if statsd is None:
        return partial(send_to_intake, Poster(_INTAKE if to is None else to, os.environ))
    if to is not None:
        raise click.UsageError("use either --to or --statsd")
    return partial(send_to_agent, Dogstatsd(statsd))
