"""Which SLOs `status`, `gate` and `report` are about: the options, the project's environments, and the specs."""

import os
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from sightline_core.commands import FIND_DECLARED
from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.project.choice import Choice, choose
from sightline_core.project.discovery import find_project, find_valid_project
from sightline_core.project.model import Environment, Part
from sightline_slo.commands._options import parse_variables, read_and_compile
from sightline_slo.model import Backend, Slo
from sightline_slo.status.model import SloStatus, State, find_env, tag_value

_NOT_FOUND = "SLO not found; push it first"
_NOT_LOADED = "SLO not found; load its rules into Prometheus, and wait for their first evaluation"


@dataclass(frozen=True, slots=True)
class Selection:
    """The options of a command, and the environments that they leave."""

    specs: tuple[str, ...]
    variables: tuple[str, ...]
    owner: str | None
    backend: Backend
    choice: Choice
    prometheus: str | None = None

    @property
    def reads_datadog(self) -> bool:
        """Whether Datadog may have some of the SLOs. It has none of a project that is only for Prometheus."""
        parts = [part for env in self.choice.environments for part in self.list_parts(env)]
        return self.backend is Backend.DATADOG and not (parts and all(part.is_for_prometheus for part in parts))

    def list_parts(self, env: Environment) -> list[Part]:
        """Return the parts of an environment that may have the selected SLOs."""
        parts = _list_parts(env, self.specs) or env.parts
        return [part for part in parts if part.area != "dashboards" and self.owner in {None, part.owner}]

    @property
    def owners(self) -> list[str]:
        """The project names to read in Datadog; none means all."""
        return [self.owner] if self.owner else [owner for env in self.choice.environments for owner in env.owners]

    def place(self, status: SloStatus, *, has_specs: bool = False) -> SloStatus | None:
        """Return a status with the name of its environment; None if it belongs to one that is not chosen.

        `has_specs` says that it will be compared with specs, even if the command names none.
        """
        has_specs = has_specs or bool(self.specs)
        project, chosen = self.choice.project, self.choice.environments
        if self.backend is Backend.DATADOG:
            env = project.find_environment(status.project) if project else None
            if chosen or env:
                return replace(status, environment=env.name) if env and env in chosen else None
        elif status.environment:
            wanted = self.choice.names or [parse_variables(self.variables).get("env", status.environment)]
            return status if has_specs or status.environment in wanted else None
        elif project and status.env:
            env = next(
                (env for env in project.environments if env.variables.get("env", "").lower() == status.env), None
            )
            if env:
                return replace(status, environment=env.name) if env in chosen else None
        only = self.choice.only
        # Specs say for themselves what they measure: see `is_declared_as`.
        tag = only.variables.get("env") if only else parse_variables(self.variables).get("env")
        if tag and status.env not in {"", tag.lower()} and not (has_specs or status.project == self.owner):
            return None
        return replace(status, environment=only.name) if only else status

    def list_declared(self, console: Console) -> list[SloStatus]:
        """Return the SLOs for Datadog of the specs, else of the chosen environments, as not found.

        Raises:
            SightlineError: the files have errors.
        """
        if self.choice.environments and self.is_in_parts():
            read: set[str] = set()
            statuses = [
                status for env in self.choice.environments for status in self._compile_parts(env, console, read)
            ]
            for spec in self.specs:
                if not any(_overlap(spec, file) for file in read):
                    raise SightlineError("no SLO of the project is declared here", where=spec, help="correct the path")
            return statuses
        environments = self.choice.environments or (None,)
        return [
            replace(declare(slo, Backend.DATADOG), project=self.owner or "", environment=env.name if env else "")
            for env in environments
            if self.specs
            for slo in self.compile_specs(env, console)
        ]

    def is_in_parts(self) -> bool:
        """Whether the chosen environments name all the specs."""
        parts = [part for env in self.choice.environments for part in env.parts]
        return all(Path(spec).exists() and any(_overlap(spec, part.path) for part in parts) for spec in self.specs)

    def _compile_parts(self, env: Environment, console: Console, read: set[str]) -> Iterator[SloStatus]:
        """Compile as a push does, so that the parts' options and the SLOs of journeys count.

        `read` gets the files of the SLOs, and the paths of the parts that are left out.
        """
        from sightline_datadog.documents import Kind
        from sightline_datadog.evaluate.metric_slo import TIMEFRAMES

        variables = {**env.variables, **parse_variables(self.variables)}
        for part in _list_parts(env, self.specs):
            if part.area == "dashboards" or self.owner not in {None, part.owner}:
                read.add(str(part.path))
                continue
            if part.is_for_prometheus:
                read.add(str(part.path))
                continue
            alone = replace(env, parts=(part,), gates=(), variables=variables)
            documents = FIND_DECLARED.load()(self.choice.project, alone, part.owner)
            if documents is None and self.owner and not self.specs:
                console.warn(f"not checked whether the SLOs of {part.path} are pushed: they have errors")
                continue
            if documents is None:
                raise SightlineError(f"the {part.area} have errors", where=str(part.path), help="run `sightline check`")
            whole = not self.specs or any(contains(spec, part.path) for spec in self.specs)
            for slo in documents:
                if slo.kind is Kind.SLO and (whole or any(contains(spec, slo.span.file) for spec in self.specs)):
                    read.add(str(part.path) if whole else slo.span.file)
                    tags = tuple(slo.body.get("tags") or ())
                    yield SloStatus(
                        slo.key,
                        tag_value(tags, "service"),
                        str(slo.body.get("name")),
                        TIMEFRAMES.get(slo.body.get("timeframe"), 0),
                        slo.body.get("target_threshold") or 0,
                        State.NO_DATA,
                        tags=tags,
                        note=_NOT_FOUND,
                        project=part.owner,
                        environment=env.name,
                        found=False,
                    )

    def compile_specs(self, env: Environment | None, console: Console) -> Iterator[Slo]:
        """Yield the SLOs of the specs that the backend measures, with the variables of an environment.

        Raises:
            SightlineError: the files have errors.
        """
        result = read_and_compile(self.specs, self.variables, environment=env)
        if result.broken:
            where = ", ".join(self.specs)
            raise SightlineError("the specs have errors", where=where, help="run `sightline slo validate`")
        for slo in result.slos:
            if self.backend in slo.sli:
                yield slo
            else:
                console.warn(f"left out {slo.key}, which has no queries for {self.backend}")


