"""Which Prometheus servers a command asks, and which of their SLOs are those of the specs."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from sightline_core.console import Console
from sightline_core.diagnostics import Span
from sightline_core.errors import SightlineError
from sightline_core.lookup_indexes import group_by
from sightline_core.project.discovery import find_valid_project
from sightline_core.project.model import Environment, Project
from sightline_slo.commands._options import parse_variables
from sightline_slo.commands._slo_selection import Selection, contains, declare
from sightline_slo.model import Backend, Slo
from sightline_slo.status.model import SloStatus
from sightline_slo.status.prometheus_api import IN_PROJECT, NAME_SERVER, PrometheusApi, choose_server
from sightline_slo.status.prometheus_slos import RecordedSlo, list_recorded


@dataclass(frozen=True, slots=True)
class Found:
    """The selected SLOs of a server, and the declared ones whose rules it does not evaluate, and all their specs."""

    api: PrometheusApi
    slos: Sequence[RecordedSlo]
    missing: Sequence[SloStatus]
    specs: Sequence[Slo] = ()


def find_slos(selection: Selection, console: Console, now: int) -> Iterator[Found]:
    """Yield what each server has: that of --prometheus, else those of the environments with SLOs for Prometheus.

    Raises:
        SightlineError: a server is not named or did not answer, or the specs have errors.
    """
    if selection.prometheus:
        yield _find_at_url(selection, selection.prometheus, console, now)
        return
    by_server = group_by(_list_environments(selection, console), lambda env: choose_server(None, env))
    selection = replace(selection, backend=Backend.PROMETHEUS)
    for server, environments in by_server.items():
        api = PrometheusApi(server, IN_PROJECT)
        specs = [slo for env in environments for slo in compile_selected(selection, env, console)]
        yield Found(api, *_match(selection, list_recorded(api, now), specs), specs)


def _list_environments(selection: Selection, console: Console) -> Iterator[Environment]:
    for env in selection.choice.environments:
        parts = [part for part in selection.list_parts(env) if part.is_for_prometheus]
        if not parts or (selection.reads_datadog and not selection.is_in_parts()):
            continue
        if env.prometheus is not None or not selection.reads_datadog:
            yield env
            continue
        for part in parts:
            console.warn(f"left out the SLOs of {part.path}; read them with --prometheus, or {NAME_SERVER}")


def _find_at_url(selection: Selection, url: str, console: Console, now: int) -> Found:
    environments = selection.choice.environments
    # `select` has already warned of an invalid file.
    project = selection.choice.project or find_valid_project(lambda _warning: None)
    servers = {choose_server(url, env) for env in environments or (project.environments if project else ())}
    api = PrometheusApi(servers.pop() if len(servers) == 1 else url)
    if not selection.specs:
        recorded = [slo for slo in list_recorded(api, now) if selection.place(slo.describe())]
        # All SLOs of the server are read. Those of a project around can be counted by their specs.
        specs = _compile_project(selection, project, console) if project else []
        known, _ = _match(selection, recorded, specs)
        by_labels = {id(slo.labels): slo for slo in known}
        return Found(api, [by_labels.get(id(slo.labels), slo) for slo in recorded], (), specs)
    specs = [slo for env in environments or (None,) for slo in compile_selected(selection, env, console)]
    slos, missing = _match(selection, list_recorded(api, now), specs)
    if len(environments) > 1:  # the URL may stand for one of them
        keys = {slo.key for slo in slos}
        missing = [status for status in missing if status.key not in keys]
    return Found(api, slos, missing, specs)


def compile_selected(selection: Selection, env: Environment | None, console: Console) -> list[Slo]:
    """Return the selected SLOs of an environment, with the options of their parts if the project names them."""
    project = selection.choice.project
    parts = selection.list_parts(env) if env else []
    is_named = selection.is_in_parts() and any(part.is_for_prometheus for part in parts)
    if project is None or env is None or not is_named:
        return list(selection.compile_specs(env, console))
    return _compile_parts(selection, project, replace(env, parts=tuple(parts)))


def _compile_parts(selection: Selection, project: Project, env: Environment) -> list[Slo]:
    """Return the SLOs of the selected files. An error in another file does not stop them."""
    # Loaded here, because the status of SLOs in Datadog needs no compiler.
    from sightline_slo.project_parts import compile_prometheus_slos

    def is_selected(span: Span | None) -> bool:
        return span is None or not selection.specs or any(contains(spec, span.file) for spec in selection.specs)

    env = replace(env, variables={**env.variables, **parse_variables(selection.variables)})
    return compile_prometheus_slos(env, project.file.parent, is_selected)


def _compile_project(selection: Selection, project: Project, console: Console) -> list[Slo]:
    """Return the SLOs of a project that the command does not depend on; none if it has errors."""
    try:
        environments = selection.choice.environments or project.environments
        return [slo for env in environments for slo in _compile_parts(selection, project, env)]
    except SightlineError as error:
        console.warn(f"only the recorded series are read: {error.message}: {error.where}")
        return []


def _match(
    selection: Selection, recorded: Sequence[RecordedSlo], specs: Sequence[Slo]
) -> tuple[list[RecordedSlo], list[SloStatus]]:
    """Return the recorded SLOs of these specs, and the status of each spec that has none."""
    placed = [(slo, status) for slo in recorded if (status := selection.place(slo.describe(), has_specs=True))]
    by_key = group_by(placed, lambda pair: pair[0].key)
    matches: list[tuple[RecordedSlo, Slo]] = []
    missing = []
    for spec in specs:
        declared = declare(spec, Backend.PROMETHEUS)
        candidates = [slo for slo, status in by_key.get(spec.key, ()) if _is_declared_as(slo, status, declared)]
        exact = [slo for slo in candidates if slo.environment == spec.environment]
        matches += [(slo, spec) for slo in exact or candidates]
        if not candidates:
            missing.append(declared)
    # Series without an environment may fit the specs of several. Which of these they measure is not known.
    copies = group_by(matches, lambda pair: id(pair[0])).values()
    return [replace(same[0][0], spec=same[0][1]) if len(same) == 1 else same[0][0] for same in copies], missing


def _is_declared_as(slo: RecordedSlo, placed: SloStatus, declared: SloStatus) -> bool:
    """Our own label decides alone, because a label `env` may be an external one."""
    if slo.environment and declared.environment:
        return slo.environment == declared.environment
    return placed.is_declared_as(declared)
