"""SLI plugins: Python files whose names end in `plugin.py`, and that return a PromQL query for an error ratio.

Their interface is described in `sightline_slo/sloth/plugins/__init__.py`. `sightline slo sloth` loads the same plugins.
"""

from collections.abc import Mapping
from functools import lru_cache
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from sightline_slo.sloth.plugins import Repository

_PREFIXES = ("could not map to model: ", "could not get plugin: ")


class PluginError(Exception):
    """A plugin does not exist, or failed."""


def make_query(
    paths: tuple[str, ...], plugin: str, meta: Mapping[str, str], labels: Mapping[str, str], options: Mapping[str, str]
) -> str:
    """Return the PromQL query that a plugin makes for an SLO.

    Raises:
        PluginError: the plugin does not exist, or failed.
        SightlineError: a path does not exist, or a file in it cannot be loaded as a plugin.
    """
    from sightline_slo.sloth.model import SlothError

    try:
        return _load_plugins(paths).sli(plugin, dict(meta), dict(labels), dict(options)).strip()
    except SlothError as error:
        message = str(error)
        for prefix in _PREFIXES:
            message = message.removeprefix(prefix)
        raise PluginError(message.removesuffix(": resource not found")) from error


@lru_cache(maxsize=4)
def _load_plugins(paths: tuple[str, ...]) -> Repository:
    from sightline_slo.sloth.model import SlothError
    from sightline_slo.sloth.plugins import Repository

    try:
        return Repository([Path(path) for path in paths])
    except SlothError as error:
        raise SightlineError("cannot load the plugins", where=", ".join(paths), why=str(error)) from error