def declare(slo: Slo, backend: Backend) -> SloStatus:
    """Return the status of an SLO that the backend does not have."""
    tags = tuple(sorted(f"{key}:{value}" for key, value in slo.labels.items()))
    return SloStatus(
        slo.key,
        slo.service,
        slo.name,
        slo.period_s,
        slo.objective,
        State.NO_DATA,
        tags=tags,
        note=_NOT_FOUND if backend is Backend.DATADOG else _NOT_LOADED,
        environment=slo.environment,
        env=find_env(tags, " ".join(query.text for query in slo.sli[backend].queries)),
        found=False,
    )


def select(
    specs: tuple[str, ...], variables: tuple[str, ...], owner: str | None, env: str | None, prometheus: str | None
) -> Selection:
    """Return what SPECS, --var, --project, --env and --prometheus select.

    Raises:
        SightlineError: the project file is invalid, or the options do not fit it.
    """
    if env is None and not specs and (owner or prometheus):
        project = find_valid_project(Console.detect().warn)
    else:
        project = (find_project(Path(specs[0])) if specs else None) or find_project()
    tag = parse_variables(variables).get("env", "")
    backend = Backend.PROMETHEUS if prometheus else Backend.DATADOG
    # Specs that the project does not name are pushed by other means, under a name of their own.
    foreign = project and specs and not any(_overlap(spec, part.path) for spec in specs for part in project.parts)
    if env is None and not owner and (foreign or (prometheus and not (specs or tag))):
        project = None
    choice = choose(project, env, owner=owner, tag=tag)
    if specs and (having := tuple(candidate for candidate in choice.environments if _list_parts(candidate, specs))):
        choice = replace(choice, environments=having)
    if prometheus and env and choice.only and not specs:
        specs = tuple(str(part.path) for part in choice.only.parts if part.is_for_prometheus)
    return Selection(specs, variables, owner or None, backend, choice, prometheus or None)


def _list_parts(env: Environment, specs: tuple[str, ...]) -> list[Part]:
    return [part for part in env.parts if not specs or any(_overlap(spec, part.path) for spec in specs)]


def contains(folder: str | Path, path: str | Path) -> bool:
    """Whether a path is a folder, or is in it."""
    return Path(os.path.realpath(path)).is_relative_to(os.path.realpath(folder))


def _overlap(one: str | Path, other: str | Path) -> bool:
    return contains(one, other) or contains(other, one)
