"""A labelled activity, and the modules in `scenarios/` that define them."""

import importlib
import inspect
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from random import Random

from tests.secops.vault_set.world import DAY, HOUR, Activity, World

type Play = Callable[[World, Random], Activity]


@dataclass(frozen=True)
class Scenario:
    """`play` begins at the simulated time `start`. Its events must show all `actions` and `marks`."""

    name: str
    story: str
    start: float
    play: Play
    actions: tuple[str, ...]
    marks: tuple[str, ...]


def collect_into(scenarios: list[Scenario]) -> Callable[..., Callable[[Play], Play]]:
    """Return a decorator that makes a scenario of a function, with its name, and its docstring as the story."""

    def scenario(
        *, day: int, hour: float, actions: tuple[str, ...] = (), marks: tuple[str, ...] = ()
    ) -> Callable[[Play], Play]:
        def add(play: Play) -> Play:
            story = " ".join((inspect.getdoc(play) or "").split())
            name = play.__name__.replace("_", "-")
            scenarios.append(Scenario(name, story, day * DAY + hour * HOUR, play, actions, marks))
            return play

        return add

    return scenario


def list_modules() -> list[str]:
    return sorted(path.stem for path in Path(__file__).with_name("scenarios").glob("[a-z]*.py"))


def load_scenarios(module: str) -> list[Scenario]:
    return list(importlib.import_module(f"{__package__}.scenarios.{module}").SCENARIOS)
