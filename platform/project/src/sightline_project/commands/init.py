"""Start a project: sightline.yaml, an SLO with tests, a dashboard and a GitHub workflow.

The operation is read from the configured site or the local backend; without an answer, it is guessed.
With --prometheus, it is for that server, has no dashboard, and its SLO reads OpenTelemetry's standard metrics.
Inside a project, add the SLOs and dashboards of further services. No file is overwritten. Exit code 3 if --discover
finds no service.
"""

import os
import re
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.atomic_files import write_new
from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_core.origin import Origin, find_origin
from sightline_core.project.model import Project
from sightline_datadog.names import normalize_tag_value
from sightline_project.loader import find_file, load_project
from sightline_project.observed_services import observe
from sightline_project.scaffold import (
    Service,
    build_workflow,
    describe_otel_service,
    describe_service,
    find_folder,
    list_service_files,
    name_project,
    start_project,
    to_name,
)
from sightline_slo.suggestions.env_handles import Routing, list_paging, route_alerts

if TYPE_CHECKING:
    from sightline_datadog.session import Session

_TAG = (r"[A-Za-z0-9][A-Za-z0-9_./:-]{0,99}", "use up to 100 letters, digits and _ . / : -")
_HANDLE = (r"@[\w.+/@#-]+", "use a handle such as @slack-ops")
_FORMS = {
    "service": _TAG,
    "env": _TAG,
    "operation": (rf"(?!trace\.){_TAG[0]}", "use the name of the spans, such as flask.request"),
    "notify": _HANDLE,
    "notify_pages": _HANDLE,
    "notify_tickets": _HANDLE,
}


@click.command("init", help=__doc__)
@click.option(
    "--service", multiple=True, metavar="NAME", help="A service's name. Repeatable. Default: the folder's name."
)
@click.option(
    "--discover", is_flag=True, help="Find the services, objectives and widgets in Datadog or the local backend."
)
@click.option("--env", multiple=True, metavar="NAME", help="An environment. Repeatable. Default: as found, else prod.")
@click.option("--notify", multiple=True, metavar="@HANDLE", help="Whom the alerts notify. Repeatable.")
@click.option("--notify-pages", multiple=True, metavar="@HANDLE", help="Whom pages notify instead. Repeatable.")
@click.option("--notify-tickets", multiple=True, metavar="@HANDLE", help="Whom tickets notify instead. Repeatable.")
@click.option("--combine", is_flag=True, help="Let one monitor page for all paging windows of an SLO.")
@click.option("--operation", metavar="NAME", help="The name of the entry spans. Default: as found, else a guess.")
@click.option("--prometheus", metavar="URL", default="", help="Start a project for this Prometheus instead of Datadog.")
@click.option("--jaeger", metavar="URL", help="Jaeger query URL, for `investigate`. Requires --prometheus.")
@click.option(
    "--alertmanager",
    multiple=True,
    metavar="URL",
    help="Alertmanager URL, once for each replica. Requires --prometheus.",
)
@click.option("--name", help="The project's name. Default: that of its only service, or of the repository.")
@click.option("--json", "as_json", is_flag=True, help="Print JSON.")
def command(name: str | None, prometheus: str, *, discover: bool, as_json: bool, **answers: Any) -> int:
    """Write the files."""
    console, project = Console.detect(), _load_existing()
    folder, code = to_name(Path.cwd().name) or "service", ExitCode.OK
    for_prometheus = _is_for_prometheus(project, prometheus, {**answers, "discover": discover})
    if project is not None and not (discover or answers["service"]):
        console.note(f"{project.file} exists; to add a service, use --service or --discover")
        return _write({project.file: project.text}, console, as_json=as_json)
    if not (discover or answers["service"] or as_json) and sys.stdin and sys.stdin.isatty() and console.interactive:
        _ask(answers, folder, handles=not for_prometheus)
    _validate(answers)
    environments = list(dict.fromkeys(answers["env"]))
    source = next(iter(list_paging(environments)), None)
    if project is not None:
        chosen = project.select(next(iter(environments), None))
        source = list_paging([env.variables.get("env", "") for env in chosen])[0]
        environments = [env.variables.get("env", "") for env in project.environments]
    session = _connect(console) if discover else None
    caveats: list[str] = []
    if session:
        services, discovered_env, code = _discover(answers, source, session, console, is_new=project is None)
        environments = environments or [discovered_env]
    else:
        names = answers["service"] or (folder,)
        services, environments, caveats = _describe(
            names, answers["operation"], source, environments, for_prometheus=for_prometheus
        )
    routing = Routing(answers["notify"], answers["notify_pages"], answers["notify_tickets"], answers["combine"])
    services = [replace(service, spec=route_alerts(service.spec, routing, environments)) for service in services]
    files: dict[Path, str] = {}
    unchecked: list[str] = []
    caveats += _explain_routing(routing, environments)
    if services:
        if project is None:
            is_named = len(services) == 1 and (discover or answers["service"])
            name = name or (services[0].name if is_named else name_project())
            project = start_project(name, environments, prometheus, answers["jaeger"], answers["alertmanager"])
            origin = find_origin()
            workflow, text = build_workflow(project, origin)
            files = {project.file: project.text, workflow: text}
            if not os.path.lexists(workflow):
                caveats += _explain_workflow(origin, for_prometheus=for_prometheus)
            existing = filter(os.path.isdir, ("slos", "monitors", "dashboards", "journeys"))
            caveats += [f"{path}/ is not checked or pushed until you name it in {project.file}" for path in existing]
        if session:
            from sightline_project.discovered_dashboards import add_proposals

            services, unchecked = add_proposals(services, project, discovered_env, session, console)
        files |= list_service_files(project, services)
    _write(files, console, unchecked if discover else None, as_json=as_json)
    if services:
        _explain_next(caveats, console, for_prometheus=for_prometheus)
    return code


