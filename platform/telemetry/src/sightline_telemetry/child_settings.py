"""Hands the settings to child processes that are spawned: unlike forked ones, they begin with an empty memory.

Most programs configure telemetry below `if __name__ == "__main__"`, which a spawned child of `multiprocessing` skips.
"""

from collections.abc import Callable
from multiprocessing import current_process
from typing import Any

from sightline_telemetry.settings import Settings

_CHILD_SETTINGS_KEY = "sightline"


class ChildSettings:
    """Settings that call `inherit` when they are unpickled, which happens at the start of a child."""

    def __init__(self, inherit: "Callable[[Settings], ChildSettings]", settings: Settings) -> None:
        self._inherit = inherit
        self._settings = settings

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle the call."""
        return self._inherit, (self._settings,)


def pass_to_children(settings: ChildSettings) -> None:
    """Pass the settings to all children that this process starts from now on.

    Most programs configure telemetry below `if __name__ == "__main__"`, which a spawned child of `multiprocessing`
    skips. Unlike a forked one, it inherits no memory.
    """
    # The dictionary that `multiprocessing` copies into each child, for its own keys. There is no public one.
    shared = getattr(current_process(), "_config", None)
    if isinstance(shared, dict):
        shared[_CHILD_SETTINGS_KEY] = settings
