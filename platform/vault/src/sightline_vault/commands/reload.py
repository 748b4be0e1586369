"""Reload a server when its certificate was renewed.

Sends SIGHUP once the new certificate is valid.
"""

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_vault.commands._options import load_spec, statsd_option
from sightline_vault.model.derived_names import API_PORT, TLS_FOLDER

_FILE = click.Path(dir_okay=False, path_type=Path)


@click.command("reload", help=__doc__)
@click.argument("spec", required=False, type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--certificate",
    type=_FILE,
    default=f"{TLS_FOLDER}/tls.crt",
    show_default=True,
    help="File with the certificate chain.",
)
@click.option(
    "--key", type=_FILE, default=f"{TLS_FOLDER}/tls.key", show_default=True, help="File with the private key."
)
@click.option(
    "--port", type=click.IntRange(1, 65535), default=API_PORT, show_default=True, help="Port of the listener."
)
@click.option("--pid", type=click.IntRange(1), help="Process ID of the server. Default: found in this pod.")
@click.option(
    "--every", "every_s", type=click.FloatRange(min=0.1), default=10, show_default=True, help="Seconds between checks."
)
@click.option("--once", is_flag=True, help="Check once. Exit code 1 if the served certificate is not the one on disk.")
@statsd_option
def command(
    spec: Path | None,
    *,
    certificate: Path,
    key: Path,
    port: int,
    pid: int | None,
    every_s: float,
    once: bool,
    statsd: str | None,
) -> int:
    """Compare the certificates regularly. Without SPEC, no metrics are sent by default."""
    import datetime as dt

    from sightline_core.shutdown import catch_stop
    from sightline_vault.certificate_reload import (
        Action,
        CertificateStatus,
        Reloader,
        check_certificate,
        read_pair,
        read_served,
    )
    from sightline_vault.dogstatsd import Dogstatsd
    from sightline_vault.model import Naming
    from sightline_vault.seal.sighup import find_servers, send_sighup

    console = Console.detect()
    where, service = "", "vault"
    tags: tuple[str, ...] = ()
    if spec is not None:
        model = load_spec(spec, console)
        where, tags, service = Naming(model).statsd, Naming(model).tags, model.name

    def now() -> dt.datetime:
        return dt.datetime.now(dt.UTC)

    def mounted() -> CertificateStatus | None:
        try:
            return check_certificate(*read_pair(certificate, key), now())
        except OSError:
            return None

    reloader = Reloader(
        mounted,
        lambda: read_served("localhost", port),
        lambda: [pid] if pid else find_servers(),
        send_sighup,
        Dogstatsd(where if statsd is None else statsd, tags),
        console.out,
        now,
        service,
    )
    with catch_stop() as stop:
        if once:
            if mounted() is None:
                raise SightlineError("cannot read the certificate", where=str(certificate), help="use --certificate")
            if read_served("localhost", port) is None:
                listener = f"localhost:{port}"
                raise SightlineError("no server is listening with TLS", where=listener, help="see the server's log")
            return ExitCode.OK if reloader.run_once() is Action.NOTHING else ExitCode.FAILED
        while not stop.is_set():
            reloader.run_once()
            stop.wait(every_s)
    return ExitCode.OK