def _explain_workflow(origin: Origin, *, for_prometheus: bool) -> Iterator[str]:
    if not for_prometheus:
        yield "before you commit the workflow, set the tokens that its comments name"
    if origin.address:
        yield f"the workflow installs Sightline from {origin.address}; CI must be able to read commit {origin.commit}"
        if not origin.is_pushed:
            yield "that commit is on no branch of the clone's `origin`: push it, or name another one in the workflow"
        return
    missing = "ADDRESS by the HTTPS address of Sightline's repository"
    if not origin.commit:
        missing += ", and COMMIT by one of its commits"
    yield f"in the workflow, replace {missing}; CI must be able to read the commit there"


def _explain_next(caveats: Sequence[str], console: Console, *, for_prometheus: bool) -> None:
    for caveat in caveats:
        console.note(caveat)
    if for_prometheus:
        console.note("next: `sightline check`, `sightline render --out rules`, load the files, `sightline doctor`")
    else:
        console.note("next: `sightline check`, then `sightline doctor` to see that the queries have data")


def _describe(
    names: Sequence[str], operation: str | None, env: str | None, environments: list[str], *, for_prometheus: bool
) -> tuple[list[Service], list[str], list[str]]:
    """Return the services, the project's environments, and notes; without `environments`, it gets that of the data."""
    usual = environments or ["prod"]
    if for_prometheus:
        return [describe_otel_service(name, usual) for name in names], usual, []
    if operation:
        return [describe_service(name, operation, usual) for name in names], usual, []
    observations = observe(names, env)
    found = [seen.envs[0] for seen in observations if seen.envs]
    environments = environments or list_paging(found)[:1] or usual
    env = env or environments[0]
    services = []
    notes = []
    for name, seen in zip(names, observations, strict=True):
        service = describe_service(
            name, seen.operation, environments, has_library=seen.has_library, is_guessed=not seen.envs
        )
        services.append(service)
        notes.append(f"{name}: {seen.note}")
        if seen.envs and normalize_tag_value(env) not in seen.envs:
            notes.append(f"{name}: no requests in env:{env}, so nothing pages there until it sends some")
        elif env == "none":
            notes.append(f"{name}: its spans have no environment; when you set DD_ENV, rename `none` in sightline.yaml")
    return services, environments, notes


