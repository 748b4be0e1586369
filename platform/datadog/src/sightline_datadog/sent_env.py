"""Chooses the tag `env` of a command that sends telemetry, so that it is the one which the project reads."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.files import YAML_AND_JSON, list_below
from sightline_core.project.model import Project
from sightline_datadog import document_files
from sightline_datadog.names import normalize_tag_value

if TYPE_CHECKING:
    from sightline_core.console import Console


@dataclass(frozen=True, slots=True)
class ProjectTag:
    """A value of the tag `env` in a project, and the name of the environment that has it."""

    environment: str
    value: str


@dataclass(frozen=True, slots=True)
class SentEnv:
    """The value to send, and where it comes from. If nothing has decided, both are empty, and `possible` remain."""

    value: str = ""
    source: str = ""
    possible: tuple[str, ...] = ()

    def describe(self) -> str:
        """Return the line that a command prints."""
        return f"environment: {self.value} (from {self.source})"

    def describe_doubt(self) -> str:
        """Say which values remain possible."""
        return f"the project has several environments: {', '.join(self.possible)}"

    def require_one(self, option: str) -> None:
        """Refuse an ambiguous environment. `option` is what the user writes before its name.

        Raises:
            SightlineError: several values remain possible.
        """
        if self.possible:
            fix = "choose one: " + " or ".join(f"{option}{value}" for value in self.possible)
            raise SightlineError(self.describe_doubt(), why="monitors filter results by their `env` tag", help=fix)

    def is_among(self, tags: Iterable[ProjectTag]) -> bool:
        """Whether one of the tags has this value, as Datadog stores both."""
        return normalize_tag_value(self.value) in list_values(tags)


def choose_env(tags: Sequence[ProjectTag], *, option: str = "", variable: str = "") -> SentEnv:
    """Return the value of the option, else that of the variables, else the only one of the project.

    Args:
        tags: the values that the project knows.
        option: `--env`, which is a value, else the name of an environment, else a value that the project lacks.
        variable: what the environment variables say.
    """
    if option:
        chosen = SentEnv(option, "--env")
        named = [tag for tag in tags if tag.environment == option]
        if chosen.is_among(tags) or not named:
            return chosen
        return _choose_only(named, f"--env {option}")
    if variable:
        return SentEnv(variable, "the environment variables")
    return _choose_only(tags, "the project")


def _choose_only(tags: Sequence[ProjectTag], source: str) -> SentEnv:
    values = list_values(tags)
    if len(values) == 1:
        return SentEnv(values[0], source)
    return SentEnv(possible=values)


def list_values(tags: Iterable[ProjectTag]) -> tuple[str, ...]:
    """Return the different values, as Datadog stores them."""
    return tuple(dict.fromkeys(normalize_tag_value(tag.value) for tag in tags))


def list_environment_tags(project: Project | None) -> list[ProjectTag]:
    """Return the `${env}` of each environment that has one."""
    environments = project.environments if project else ()
    return [ProjectTag(env.name, env.variables["env"]) for env in environments if env.variables.get("env")]


def list_monitored_tags(project: Project | None, service: str) -> list[ProjectTag]:
    """Return the tags of the files under `monitors:` that have this service's tag. Unreadable files are left out."""
    found = []
    for env in project.environments if project else ():
        for part in env.parts:
            if part.area != "monitors":
                continue
            with suppress(SightlineError, OSError):
                files = list_below(part.path, YAML_AND_JSON) if part.path.is_dir() else [part.path]
                for document in document_files.read(files)[0]:
                    tags = document.with_variables(env.variables).body.get("tags")
                    found += [ProjectTag(env.name, value) for value in _list_envs(tags, service)]
    return found


def _list_envs(tags: object, service: str) -> list[str]:
    if not isinstance(tags, list) or f"service:{service}" not in tags:
        return []
    return [tag.removeprefix("env:") for tag in map(str, tags) if tag.startswith("env:")]


def announce_env(chosen: SentEnv, tags: Sequence[ProjectTag], console: Console, *, reader: str, fix: str) -> None:
    """Print the choice, and warn if there is none among several, or if the project does not read it.

    `reader` is what has the tags, such as `monitor`, and `fix` is how the user names the environment.
    """
    if chosen.possible:
        console.warn(f"{chosen.describe_doubt()}; choose one with {fix}")
    elif chosen.value:
        console.note(chosen.describe())
        if tags and not chosen.is_among(tags):
            read = ", ".join(f"env:{value}" for value in list_values(tags))
            console.warn(f"no {reader} of the project reads env:{chosen.value}, only {read}; change it with {fix}")
