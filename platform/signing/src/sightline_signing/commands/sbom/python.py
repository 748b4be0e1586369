"""Write the SBOM of a virtual environment, a lock file or a wheel.

SOURCE is the folder of an environment, a lock in pip's format, or a wheel. The same source gives the same bytes:
the SBOM's time is that of SOURCE_DATE_EPOCH, or else of the current commit.
"""

import os
from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_signing.commands._options import out_option, write_document


@click.command("python", help=__doc__)
@click.argument("source", type=click.Path(exists=True, path_type=Path))
@click.option(
    "--lock",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="The lock with the dependencies of the wheel, or with the hashes of the environment's packages.",
)
@click.option(
    "--environment",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    help="For a wheel: where the lock is installed. Adds licences, and leaves out what the wheel does not need.",
)
@out_option
def command(source: Path, lock: Path | None, environment: Path | None, out: Path | None) -> None:
    """Write the SBOM, and warn of what it lacks."""
    from sightline_core.installation import require_extra

    require_extra("sbom", "cyclonedx_py", "packageurl", what="the SBOM of Python packages")
    from sightline_signing.sbom.normal_form import normalise
    from sightline_signing.sbom.python import add_hashes, describe_environment
    from sightline_signing.sbom.timestamps import NO_TIMESTAMP, find_timestamp
    from sightline_signing.sbom.wheels import describe_wheel, narrow_to_wheel, read_wheel

    console, is_wheel = Console.detect(), source.suffix == ".whl"
    if environment and not (is_wheel and lock):
        raise click.UsageError("--environment is for a wheel with --lock.")
    timestamp = find_timestamp(os.environ, source.parent, Path.cwd(), warn=console.warn)
    if is_wheel:
        wheel = read_wheel(source)
        bom = describe_wheel(wheel, _describe_lock(lock, console) if lock else None)
        if environment:
            bom = narrow_to_wheel(bom, wheel, environment, describe_environment(environment, os.environ))
        if wheel.requires and not lock:
            console.warn("the SBOM lacks the wheel's dependencies; give --lock")
    elif source.is_dir():
        bom = describe_environment(source, os.environ)
        if lock and (unlocked := add_hashes(bom, _describe_lock(lock, console))):
            console.warn(f"not in the lock, and so without hashes: {', '.join(unlocked)}")
    elif lock:
        raise click.UsageError("--lock can only be used with a wheel or a virtual environment.")
    else:
        bom = _describe_lock(source, console)
    bom = normalise(bom, timestamp)
    write_document(bom, out, console)
    if not timestamp:
        console.warn(NO_TIMESTAMP)
    console.note(f"components: {len(bom['components'])}")


def _describe_lock(file: Path, console: Console) -> dict[str, Any]:
    from sightline_signing.sbom.locks import read_lock
    from sightline_signing.sbom.python import describe_lock

    lock = read_lock(file)
    for number in lock.local:
        console.warn(f"{file}:{number}: a local or editable project is left out; give its wheel as SOURCE")
    return describe_lock(lock, os.environ)
