"""The files of `sightline init`: their paths and texts. Each value is quoted for the language of its file."""

import os
import re
import textwrap
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import yaml

from sightline_core.errors import SightlineError
from sightline_core.git import name_repository, query_git
from sightline_core.installation import DISTRIBUTION
from sightline_core.origin import Origin
from sightline_core.project.model import Part, Project
from sightline_core.project.reader import read_project
from sightline_core.project.spec import NAME
from sightline_core.yaml_writer import format_list, format_string
from sightline_dashboards._discovery.proposals import Proposal, propose_basics, quote, write_call
from sightline_datadog.documents import Kind
from sightline_datadog.scopes import COMMAND_SCOPES, list_kind_scopes
from sightline_slo.suggestions.env_handles import list_paging

_FOLDERS = ("slos", "dashboards")
_WORKFLOW_KINDS = (Kind.SLO, Kind.MONITOR, Kind.DASHBOARD, Kind.METRIC)
_ITEM_INDENT = " " * 8
_GUESS = (
    "# GUESSED: with a wrong operation there is no data, and nothing pages. Once the service has had requests,",
    "# `sightline slo suggest` prints its operation. Write that into the service's SLO and into its dashboard.",
)


@dataclass(frozen=True, slots=True)
class Service:
    """A service in APM, and the text of its SLO spec; `name` is that of its files and keys.

    `proposals` are the widgets that were discovered; without any, its dashboard gets the basic ones.
    `is_guessed` is about its operation.
    """

    service: str
    name: str
    operation: str
    spec: str
    proposals: tuple[Proposal, ...] = ()
    is_guessed: bool = False


def to_name(text: str) -> str:
    """Return a text with only lower-case letters, digits and hyphens."""
    return re.sub(r"[^a-z0-9]+", "-", text.lower()).strip("-")


def name_project() -> str:
    """Return a name for a project in the working directory: its repository's, and its path there.

    A folder such as `monitoring` exists in many repositories, whose pushes would own each other's objects.
    """
    here = Path()
    repository = name_repository(here) or query_git(here, "rev-parse", "--show-toplevel") or Path.cwd()
    return to_name(f"{Path(repository).name}/{query_git(here, 'rev-parse', '--show-prefix')}") or "service"


def render_project(
    name: str, environments: Sequence[str], slos: str, dashboards: str, prometheus: str = "", *, servers: str = ""
) -> str:
    """Return a project file; `environments` are values of the tag `env`.

    With a URL, it is for that Prometheus, and has the text of its other `servers`.
    """
    lines = [
        f"  {format_string(env)}: {{}}"
        if re.fullmatch(NAME, env)
        else f"  {format_string(to_name(env) or 'default')}: {{vars: {{env: {format_string(env)}}}}}"
        for env in environments
    ]
    quoted = _quote(name=name, slos=slos, dashboards=dashboards, source=f"{name}/dashboards", url=prometheus)
    template = "prometheus-project" if prometheus else "project"
    return _render(template, environments="\n".join(lines), servers=servers, **quoted)


def _render_servers(jaeger: str | None, alertmanagers: Sequence[str]) -> str:
    lines = [f"jaeger:\n  url: {format_string(jaeger)}" if jaeger else "# jaeger: {url: http://localhost:16686}"]
    lines.append("alertmanager:" if alertmanagers else "# alertmanager: {url: http://localhost:9093}")
    lines += [f"  - url: {format_string(url)}" for url in alertmanagers]
    return "\n".join(lines)


def describe_service(
    service: str, operation: str, envs: Sequence[str], *, has_library: bool = False, is_guessed: bool = False
) -> Service:
    """Return a service with one SLO to start from; `envs` are the project's values of the tag `env`."""
    name = to_name(service)
    kind = "http:  # without load tests and journeys" if has_library else "apm:"
    fields = [f"service: {format_string(service)}", "env: ${env}"]
    if not has_library:
        fields += _GUESS if is_guessed else ()
        fields.append(f"operation: {format_string(operation)}")
    sli = textwrap.indent("\n  ".join([kind, *fields]), " " * 6)
    quoted = _quote(name=name, alert=f"{service} availability in ${{env}}")
    # `http` is also tested for Prometheus.
    spec = _render("slo", sli=sli, tests=_render_tests(envs, "17m" if has_library else "15m"), **quoted)
    return Service(service, name, operation, spec, is_guessed=is_guessed)


def describe_otel_service(service: str, envs: Sequence[str]) -> Service:
    """Return a service with one SLO for Prometheus. Few servers have a label for the only environment."""
    name = to_name(service)
    quoted = _quote(name=name, service=service, impact=f"Requests to {service} fail.")
    env = "env: ${env}" if len(envs) > 1 else "# env: ${env}  # if the server has other environments too"
    # Prometheus waits a minute longer for a late scrape.
    spec = _render("prometheus-slo", env=env, tests=_render_tests(envs, "17m"), **quoted)
    return Service(service, name, "", spec)


def _render_tests(envs: Sequence[str], silence: str) -> str:
    return _render("slo-tests", paging=format_list(list_paging(envs)), silence=silence).rstrip("\n")