def _is_for_prometheus(project: Project | None, url: str, answers: dict[str, Any]) -> bool:
    """Whether the new SLOs are for Prometheus; raise a `click.UsageError` for options that do not fit that."""
    slos = find_folder(project, "slos") if project else None
    for option in ("jaeger", "alertmanager"):
        if answers[option] and project is not None:
            raise click.UsageError(f"--{option} is only for a new project; set `{option}` in {project.file}")
        if answers[option] and not url:
            raise click.UsageError(f"--{option} needs --prometheus")
    if (
        url
        and project is not None
        and not any(env.prometheus and env.prometheus.url == url for env in project.environments)
    ):
        raise click.UsageError(f"--prometheus only starts a project; set `prometheus` in {project.file}")
    if not (slos.is_for_prometheus if slos else url):
        return False
    for option in ("discover", "operation", "combine", "notify", "notify_pages", "notify_tickets"):
        if answers[option]:
            raise click.UsageError(f"--{option.replace('_', '-')} is for Datadog, and these SLOs are for Prometheus")
    return True


def _ask(answers: dict[str, Any], folder: str, *, handles: bool) -> None:
    answers["service"] = (click.prompt("Service", default=folder, err=True),)
    if handles and not (answers["notify"] or answers["notify_pages"]):
        answers["notify"] = click.prompt("Notify (@handle)", default="", err=True).split()
        if answers["notify"] and not answers["notify_tickets"]:
            answers["notify_tickets"] = click.prompt("For tickets, notify instead", default="", err=True).split()


def _explain_routing(routing: Routing, environments: list[str]) -> Iterator[str]:
    if not routing.handles:
        return
    if quiet := sorted(set(environments) - set(list_paging(environments))):
        yield f"the alerts of {', '.join(quiet)} notify nobody; `env_vars` in the specs has the handles"
    for kind, handles in (("pages", routing.pages), ("tickets", routing.tickets)):
        if not (handles or routing.notify):
            yield f"{kind} notify nobody, because there is no --notify or --notify-{kind}"
    if routing.notify and not (routing.pages or routing.tickets):
        yield "tickets notify the same handles as pages; `ticket_alert.notify` in the specs separates them"


def _load_existing() -> Project | None:
    if (file := find_file()) is None:
        return None
    project, findings, _ = load_project()
    if project is None:
        raise SightlineError(
            "invalid project file", where=str(file), why=findings[0].message, help="correct or rename it"
        )
    return project


def _validate(answers: dict[str, Any]) -> None:
    for option, (pattern, fix) in _FORMS.items():
        given = answers[option]
        for value in (given,) if isinstance(given, str) else given or ():
            if not re.fullmatch(pattern, value):
                raise click.BadParameter(f"{value!r}: {fix}", param_hint=f"--{option.replace('_', '-')}")


def _connect(console: Console) -> Session:
    from sightline_datadog.session import open_session

    return open_session(console, project="", cache=False)


def _discover(
    answers: dict[str, Any], env: str | None, session: Session, console: Console, *, is_new: bool
) -> tuple[list[Service], str, ExitCode]:
    """Return the services with their suggested specs, their environment, and the exit code.

    Only in a new project do callers page for their callees, since existing specs may not page at all.
    """
    from sightline_slo.commands.suggest import find_exit_code, print_summary
    from sightline_slo.suggestions.services import suggest

    result = suggest(
        session.transport,
        now=int(time.time()),
        env=env or None,
        services=answers["service"],
        notify=answers["notify"],
        operation=answers["operation"],
        env_variable=True,
        page_once=is_new,
        tell=session.tell,
    )
    print_summary(result, console)
    services = [Service(spec.service, spec.name, spec.operation, spec.text) for spec in result.specs]
    return services, result.env or "", find_exit_code(result, named=bool(answers["service"]))


def _write(files: dict[Path, str], console: Console, unchecked: list[str] | None = None, *, as_json: bool) -> int:
    data: dict[str, list[str]] = {"written": [], "kept": []}
    if unchecked is not None:
        data["unchecked"] = unchecked
    for path, text in files.items():
        written = write_new(path, text)
        data["written" if written else "kept"].append(str(path))
        console.note(f"wrote {path}" if written else f"kept {path}, which exists")
    if as_json:
        console.out(dumps(envelope(data)), end="")
    return ExitCode.OK
