"""Prepares the start of locust: what is checked before, its command line and its environment."""

import socket
import sys
import time
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

from sightline_core.earlier_reports import ReportPath
from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient
from sightline_core.loopback import without_vendor_env
from sightline_core.outputs.urls import mask_logins, remove_login
from sightline_synthetics.load.settings import PREFIX, LoadSettings
from sightline_synthetics.load.visit_ledger import Ledger

LOCUSTFILE = Path(__file__).with_name("locustfile.py")
WORKERS_WITHIN_S = 120
TRAFFIC_KEY = "SIGHTLINE_TRAFFIC_KEY"
REPORT_FILES = ("report.html", "report.json", "endpoints.csv", "timeline.csv")
REPORT_FOLDER = ReportPath(
    r'<title>Load test |"data": \{\s+"run_id": |\Amethod,name,requests,|\Asecond,asked_rate,',
    lambda folder: [folder / name for name in REPORT_FILES],
)
_UNREACHABLE = "start the services, or check --target"


@dataclass(frozen=True, slots=True)
class Launch:
    """The options of locust's own command line.

    Args:
        locustfile: the file with the users.
        target: the URL; empty if the user classes have their own.
        users: the number of users of all workers.
        tags: if any, only tasks with one of them run.
        excluded_tags: tasks with one of them do not run.
        processes: the number of workers on this host; 1 = no separate worker.
        workers: the number of workers that connect to `address`; 0 = none.
        address: the master's host and port.
        options: further words for locust's command line.
    """

    locustfile: Path = LOCUSTFILE
    target: str = ""
    users: int = 1
    tags: tuple[str, ...] = ()
    excluded_tags: tuple[str, ...] = ()
    processes: int = 1
    workers: int = 0
    address: tuple[str, int] = ("127.0.0.1", 5557)
    options: tuple[str, ...] = ()


def build_command(launch: Launch, stop_timeout: float) -> list[str]:
    """Return the command line of locust, without its web page and tables.

    Raises:
        SightlineError: locust cannot read the path of the file.
    """
    words = [*_build_start(launch), "--headless", "--only-summary", f"--users={launch.users}"]
    words += [f"--spawn-rate={launch.users}", f"--stop-timeout={round(stop_timeout)}"]
    if launch.target:
        words.append(f"--host={launch.target}")
    if launch.workers or launch.processes > 1:
        host, port = launch.address
        words += [f"--master-bind-host={host}", f"--master-bind-port={port}"]
        words.append(f"--expect-workers-max-wait={WORKERS_WITHIN_S}")
        if launch.workers:
            words += ["--master", f"--expect-workers={launch.workers}"]
        else:
            words += [f"--master-host={host}", f"--master-port={port}"]
    for option, tags in (("--tags", launch.tags), ("--exclude-tags", launch.excluded_tags)):
        words += [option, *tags] if tags else []
    return words


def build_worker_command(launch: Launch) -> list[str]:
    """Return the command line of workers; errors as in `build_command`."""
    host, port = launch.address
    return [*_build_start(launch), "--worker", f"--master-host={host}", f"--master-port={port}"]


def _build_start(launch: Launch) -> list[str]:
    path = str(launch.locustfile.absolute())
    if "," in path or not path.endswith(".py"):
        raise SightlineError(
            "cannot use the locustfile",
            where=path,
            why="locust only reads paths that end with .py and have no comma",
            help="rename it",
        )
    processes = [f"--processes={launch.processes}"] if launch.processes > 1 else []
    module = "sightline_synthetics.load.in_locust"
    return [sys.executable, "-P", "-m", module, "-f", path, *launch.options, "--skip-log-setup", *processes]


def build_environment(environ: Mapping[str, str], settings: Mapping[str, str]) -> dict[str, str]:
    """Return locust's environment: these settings and no others, without LOCUST_* variables and those of vendors."""
    kept = {
        name: value for name, value in without_vendor_env(environ).items() if not name.startswith(("LOCUST_", PREFIX))
    }
    return {**kept, **settings}


def reserve_address(host: str, port: int) -> tuple[str, int]:
    """Return the address for the master; for port 0, with a port that is free now.

    Raises:
        SightlineError: nothing can listen there.
    """
    try:
        with socket.create_server((host, port)) as server:
            return server.getsockname()[:2]  # type: ignore[no-any-return] # host and port, for IPv4
    except OSError as error:
        raise SightlineError(
            "cannot listen for workers",
            where=f"{host}:{port}",
            why=str(error),
            help="use another address with --listen",
        ) from error


def require_reachable(target: str) -> None:
    """Check that the shop responds.

    Raises:
        SightlineError: it does not.
    """
    client = HttpClient("the target", help=_UNREACHABLE, timeout_s=5)
    # Read only the headers, because the body may be endless.
    client.stream("GET", target)[1].close()


def describe_target(target: str) -> str:
    """Return a target without anything that could be its login. Its query stays, as baselines compare it."""
    target = remove_login(target)
    # A space would end the URL, as it does in a message.
    return mask_logins("%20".join(target.split())) if "@" in target else target


def require_listening(target: str) -> None:
    """Check that an HTTP target accepts connections. No request is sent: certificates and paths are the locustfile's.

    Raises:
        SightlineError: it does not, or is not a valid URL.
    """
    try:
        parts = urlsplit(target)
        if parts.scheme in {"http", "https"}:
            address = (parts.hostname or "", parts.port or (443 if parts.scheme == "https" else 80))
            socket.create_connection(address, timeout=5).close()
    except (OSError, ValueError) as error:
        where = describe_target(target)
        raise SightlineError("no response from the target", where=where, why=str(error), help=_UNREACHABLE) from error


def choose_traffic(settings: LoadSettings, environ: Mapping[str, str]) -> str | None:
    """Return the kind of traffic; None if there is neither a choice nor a key, so that each worker's key decides.

    Raises:
        SightlineError: the key is missing.
    """
    if environ.get(TRAFFIC_KEY) or environ.get(f"{TRAFFIC_KEY}_FILE"):
        return settings.traffic or "load"
    if settings.traffic not in {None, "customer"}:
        raise SightlineError(
            f"cannot mark traffic as `{settings.traffic}`",
            why="the services only accept the mark with a key",
            help="set SIGHTLINE_TRAFFIC_KEY, or use `--as customer`",
        )
    return settings.traffic


def open_ledger(path: Path) -> Ledger:
    """Start a new ledger.

    Raises:
        SightlineError: it cannot be written.
    """
    try:
        return Ledger(path, time.time)
    except OSError as error:
        raise SightlineError(
            "cannot write the ledger", where=str(path), why=str(error), help="use another file with --ledger"
        ) from error


def require_writable(path: Path) -> None:
    """Check that the ledger can be written; errors as in `open_ledger`."""
    # Opening and closing a pipe would end it for its reader.
    if not path.is_fifo():
        open_ledger(path).close()
