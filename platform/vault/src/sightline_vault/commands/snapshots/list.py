"""List snapshots, newest first.

Exit code 3 if there is none.
"""

import datetime as dt
from itertools import islice
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_vault.commands._options import json_option, load_spec, spec_argument
from sightline_vault.commands.snapshots import _options as options

if TYPE_CHECKING:
    from sightline_vault.snapshots.catalogue import Entry

_TIME = click.DateTime(["%Y-%m-%d", "%Y-%m-%dT%H:%M:%S", "%Y-%m-%dT%H:%M:%SZ"])


@click.command("list", help=__doc__)
@spec_argument
@options.store_options
@options.public_option
@click.option("--since", type=_TIME, help="Only snapshots taken at or after this time (UTC).")
@click.option("--until", type=_TIME, help="Only snapshots taken at or before this time (UTC).")
@click.option("--limit", type=click.IntRange(1), default=20, show_default=True, help="Maximum number of snapshots.")
@json_option
def command(
    *,
    spec: Path,
    bucket: str | None,
    region: str | None,
    public_keys: tuple[Path, ...],
    since: dt.datetime | None,
    until: dt.datetime | None,
    limit: int,
    as_json: bool,
) -> int:
    """Print the snapshots."""
    from sightline_vault.snapshots.catalogue import NEWEST, entries

    console = Console.detect()
    model = load_spec(spec, console, as_json=as_json, partial=True)
    access = options.build_access(model, spec, "list")
    verifiers = access.load_verifiers(public_keys)
    store = access.open_store(bucket, region)
    listed = entries(store, model.snapshots.prefix, verifiers, since=_utc(since), until=_utc(until))
    shown = list(islice(listed, limit))
    if as_json:
        console.out(dumps(envelope([_plain(entry) for entry in shown])), end="")
    else:
        for entry in shown:
            console.out(f"{entry.taken_at:%Y-%m-%d %H:%M:%S}Z  {entry.size:>12}  {entry.key}  {entry.why}".rstrip())
    console.note(f"{len(shown)} in {store.name}, {sum(entry.whole for entry in shown)} complete")
    if not (shown or since or until):
        console.note(options.describe_missing(store, model, NEWEST))
    return ExitCode.OK if shown else ExitCode.NOTHING


def _plain(entry: Entry) -> dict[str, Any]:
    return {
        "key": entry.key,
        "size": entry.size,
        "taken_at": entry.taken_at.isoformat(),
        "whole": entry.whole,
        "why": entry.why,
        "manifest": entry.manifest.plain() if entry.manifest else None,
    }


def _utc(moment: dt.datetime | None) -> dt.datetime | None:
    return moment.replace(tzinfo=dt.UTC) if moment else None
