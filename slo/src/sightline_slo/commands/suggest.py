"""Suggest SLOs for services in Datadog APM.

Reads up to 30 days of trace metrics of each SERVICE (default: all), and prints specs with tests. The source is set by
DD_SITE or DD_HOST and the keys; without them it is the local backend. Nothing is changed there. Exit code 1 if a
named service was skipped, 2 if one could not be read, 3 without any spec.
"""

import os
import time
from dataclasses import asdict, replace
from pathlib import Path
from typing import TYPE_CHECKING

import click

from sightline_core.atomic_files import write_new
from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.project.choice import choose_tag
from sightline_core.project.discovery import find_project
from sightline_core.project.model import Project
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_slo.suggestions.services import Suggestion, Suggestions


@click.command("suggest", help=__doc__)
@click.argument("services", nargs=-1, metavar="[SERVICE]...")
@click.option(
    "--env",
    help="An environment of the project, or the tag `env` of the spans. "
    "Default: production, else the project's first, else the busiest.",
)
@click.option("--operation", help="Operation to measure, such as flask.request. Default: the entry operation.")
@click.option("--notify", multiple=True, metavar="@HANDLE", help="Whom the alerts notify. Repeatable.")
@click.option("--combine", is_flag=True, help="Let one monitor page for all paging windows of an SLO.")
@click.option(
    "-o",
    "--out",
    type=click.Path(file_okay=False, path_type=Path),
    help="Write <service>.yaml files to this directory. Existing files are kept.",
)
@click.option("--json", "as_json", is_flag=True, help="Print the result as JSON.")
def command(
    *,
    services: tuple[str, ...],
    env: str | None,
    operation: str | None,
    notify: tuple[str, ...],
    combine: bool,
    out: Path | None,
    as_json: bool,
) -> int:
    """Print or write the specs, and say what was skipped."""
    from sightline_datadog.session import open_session
    from sightline_slo.suggestions.env_handles import Routing, list_paging, route_alerts
    from sightline_slo.suggestions.services import suggest

    console = Console.detect()
    project = find_project(out or Path()) or find_project()
    tags = _list_tags(project, out)
    choice, tag = choose_tag(project, env or next(iter(list_paging(tags or _list_tags(project, None))), None))
    if choice.names:
        console.note(f"reading env:{tag}{choice.describe()}")
    session = open_session(console, project="", cache=False)
    result = suggest(
        session.transport,
        now=int(time.time()),
        env=tag or None,
        services=services,
        notify=notify,
        operation=operation,
        env_variable=tag in tags,
        tell=session.tell,
    )
    routing = Routing(notify, combine=combine)
    envs = tags if tag in tags else []
    specs = (replace(spec, text=route_alerts(spec.text, routing, envs)) for spec in result.specs)
    result = replace(result, specs=tuple(specs))
    if not envs and project is not None and result.specs:
        why = "it is not the `${env}` of an environment" if tags else "no environment sets it for their folder"
        console.warn(f"the specs have env:{result.env} in place of `${{env}}`, because {why} in {project.file}")
    written = [] if out is None else [str(path) for spec in result.specs if (path := _save_spec(spec, out, console))]
    if as_json:
        data = {**asdict(result), "environment": next(iter(choice.names), None), "written": written}
        console.out(dumps(envelope(data)).rstrip("\n"))
    elif out is None:
        console.out("---\n".join(spec.text for spec in result.specs), end="")
    print_summary(result, console)
    if (result.specs if out is None else written) and not notify:
        console.warn("the alerts notify nobody; set `notify` in the specs, or use --notify")
    return find_exit_code(result, named=bool(services))


def _list_tags(project: Project | None, folder: Path | None) -> list[str]:
    """Return the `${env}` of each environment that reads the folder, or of all; none unless each has one."""
    environments = project.environments if project else ()
    if folder is not None:
        inside = folder.resolve().is_relative_to
        environments = tuple(env for env in environments if any(inside(part.path.resolve()) for part in env.parts))
    tags = [env.variables.get("env", "") for env in environments]
    return tags if all(tags) else []


def find_exit_code(result: Suggestions, *, named: bool) -> ExitCode:
    """Return the exit code; skipping a service is a failure only if the user has `named` it."""
    if any(skipped.failed for skipped in result.skipped):
        return ExitCode.ERROR
    if not result.specs:
        return ExitCode.NOTHING
    return ExitCode.FAILED if named and result.skipped else ExitCode.OK


def _save_spec(spec: Suggestion, directory: Path, console: Console) -> Path | None:
    """Write a spec and return its path; None if the service has a file already."""
    path = directory / f"{spec.name}.yaml"
    if os.path.lexists(other := path.with_suffix(".yml")):
        path = other
    if not write_new(path, spec.text):
        console.warn(f"kept {path}, which exists; without --out, the suggestion is printed")
        return None
    console.note(f"wrote {path}")
    return path


def print_summary(result: Suggestions, console: Console) -> None:
    """Say what was found, and what was skipped."""
    for spec in result.specs:
        console.note(f"{spec.service}: {spec.operation} in env:{spec.env}{', provisional' if spec.provisional else ''}")
        if spec.cover:
            console.note(f"{spec.service}: tickets only, because its outage pages for {spec.cover.caller}")
        for warning in spec.warnings:
            console.warn(f"{spec.service}: {warning}")
    failed: dict[str, list[str]] = {}
    for skipped in result.skipped:
        if skipped.failed:
            failed.setdefault(skipped.reason, []).append(skipped.service)
        else:
            console.note(f"skipped {skipped.service}: {skipped.reason}")
    for reason, services in failed.items():
        console.error(f"{reason}; still to do: {' '.join(services)}")
    if not result.specs and not result.skipped:
        scope = f" in env:{result.env}; choose another with --env, or" if result.env else ";"
        console.warn(f"no services{scope} start one with a tracer such as `ddtrace-run` and send it some requests")
    console.note(f"{count_of(len(result.specs), 'spec')} from {count_of(result.requests, 'API request')}")