def render_dashboard(service: Service, *, with_slo: bool) -> str:
    """Return the dashboard of a service."""
    names = [slo["name"] for slo in yaml.safe_load(service.spec)["slos"]] if with_slo else []
    groups: dict[str, list[str]] = {}
    for name in names:
        arguments = [quote(name.title()), quote(f"{service.name}-{name}")]
        groups.setdefault("SLOs", []).append(write_call("slo", arguments, _ITEM_INDENT, ","))
    for proposal in service.proposals or propose_basics(service.operation):
        groups.setdefault(proposal.group, []).append(proposal.write(_ITEM_INDENT))
    return _render(
        "dashboard",
        imports="from sightline_dashboards.widgets import slo\n" if names else "",
        name=quote(service.name),
        title=quote(f"{service.service} (${{env}})"),
        service=write_call("service = Service", [quote(service.service), 'env="${env}"']),
        guess="".join(f"{line}\n" for line in _GUESS if service.is_guessed),
        groups="".join(_render_group(title, calls) for title, calls in groups.items()),
    )


def _render_group(title: str, calls: Sequence[str]) -> str:
    items = "\n".join(calls)
    return f"    {quote(title)}: [\n{items}\n    ],\n"


def render_workflow(
    name: str, environments: Sequence[str], *, branch: str, folder: str, requirement: str, prometheus: bool = False
) -> str:
    """Return the GitHub workflow of the project in `folder` of its repository."""
    quoted = _quote(name=name, branch=branch, folder=folder, requirement=requirement)
    template = "prometheus-workflow" if prometheus else "workflow"
    reading = _list_scopes([*list_kind_scopes(_WORKFLOW_KINDS, "GET"), *COMMAND_SCOPES["doctor"]])
    kinds = [*list_kind_scopes(_WORKFLOW_KINDS, "GET"), *list_kind_scopes(_WORKFLOW_KINDS, "POST")]
    writing = _list_scopes([*kinds, *COMMAND_SCOPES["push"]])
    return _render(
        template, environments=format_list(environments), reading_scopes=reading, writing_scopes=writing, **quoted
    )


def _list_scopes(scopes: Sequence[str]) -> str:
    """Return them for a comment, whose first line has begun."""
    return "\n#   ".join(textwrap.wrap(" ".join(dict.fromkeys(scopes)), 116))


def _quote(**values: str) -> dict[str, str]:
    return {key: format_string(text) for key, text in values.items()}


def _render(template: str, **values: str) -> str:
    text = (Path(__file__).with_name("templates") / f"{template}.tmpl").read_text(encoding="utf-8")
    return re.sub(r"<<(\w+)>>", lambda match: values[match[1]], text)


def start_project(
    name: str,
    environments: Sequence[str],
    prometheus: str = "",
    jaeger: str | None = None,
    alertmanagers: Sequence[str] = (),
) -> Project:
    """Return a project for the working directory. Folders that exist stay out of it: their files would be pushed.

    Raises:
        SightlineError: the names give no valid file.
    """
    prefix = "sightline/" if any(map(os.path.lexists, _FOLDERS)) else ""
    slos, dashboards = (prefix + folder for folder in _FOLDERS)
    text = render_project(
        name, environments, slos, dashboards, prometheus, servers=_render_servers(jaeger, alertmanagers)
    )
    project, findings = read_project(text, Path("sightline.yaml"))
    if project is None:
        fix = findings[0].help if prometheus else "choose another --name or --env"
        raise SightlineError("cannot start a project", why=findings[0].message, help=fix)
    return project


def find_folder(project: Project, area: str) -> Part | None:
    """Return the project's first folder of an area, to which `init` adds files."""
    return next((part for part in project.parts if part.area == area and not part.path.is_file()), None)


def list_service_files(project: Project, services: Sequence[Service]) -> Iterator[tuple[Path, str]]:
    """Yield the spec and the dashboard of each service, in the project's first folders for them.

    Raises:
        SightlineError: the project has no place for such a spec.
    """
    slos, dashboards = (find_folder(project, area) for area in _FOLDERS)
    if slos is None or "env" not in project.environments[0].variables:
        fix = "add a folder as `slos:`" if slos is None else "add `vars: {env: …}`"
        raise SightlineError("cannot add a service to the project", where=str(project.file), help=fix)
    for service in services:
        spec = slos.path / f"{service.name}.yaml"
        yield spec, service.spec
        if dashboards is not None and not slos.is_for_prometheus:
            with_slo = dashboards.owner == slos.owner and not os.path.lexists(spec)
            yield name_dashboard(dashboards, service), render_dashboard(service, with_slo=with_slo)


def name_dashboard(dashboards: Part, service: Service) -> Path:
    """Return the file of a service's dashboard."""
    return dashboards.path / f"{service.name.replace('-', '_')}_overview.py"


def build_workflow(project: Project, origin: Origin) -> tuple[Path, str]:
    """Return the workflow of a project in the working directory; GitHub only reads it at the repository's root."""
    here = Path()
    folder = query_git(here, "rev-parse", "--show-prefix").rstrip("/")
    branch = query_git(here, "symbolic-ref", "--short", "refs/remotes/origin/HEAD").removeprefix("origin/")
    if not branch:
        # Not the current branch, which may be that of a feature.
        branch = query_git(here, "branch", "--list", "--format=%(refname:short)", "main", "master").partition("\n")[0]
    name = f"sightline-{project.name}" if folder else "sightline"
    prometheus = project.environments[0].prometheus is not None
    # With `browser`, the workflow goes on working when journeys or probes are added.
    extras = "browser" if prometheus else "browser,datadog"
    text = render_workflow(
        name,
        [env.name for env in project.environments],
        branch=branch or "main",
        folder=folder or ".",
        requirement=f"{DISTRIBUTION}[{extras}] @ git+{origin.address or 'ADDRESS'}@{origin.commit or 'COMMIT'}",
        prometheus=prometheus,
    )
    return Path(query_git(here, "rev-parse", "--show-cdup"), ".github/workflows", f"{name}.yml"), text
