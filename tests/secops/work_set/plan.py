"""The chores and misuses of a set, and when they happen."""

import inspect
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from tests.secops.vault_set.world import DAY, HOUR

Play = Callable[..., Any]


@dataclass(frozen=True)
class Scenario:
    """`play` begins at the simulated time `start`. It is given a `Cluster`, or Vault's `World`."""

    name: str
    story: str
    system: str
    is_misuse: bool
    start: float
    play: Play


@dataclass
class Plan:
    """Its decorators make a scenario of a function, with its name, and its docstring as the story."""

    scenarios: list[Scenario] = field(default_factory=list)

    def chore(self, system: str, day: int, hour: float, *, is_misuse: bool = False) -> Callable[[Play], Play]:
        def add(play: Play) -> Play:
            story = " ".join((inspect.getdoc(play) or "").split())
            name = play.__name__.replace("_", "-")
            self.scenarios.append(Scenario(name, story, system, is_misuse, day * DAY + hour * HOUR, play))
            self.scenarios.sort(key=lambda scenario: scenario.start)
            return play

        return add

    def misuse(self, system: str, day: int, hour: float) -> Callable[[Play], Play]:
        return self.chore(system, day, hour, is_misuse=True)

    def on(self, system: str) -> list[Scenario]:
        return [scenario for scenario in self.scenarios if scenario.system == system]

    @property
    def days(self) -> int:
        return int(self.scenarios[-1].start // DAY) + 1
