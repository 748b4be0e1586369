"""Chooses among a project's environments by `--env`, `--project` and `--var env=`, for the commands that read data."""

from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from sightline_core.project.model import Environment, Project


@dataclass(frozen=True, slots=True)
class Choice:
    """The environments that the options leave; none outside a project, or if the options name something else."""

    project: Project | None = None
    environments: tuple[Environment, ...] = ()

    @property
    def only(self) -> Environment | None:
        """The environment, if exactly one is left."""
        return self.environments[0] if len(self.environments) == 1 else None

    @property
    def names(self) -> list[str]:
        """The names of the environments; none if the project declares no environments."""
        return [env.name for env in self.environments if env.name]

    @property
    def name(self) -> str | None:
        """The name of the only environment; None if there are none or several, or it has no name."""
        return self.names[0] if len(self.names) == 1 else None

    def describe(self) -> str:
        """Return the end of a summary, such as `, environment prod`; empty without names."""
        noun = "environment" if self.only else "environments"
        return f", {noun} {', '.join(self.names)}" if self.names else ""

    def require_one(self) -> Environment | None:
        """Return the environment; None if there is none.

        Raises:
            SightlineError: several are left.
        """
        if self.project and len(self.environments) > 1:
            fix = "choose one: " + " or ".join(f"--env {env.name}" for env in self.environments)
            raise SightlineError("the project has several environments", where=str(self.project.file), help=fix)
        return self.only


def choose(project: Project | None, name: str | None = None, *, owner: str | None = None, tag: str = "") -> Choice:
    """Return the environments that all given options agree on; without options, all of the project.

    Args:
        project: the result of `find_project`.
        name: `--env`, the name of an environment, else its `${env}`.
        owner: `--project`. One that the project does not have leaves no environment.
        tag: `--var env=`, the `${env}` of an environment, else its name. One that none has leaves no environment.

    Raises:
        SightlineError: `name` is unknown, or the options contradict each other.
    """
    if project is None:
        if name is not None:
            raise SightlineError("--env needs a project", why="no sightline.yaml was found", help="use --project")
        return Choice()
    left = project.environments
    if name is not None:
        left = tuple(env for env in left if env.name == name != "") or _with_tag(project, name) or project.select(name)
    if owner:
        left = tuple(env for env in left if owner in env.owners)
    tagged = choose_tag(project, tag)[0].environments if tag else ()
    if owner and left and tagged and not any(env in tagged for env in left):
        why = f"`{owner}` belongs to the environment {left[0].name}"
        raise SightlineError(f"--project contradicts --var env={tag}", why=why, help="use --env alone")
    # With --project alone, any other `--var env=` only sets the variable.
    if tag and (name or not owner):
        left = tuple(env for env in left if env in tagged or "env" not in env.variables)
    if name and not left:
        why = "--project or --var env= names something else"
        raise SightlineError(f"the options contradict --env {name}", why=why, help="use --env alone")
    return Choice(project, left)


def choose_tag(project: Project | None, given: str | None) -> tuple[Choice, str]:
    """Return the environments and the tag `env` to read, for commands whose `--env` may be any tag of the data.

    `given` is an environment's `${env}`, else its name, else a tag that the project does not know. Without it, the
    tag is that of the project's only environment, or empty.
    """
    if project and given and (tagged := _with_tag(project, given)):
        return Choice(project, tagged), given
    environments = project.environments if project else ()
    choice = Choice(project, tuple(env for env in environments if not given or env.name == given))
    return choice, choice.only.variables.get("env", "") if choice.only else given or ""


def _with_tag(project: Project, tag: str) -> tuple[Environment, ...]:
    return tuple(env for env in project.environments if env.variables.get("env") == tag)
