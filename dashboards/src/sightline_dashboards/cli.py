"""The commands `sightline dashboards`."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.command_files import AreaCommands
from sightline_core.console import Console
from sightline_core.diagnostics import Diagnostic, has_errors
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.project.discovery import find_folder, find_part
from sightline_dashboards.compiler import compile_boards, list_keys
from sightline_dashboards.loader import SAMPLES
from sightline_datadog.documents import Kind
from sightline_datadog.options import cache_option, json_option, plan_options, push_options, yes_option

if TYPE_CHECKING:
    from sightline_datadog.push_request import PushRequest


@click.group(cls=AreaCommands, twins=("plan", "push"))
def main() -> None:
    """List and compile dashboards."""


_DIRECTORY = click.option(
    "--dir",
    "directory",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    default=lambda: find_folder("dashboards", click.get_current_context().params.get("project", "")) or SAMPLES,
    help="Directory of the dashboards' Python files. Default: that of sightline.yaml, else the sample shop.",
)
_SOURCE = click.option(
    "--source",
    metavar="NAME",
    help="Name of the directory; only dashboards pushed under it are changed. Default: its repository and path.",
)


@main.command("list")
@_DIRECTORY
@json_option
def list_boards(directory: Path, *, as_json: bool) -> int:
    """List the dashboards.

    Exit code 1 if a file cannot be imported, 3 if there are none.
    """
    console = Console.detect()
    keys, findings, sources = list_keys(directory)
    console.out(dumps(envelope(keys, findings)) if as_json else "".join(f"{key}\n" for key in keys), end="")
    if not as_json:
        console.findings(findings, sources)
    return _conclude(len(keys), findings, directory, console)


@main.command("compile")
@click.argument("boards", nargs=-1)
@click.option(
    "-o",
    "--out",
    type=click.Path(file_okay=False, path_type=Path),
    help="Write files to this directory, for `sightline datadog`.",
)
@_DIRECTORY
@click.option("--env", default="", metavar="NAME", help="Use the variables of this environment of the project.")
@json_option
def compile_command(boards: tuple[str, ...], out: Path | None, directory: Path, *, as_json: bool, env: str = "") -> int:
    """Print dashboards as JSON, or write them to files.

    Without names, all of them. Invalid ones are left out. Exit code 1 if one is invalid, 3 if there are none.
    """
    console = Console.detect()
    documents, findings, sources = compile_boards(boards, directory, find_part([directory], env=env)[1].variables)
    if not as_json:
        console.findings(findings, sources)
    if out is not None:
        from sightline_datadog.document_files import write

        for path in write(out, documents):
            console.note(f"wrote {path}")
    if as_json or (documents and not out):
        data = [{"kind": document.kind, "key": document.key, "body": document.body} for document in documents]
        console.out(dumps(envelope(data, findings if as_json else ())), end="")
    return _conclude(len(documents), findings, directory, console)


@main.command()
@click.argument("service")
@_DIRECTORY
@click.option(
    "--env", default="", metavar="NAME", help="The tag `env`. Default: that of the project's only environment."
)
@json_option
def missing(service: str, directory: Path, env: str, *, as_json: bool) -> int:
    """Show what a service sends that the dashboards lack, as lines of Python to add.

    Reads the last day. Exit code 1 if something is missing or a dashboard is invalid, 2 if something could not be
    checked, 3 if the service has no metrics.
    """
    from sightline_dashboards._discovery.missing import report_missing
    from sightline_dashboards.service import Service
    from sightline_datadog.names import normalize_service, normalize_tag_value

    console = Console.detect()
    variables = find_part([directory], env=env)[1].variables
    env = normalize_tag_value(env or variables.get("env", ""))
    if not env:
        raise click.UsageError("cannot determine the environment; pass --env")
    documents, findings, sources = compile_boards(directory=directory, variables={**variables, "env": env})
    if not has_errors(findings):
        return report_missing(Service(normalize_service(service), env), documents, console, as_json=as_json)
    if as_json:
        console.out(dumps(envelope(None, findings)), end="")
    else:
        console.findings(findings, sources)
    return ExitCode.FAILED


@main.command()
@_DIRECTORY
@_SOURCE
@plan_options
@cache_option
@yes_option
def plan(**flags: Any) -> int:
    """Show what a push would change.

    Exit code 1 if there are changes, or if a dashboard is invalid.
    """
    from sightline_datadog.push import run_plan

    return run_plan(_build_request(flags), Console.detect())


@main.command()
@_DIRECTORY
@_SOURCE
@push_options
@cache_option
def push(**flags: Any) -> int:
    """Create, update and delete dashboards to match the code.

    SLOs that they show must exist already. Invalid dashboards are skipped, with exit code 1. Dashboards of other
    directories are left alone.
    """
    from sightline_datadog.push import run_push

    return run_push(_build_request(flags), Console.detect())


def _build_request(flags: dict[str, Any]) -> PushRequest:
    """Return the request for the directory's dashboards."""
    from sightline_dashboards.plan_scope import plan_source
    from sightline_dashboards.source_marks import add_source, name_source
    from sightline_datadog.project_documents import read_origin
    from sightline_datadog.push_request import PushDocuments, PushRequest

    directory, project = flags["directory"], flags["project"]
    part, env = find_part([directory], project)
    source = name_source(directory, flags["source"] or getattr(part and part.spec, "source", None))
    documents, findings, texts = compile_boards(directory=directory, variables=env.variables)
    documents = [add_source(document, source) for document in documents]
    desired = PushDocuments(
        documents,
        (Kind.DASHBOARD,),
        project,
        texts,
        findings,
        flags["targets"],
        nothing=_describe_empty(directory),
        scope=partial(plan_source, source),
        # The source already says where a dashboard comes from, and `--source` may be shared by several repositories.
        origin=replace(read_origin(project, texts), repository=None),
    )
    return PushRequest.of(desired, flags)


def _conclude(count: int, findings: Sequence[Diagnostic], directory: Path, console: Console) -> int:
    """Return the exit code, and say so if the directory has no dashboards."""
    if has_errors(findings):
        return ExitCode.FAILED
    if not count:
        console.error(_describe_empty(directory))
        return ExitCode.NOTHING
    return ExitCode.OK


def _describe_empty(directory: Path) -> str:
    return f"no dashboards found in {directory}: no Python file has a `KEY` and a function `build`"
