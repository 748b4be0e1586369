"""Creates the objects that a command needs from the flags: filters, alert windows, plugins and the generator."""

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_slo.sloth.generator import Generator
from sightline_slo.sloth.go import formats
from sightline_slo.sloth.model import DEFAULT_PERIOD_MS, PluginUse, SlothError, Windows
from sightline_slo.sloth.plugins import Repository
from sightline_slo.sloth.specs import paths, windows
from sightline_slo.sloth.specs.loader import Loader

if TYPE_CHECKING:
    from sightline_slo.sloth.command.flags import Values

DEFAULT_VERSION = "dev"


def version(environment: Mapping[str, str]) -> str:
    """Return Sloth's version for rule files: `dev`, or the value of `SIGHTLINE_SLOTH_VERSION`."""
    return environment.get("SIGHTLINE_SLOTH_VERSION") or DEFAULT_VERSION


@dataclass(frozen=True, slots=True)
class Settings:
    """The objects that all specs of a run share."""

    generator: Generator
    loader: Loader
    repository: Repository
    catalogue: Mapping[int, Windows]

    @classmethod
    def of(cls, values: Values, environment: Mapping[str, str]) -> Settings:
        """Load the alert windows and the plugins.

        Raises:
            SlothError: one of them is missing or invalid.
        """
        period_ms, uses = _period_ms(values), [_use(text) for text in values.lists.get("slo-plugins", [])]
        directory = values.texts.get("slo-period-windows-path")
        catalogue = windows.read_catalogue(Path(directory)) if directory else windows.built_in()
        if period_ms not in catalogue:
            raise SlothError(
                "could not create Prometheus SLO generator: invalid default slo period: "
                f"window period {formats.format_ms(period_ms)} missing"
            )
        repository = Repository([Path(path) for path in values.lists.get("plugins-path", [])])
        generator = Generator(
            catalogue,
            repository,
            version(environment),
            extra_labels=values.maps.get("extra-labels"),
            command_plugins=uses,
            default_plugins=not values.flags.get("disable-default-slo-plugins"),
        )
        return cls(generator, Loader(period_ms, repository.sli), repository, catalogue)


def filters(values: Values) -> tuple[re.Pattern[str] | None, re.Pattern[str] | None]:
    """Return the patterns of `--fs-exclude` and `--fs-include`.

    Raises:
        SlothError: one of them is invalid.
    """
    texts = values.texts
    return (
        paths.compile_filter(texts.get("fs-exclude", ""), "exclude"),
        paths.compile_filter(texts.get("fs-include", ""), "include"),
    )


def _period_ms(values: Values) -> int:
    try:
        return formats.parse_duration(values.texts.get("default-slo-period", "")) or DEFAULT_PERIOD_MS
    except formats.DurationError as error:
        raise SlothError(f"invalid SLO period duration: {error}") from error


def _use(text: str) -> PluginUse:
    value = _json(text)
    if isinstance(value, dict):
        plugin, priority = value.get("id") or "", value.get("priority") or 0
        if isinstance(plugin, str) and isinstance(priority, int) and not isinstance(priority, bool):
            return PluginUse(plugin, value.get("config"), priority)
    raise SlothError(
        f"could not load slo plugin declarations: could not load cmd plugin json config {formats.quote(text)}"
    )


def _json(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        return None
