"""Chooses the tag `env` of a runner. If its monitors read another one, an outage sends no page."""

import os
import re
from collections import ChainMap
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.project.discovery import find_valid_project, is_project_file, list_candidates
from sightline_core.project.model import Project
from sightline_core.project.spec import JourneysSpec
from sightline_datadog.names import normalize_tag
from sightline_datadog.sent_env import (
    ProjectTag,
    SentEnv,
    announce_env,
    choose_env,
    list_environment_tags,
    list_monitored_tags,
)
from sightline_synthetics.telemetry import SERVICE
from sightline_telemetry.settings import from_env, read_env_variables

if TYPE_CHECKING:
    from sightline_core.console import Console

ENV_VARIABLE = "SIGHTLINE_ENV"
_VALID_ENV = re.compile(r"[a-z0-9]([a-z0-9_./-]{0,98}[a-z0-9])?")


@dataclass(frozen=True, slots=True)
class RunnerTags:
    """The project of a runner, the tags that the monitors of its checks read, and those that count its location."""

    project: Project | None
    monitored: list[ProjectTag]
    located: list[ProjectTag]

    @classmethod
    def find(cls, directory: Path, location: str, console: Console) -> RunnerTags:
        """Read the project around the directory of the checks, else that around the working directory.

        An empty `location` stands for any.
        """
        if any(map(is_project_file, list_candidates(directory))):
            project = find_valid_project(console.warn, directory)
        else:
            project = find_valid_project(console.warn)
        if project is None:
            return cls(None, [], [])
        parts = _list_parts(project, directory)
        if not parts:
            written = list_monitored_tags(project, SERVICE)
            return cls(project, written, written)
        located = [tag for tag, spec in parts if not location or not spec.locations or location in spec.locations]
        return cls(project, [tag for tag, _ in parts], located)

    def choose(self, option: str, environ: Mapping[str, str]) -> SentEnv:
        """Return the choice of `--env`, the variables, the monitors, the project's only environment, or the default.

        It is only left open among the tags of monitors.

        Raises:
            SightlineError: `option` cannot be a tag.
        """
        tags = self.monitored or list_environment_tags(self.project)
        if not option:
            tags = self.located or tags
        elif not any(tag.environment == option for tag in tags):
            option = normalize_env(option)
        chosen = choose_env(tags, option=option, variable=read_env_variables(environ))
        if chosen.value or (chosen.possible and self.monitored):
            return chosen
        return SentEnv(from_env(SERVICE, environ).env, "the default")

    def announce(self, chosen: SentEnv, console: Console, fix: str) -> None:
        """Print the choice, and warn if no monitor of the project would see the runs."""
        announce_env(chosen, self.monitored, console, reader="monitor", fix=fix)
        if self.project and not self.monitored:
            file = self.project.file
            console.warn(f"no monitor of the project reads these runs: add `journeys:` to {file}, and push it")
        elif chosen.is_among(self.monitored) and not chosen.is_among(self.located):
            console.warn("no monitor of the project reads this location: give --location one of its `locations`")


def _list_parts(project: Project, directory: Path) -> list[tuple[ProjectTag, JourneysSpec]]:
    """Return the tag and the options of the project's `journeys` that have this directory, else of all."""
    everywhere = []
    here = []
    for env in project.environments:
        for part in env.parts:
            if isinstance(part.spec, JourneysSpec):
                everywhere.append((ProjectTag(env.name, part.spec.env), part.spec))
                if os.path.realpath(part.path) == os.path.realpath(directory):
                    here.append(everywhere[-1])
    return here or everywhere


def tag_runs(option: str, directory: Path, location: str, console: Console) -> Mapping[str, str]:
    """Print the environment of a runner, and return the process's variables with it.

    Raises:
        SightlineError: `option` is invalid, or several environments remain possible.
    """
    tags = RunnerTags.find(directory, location, console)
    chosen = tags.choose(option, os.environ)
    if chosen.possible:
        raise SightlineError(
            chosen.describe_doubt(),
            where=str(tags.project.file) if tags.project else "",
            why="only the monitors of the runs' environment can page for them",
            help="choose one: " + " or ".join(f"--env {value}" for value in chosen.possible),
        )
    tags.announce(chosen, console, "--env")
    return ChainMap({ENV_VARIABLE: chosen.value}, os.environ)


def normalize_env(name: str) -> str:
    """Return the value of the tag `env` as the intake stores it.

    Raises:
        SightlineError: a monitor's query could not have it.
    """
    stored = normalize_tag(f"env:{name}").partition(":")[2]
    if not _VALID_ENV.fullmatch(stored):
        raise SightlineError(
            "invalid name of an environment", where=f"--env {name}", help="use at most 100 letters, digits and _ . / -"
        )
    return stored
