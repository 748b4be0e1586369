"""A project, with the parts and the variables of each environment."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Span
from sightline_core.errors import SightlineError
from sightline_core.project.spec import CardinalitySpec, CoverageSpec, GateSpec, NPlusOneSpec, PartSpec, SlosSpec
from sightline_core.suggestions import suggestion

if TYPE_CHECKING:
    from sightline_core.project.moves import Move


@dataclass(frozen=True, slots=True)
class Part:
    """A file or folder of a project.

    Args:
        area: its field in the project file, such as `slos` or `vault`.
        path: relative to the working directory.
        spec: its options.
        span: its place in the project file.
        owner: the project name that marks its objects; empty if it is never pushed.
    """

    area: str
    path: Path
    spec: PartSpec
    span: Span
    owner: str = ""

    @property
    def is_for_prometheus(self) -> bool:
        """Whether it has SLOs that Prometheus evaluates. They are never pushed."""
        return isinstance(self.spec, SlosSpec) and self.spec.backend == "prometheus"


@dataclass(frozen=True, slots=True)
class PrometheusServer:
    """The fields of `prometheus`, `jaeger` or `alertmanager`, with the values of their variables."""

    url: str
    headers: tuple[tuple[str, str], ...] = ()
    token_variable: str = ""
    user: str = ""
    public_url: str | None = None


@dataclass(frozen=True, slots=True)
class Environment:
    """What one push covers. A project that declares no environment has one with an empty name.

    If `${env}` only follows from its name, `expected_envs` has the `${env}` of all environments. A spec with another
    default shows that the names may not be the team's tags. `moves` are the entries of `moved` that concern it.
    It `is_alone` if the project has no other one; `others` are those, without their own `others`.
    """

    name: str
    variables: Mapping[str, str]
    parts: tuple[Part, ...]
    gates: tuple[tuple[GateSpec, Span], ...] = ()
    expected_envs: frozenset[str] = frozenset()
    moves: tuple[Move, ...] = ()
    prometheus: PrometheusServer | None = None
    is_alone: bool = False
    prometheus_rule_labels: Mapping[str, str] = field(default_factory=dict)
    jaeger: PrometheusServer | None = None
    alertmanagers: tuple[PrometheusServer, ...] = ()
    others: tuple[Environment, ...] = field(default=(), compare=False, repr=False)

    @property
    def owners(self) -> list[str]:
        """The project names of its parts. No other environment has one of them."""
        return list(dict.fromkeys(part.owner for part in self.parts))


@dataclass(frozen=True, slots=True)
class Project:
    """A valid project file; `unmanaged` are the parts that are checked, but never pushed.

    `removed`, `repository`, `coverage`, `cardinality` and `n_plus_one` are the fields of these names.
    """

    name: str
    file: Path
    text: str
    environments: tuple[Environment, ...]
    unmanaged: tuple[Part, ...]
    removed: tuple[str, ...] = ()
    repository: str = ""
    coverage: CoverageSpec = field(default_factory=CoverageSpec)
    cardinality: CardinalitySpec = field(default_factory=CardinalitySpec)
    n_plus_one: NPlusOneSpec = field(default_factory=NPlusOneSpec)

    @property
    def parts(self) -> list[Part]:
        """The parts of all environments, and the unmanaged ones."""
        return [*(part for env in self.environments for part in env.parts), *self.unmanaged]

    def select(self, name: str | None) -> tuple[Environment, ...]:
        """Return the environment of this name; all for None.

        Raises:
            SightlineError: the name is unknown.
        """
        if name is None:
            return self.environments
        known = {env.name: env for env in self.environments if env.name}
        if name not in known:
            otherwise = f"use one of {', '.join(known)}" if known else "remove --env, or add `environments:`"
            raise SightlineError(
                f"unknown environment `{name}`", where=str(self.file), help=suggestion(name, known, otherwise)
            )
        return (known[name],)

    def find_environment(self, owner: str) -> Environment | None:
        """Return the environment that has a project name."""
        return next((env for env in self.environments if owner in env.owners), None)
