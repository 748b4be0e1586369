"""Loads plugins: those that are built into Sloth, and Python files.

Sloth's plugins in Go are not supported. Write the same plugin in a file whose name ends in `plugin.py`, in one of the
directories of `--plugins-path`:

* an SLI plugin has `SLI_PLUGIN_VERSION = "prometheus/v1"`, `SLI_PLUGIN_ID` and
  `sli_plugin(meta, labels, options) -> str`, which returns the PromQL of an error ratio;
* an SLO plugin has `PLUGIN_VERSION = "prometheus/slo/v1"`, `PLUGIN_ID` and `new_plugin(config)`, which returns a
  function `process(request, rules)` that changes the rules (both are defined in `sightline_slo.sloth.model`);
* a Kubernetes plugin has `PLUGIN_VERSION = "prometheus/k8stransform/v1"`, `PLUGIN_ID` and
  `transform(meta, results) -> list[dict]`, which returns manifests.
"""

import json
from collections.abc import Callable, Iterable
from functools import cache
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_slo.sloth.model import PluginUse, Process, SliPlugin, SlothError

if TYPE_CHECKING:
    from sightline_slo.sloth.plugins.discovery import PluginIndex


__all__ = ["BUILT_IN", "PROMETHEUS_RULE", "Process", "Repository", "SliPlugin"]

PROMETHEUS_RULE = "sloth.dev/k8stransform/prom-operator-prometheus-rule/v1"
_CORE = ("validate", "sli_rules", "metadata_rules", "alert_rules", "noop", "debug")
_CONTRIB = (
    "denominator_corrected_rules",
    "error_budget_exhausted_alert",
    "info_labels",
    "remove_labels",
    "rule_intervals",
    "validate_victoria_metrics",
)
BUILT_IN = {
    **{f"sloth.dev/core/{name}/v1": ("core", name) for name in _CORE},
    **{f"sloth.dev/contrib/{name}/v1": ("contrib", name) for name in _CONTRIB},
}


@cache
def _built_in(plugin: str) -> Callable[[Any], Process]:
    module, name = BUILT_IN[plugin]
    factory: Callable[[Any], Process] = getattr(import_module(f"{__name__}.{module}"), name)
    return factory


class Repository:
    """All available plugins: the built-in ones, and those below the given paths."""

    def __init__(self, paths: Iterable[Path] = ()) -> None:
        self._index: PluginIndex | None = None
        if paths := list(paths):
            from sightline_slo.sloth.plugins.discovery import discover

            self._index = discover(paths, BUILT_IN)
        self._processes: dict[tuple[str, str], Process] = {}

    def slo(self, use: PluginUse) -> Process:
        """Return an SLO plugin for a configuration; cached.

        Raises:
            SlothError: the plugin does not exist, or its configuration is invalid.
        """
        key = (use.id, json.dumps(use.config, sort_keys=True, default=str) if use.config is not None else "")
        process = self._processes.get(key)
        if process is None:
            process = self._processes[key] = self._factory(use.id)(use.config)
        return process

    def _factory(self, plugin: str) -> Callable[[Any], Process]:
        if plugin in BUILT_IN:
            return _built_in(plugin)
        factory = self._index.slo.get(plugin) if self._index else None
        if factory is None:
            raise SlothError(f'could not get SLO plugin "{plugin}": {self._explain_missing(plugin)}')
        return factory

    def sli(self, plugin: str, meta: dict[str, str], labels: dict[str, str], options: dict[str, str]) -> str:
        """Return the query that an SLI plugin makes.

        Raises:
            SlothError: the plugin does not exist, or failed.
        """
        function = self._index.sli.get(plugin) if self._index else None
        if function is None:
            raise SlothError(f"could not map to model: could not get plugin: {self._explain_missing(plugin)}")
        try:
            return str(function(meta, labels, options))
        except Exception as error:
            raise SlothError(f'could not map to model: plugin "{plugin}" execution error: {error}') from error

    def transform(self, plugin: str) -> Callable[..., list[dict[str, Any]]]:
        """Return a plugin that generates Kubernetes objects.

        Raises:
            SlothError: the plugin does not exist.
        """
        function = self._index.transforms.get(plugin) if self._index else None
        if function is None:
            raise SlothError(f'could not get k8s transformer plugin "{plugin}": {self._explain_missing(plugin)}')
        return function

    def _explain_missing(self, plugin: str) -> str:
        source = self._index.go.get(plugin) if self._index else None
        if source is None:
            return f'plugin "{plugin}" not found: resource not found'
        return (
            f'plugin "{plugin}" is written in Go ({source.path}), which is not supported: '
            f"write it in Python as {source.path.with_suffix('.py')}, with {source.constant} = {json.dumps(plugin)}"
        )
