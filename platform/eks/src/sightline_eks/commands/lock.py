"""Look up the digests of all images, and write them to images.lock.

Known digests are kept, and unused ones removed. Exit code 1 if a look-up fails. Private registries need `docker login`.
An image that is looked up gets a warning if the nodes cannot pull or run it.
"""

import os
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_eks.commands._options import env_option, folder_argument, json_option
from sightline_eks.commands._specs import load_specs

if TYPE_CHECKING:
    from sightline_eks.images import Entry


@click.command("lock", help=__doc__)
@folder_argument
@env_option
@click.option("--update", is_flag=True, help="Also look up known digests, as a tag can move.")
@click.option("--offline", is_flag=True, help="Ask no registry: only add and remove names.")
@json_option
def command(folder: Path, names: tuple[str, ...], *, update: bool, offline: bool, as_json: bool) -> int:
    """Write the images of all environments. `--env` only limits the look-ups."""
    from sightline_eks.images import list_images, list_requirements, look_up, merge, write_lock
    from sightline_eks.images.nodes import check_nodes
    from sightline_eks.model.reader import LOCK

    if update and offline:
        raise click.UsageError("--update asks the registries, so it cannot be used with --offline")
    console, file = Console.detect(), folder / LOCK
    specs = load_specs(folder, console, as_json=as_json)
    known = list_images(specs.fleet.environments)
    wanted = [name for name, digest in list_images(specs.fleet.select(names)).items() if update or not digest]
    answers = {} if offline else look_up(wanted, os.environ)
    entries = merge(known, answers)
    warnings = list(check_nodes(specs.fleet, list_requirements(answers)))
    changed, removed = write_lock(file, entries), sorted(specs.fleet.digests.keys() - known.keys())
    if as_json:
        data = {"file": str(file), "changed": changed, "images": list(map(_as_json, entries)), "removed": removed}
        console.out(specs.format_json(data, warnings), end="")
    else:
        _print(console, entries, removed)
        console.findings(warnings, specs.sources)
        locked = sum(bool(entry.digest) for entry in entries)
        console.note(f"{locked} of {len(entries)} images have a digest in {file}{'' if changed else ', unchanged'}")
        if removed or any(entry.digest != entry.before for entry in entries):
            console.note("next: sightline eks render")
    return ExitCode.FAILED if any(entry.failure for entry in entries) else ExitCode.OK


def _print(console: Console, entries: list[Entry], removed: list[str]) -> None:
    for entry in entries:
        if entry.failure:
            console.out(f"{entry.state:<10} {entry.name}: {_describe(entry.failure)}")
        elif entry.state != "kept":
            console.out(f"{entry.state:<10} {entry.name} {entry.digest}".rstrip())
    for name in removed:
        console.out(f"{'removed':<10} {name}")
    for fix in dict.fromkeys(entry.failure.help for entry in entries if entry.failure and entry.failure.help):
        console.note(f"help: {fix}")


def _describe(failure: SightlineError) -> str:
    return f"{failure.message} ({failure.why})" if failure.why else failure.message


def _as_json(entry: Entry) -> dict[str, Any]:
    return {
        "name": entry.name,
        "state": entry.state,
        "digest": entry.digest or None,
        "before": entry.before or None,
        "error": _describe(entry.failure) if entry.failure else None,
        "help": entry.failure.help if entry.failure else None,
    }
