"""Ship the audit log without secrets, and rotate it.

FILE is the log of a file audit device. Names from SPEC stay readable; other values are removed. The position is saved,
so a restart loses no event and repeats at most one batch.
"""

from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_vault.commands._options import load_spec, spec_argument, statsd_option

if TYPE_CHECKING:
    from sightline_vault.audit_bucket import S3Location
    from sightline_vault.observability.audit.shipper import Shipper, Sink

_PATH = click.Path(dir_okay=False, path_type=Path)
_MIN_KEY_BYTES = 32
_S3_PERIOD_S = 60.0


@click.command("audit-ship", help=__doc__)
@spec_argument
@click.argument("file", type=_PATH)
@click.option(
    "--to",
    default="-",
    show_default=True,
    metavar="WHERE",
    help="Destination: - for standard output, a file, s3://BUCKET/PREFIX, or the URL of a log intake.",
)
@click.option(
    "--hash-key",
    metavar="WHERE",
    help="Replace hidden names with keyed hashes. The key is a file, or s3://BUCKET/KEY (created if missing).",
)
@statsd_option
@click.option("--position", type=_PATH, help="File for the position. Default: beside FILE.")
@click.option("--once", is_flag=True, help="Ship existing events, and exit.")
@click.option("--rotate-mib", type=click.IntRange(1), help="Rotate the log at this size in MiB.")
@click.option("--keep", type=click.IntRange(0), default=2, show_default=True, help="Number of rotated logs to keep.")
@click.option("--pid", type=click.IntRange(1), help="Process ID of the server. Default: found in this pod.")
def command(
    *,
    spec: Path,
    file: Path,
    to: str,
    statsd: str | None,
    position: Path | None,
    once: bool,
    rotate_mib: int | None,
    keep: int,
    pid: int | None,
    hash_key: str | None = None,
) -> int:
    """Ship the audit log until stopped."""
    import socket
    import time
    from contextlib import closing

    from sightline_core.shutdown import catch_stop
    from sightline_vault.dogstatsd import Dogstatsd
    from sightline_vault.model import Naming
    from sightline_vault.observability.audit.follower import Follower
    from sightline_vault.observability.audit.scrubber import Scrubber
    from sightline_vault.observability.audit.shipper import PERIOD_S, Shipper, run
    from sightline_vault.observability.audit.vocabulary import vocabulary

    console = Console.detect()
    cluster = load_spec(spec, console)
    naming = Naming(cluster)
    # The Agent that receives the metrics may run on another node, so its own tag would be wrong.
    tags = (*naming.tags, f"pod_name:{socket.gethostname()}")
    metrics = Dogstatsd(naming.statsd if statsd is None else statsd, tags)
    words = vocabulary(cluster, None if hash_key is None else _open_key(hash_key, cluster.region))
    is_bucket = to.startswith("s3://")
    sink = _open_s3(to, cluster.region) if is_bucket else _sink(to, console)
    with closing(Follower(file, position or file.with_name(f".{file.name}.position"))) as follower:
        shipper = Shipper(file, follower, Scrubber(words, naming.tags), sink, metrics)
        if once:
            console.note(f"{shipper.drain()} events shipped")
            shipper.gauges()
            return ExitCode.OK
        rotate = _build_rotation(shipper, rotate_mib, keep, pid) if rotate_mib else lambda: None
        period_s = _S3_PERIOD_S if is_bucket else PERIOD_S
        with catch_stop() as stop:
            run(shipper, clock=time.monotonic, wait=stop.wait, warn=console.warn, rotate=rotate, period_s=period_s)
    return ExitCode.OK


def _sink(to: str, console: Console) -> Sink:
    import os

    from sightline_datadog.intake import Poster
    from sightline_vault.observability.audit.shipper import Intake, Lines

    if to.startswith(("http://", "https://")):
        return Intake(Poster(to, os.environ))
    return Lines(None if to == "-" else Path(to), lambda text: console.out(text, end=""))


def _open_s3(url: str, region: str) -> S3Location:
    from datetime import UTC, datetime

    from sightline_vault.audit_bucket import S3Location

    return S3Location(url, region, lambda: datetime.now(UTC))


def _open_key(where: str, region: str) -> Callable[[], bytes]:
    """Return a function that reads the key once. A file is read now, and S3 at the first use."""
    from functools import cache

    from sightline_core.errors import SightlineError
    from sightline_core.files import read_bytes

    location = _open_s3(where, region) if where.startswith("s3://") else None

    @cache
    def read_key() -> bytes:
        key = (location.read_key() if location else read_bytes(Path(where))).strip()
        if len(key) < _MIN_KEY_BYTES:
            message = f"the hash key has fewer than {_MIN_KEY_BYTES} bytes"
            raise SightlineError(message, where=where, help="use the output of `openssl rand -hex 32`")
        return key

    if location is None:
        read_key()
    return read_key


def _build_rotation(shipper: Shipper, max_mib: int, keep: int, pid: int | None) -> Callable[[], None]:
    """Return a function that rotates a large log, makes the server reopen it, and deletes shipped logs."""
    from datetime import UTC, datetime

    from sightline_vault.observability.audit import rotation
    from sightline_vault.seal.sighup import find_servers

    if not pid:
        find_servers()  # fail now, and not after the log was renamed

    def rotate() -> None:
        stamp = f"{datetime.now(UTC):%Y%m%dT%H%M%S.%fZ}"
        if rotation.rotate(shipper.path, max_mib << 20, stamp) or rotation.needs_reopen(shipper.path):
            rotation.reopen([pid] if pid else find_servers())
        rotation.prune(shipper.follower.list_finished(), keep)

    return rotate
