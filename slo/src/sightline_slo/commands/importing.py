"""Import SLOs from Datadog or Pyrra.

Specs are printed, or written to a directory by -o, one file per service. Parts that cannot be imported are reported on
standard error.
"""

import os
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_datadog.sync.remote import RemoteObject
    from sightline_slo.importer.spec_writer import Imported


@click.group("import", help=__doc__)
def command() -> None:
    """Group the commands, one for each source."""


def _options(function: Callable[..., Any]) -> Callable[..., Any]:
    for option in (
        click.option("--service", default="imported", show_default=True, help="Service of SLOs without one."),
        click.option(
            "-o", "--out", type=click.Path(file_okay=False), help="Write <service>.yaml files to this directory."
        ),
    ):
        function = option(function)
    return function


@command.command("pyrra")
@click.argument("files", nargs=-1, required=True)
@_options
def pyrra(files: tuple[str, ...], service: str, out: str | None) -> int:
    """Import Pyrra's ServiceLevelObjective objects from files."""
    from sightline_core.yaml_document import load_all
    from sightline_slo.files.kubernetes import objects_of
    from sightline_slo.files.specs import read
    from sightline_slo.importer import pyrra as source

    console = Console.detect()
    sources = read(files)
    findings, imported, skipped = [], [], 0
    for name, text in sources.items():
        documents, problems = load_all(text, name)
        findings += problems
        owner = None if service == "imported" else service
        objects = [item for document in documents for item in objects_of(document)]
        own = [item for item in objects if source.is_own(item)]
        skipped += len(objects) - len(own)
        imported += [source.read(item, owner, findings) for item in own]
    if skipped:
        console.note(f"{count_of(skipped, 'other Kubernetes object')} skipped")
    if findings:
        console.findings(findings, sources)
        return ExitCode.FAILED
    return _write([item for item in imported if item is not None], out, console)


@command.command("datadog")
@click.option("--project", help="Limit to objects with this ownership tag.")
@_options
def datadog(project: str | None, service: str, out: str | None) -> int:
    """Import SLOs, corrections and burn-rate monitors from Datadog.

    The source is set by DD_SITE or DD_HOST and the keys; without them it is the local backend.
    """
    from sightline_datadog import settings
    from sightline_datadog.documents import Kind
    from sightline_datadog.sync.remote import read_remote
    from sightline_datadog.transport import ClientTransport
    from sightline_slo.importer import datadog as source

    console = Console.detect()
    target = settings.resolve(os.environ)
    console.note(f"source: {target.host}")
    remote = read_remote(ClientTransport(target), [], (Kind.SLO, Kind.SLO_CORRECTION, Kind.MONITOR), console.redraw)
    console.redraw("")
    imported = source.read(remote, project, service)
    origins = [item for item in remote if project is None or item.mark is None or item.mark.project == project]
    code = _write(imported, out, console, origins)
    if any(entry.slo.get("datadog_ids") for entry in imported):
        console.note("take the existing objects over with `sightline slo push --adopt`")
    return code


def _write(
    imported: Sequence[Imported], out: str | None, console: Console, origins: Sequence[RemoteObject] = ()
) -> int:
    from sightline_core.atomic_files import write_text
    from sightline_slo.compiler import compile_specs
    from sightline_slo.importer.datadog import find_losses
    from sightline_slo.importer.spec_writer import documents

    texts = {f"{service}.yaml": text for service, text in documents(imported).items()}
    for note in dict.fromkeys(note for slo in imported for note in slo.notes):
        console.warn(note)
    imported = [entry for entry in imported if entry.slo]
    result = compile_specs(texts)
    if origins and result.broken:
        console.warn("the specs have errors, so more may be left out; fix them, then see `sightline slo plan --adopt`")
    elif origins:
        for note in find_losses(result.documents, origins):
            console.warn(note)
    console.findings(result.findings, result.sources)
    if out is None:
        console.out("---\n".join(texts.values()), end="")
    for name, text in texts.items() if out is not None else ():
        path = Path(out or "") / name
        # The file may have been edited since an earlier import.
        if path.exists() and path.read_text(encoding="utf-8") != text:
            raise SightlineError(
                "the file exists and differs", where=str(path), help="move it, or choose another directory"
            )
        try:
            write_text(path, text)
        except OSError as error:
            raise SightlineError("cannot write a spec", where=str(path), why=str(error.strerror)) from error
        console.note(f"wrote {path}")
    console.note(count_of(len(imported), "SLO"))
    if result.broken:
        return ExitCode.FAILED
    return ExitCode.OK if imported else ExitCode.NOTHING
