"""Finds plugins in files. Python plugins are loaded; Go plugins are only listed, for error messages."""

import importlib.util
import os
import re
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from types import ModuleType
from typing import Any

from sightline_core.files import read_bytes
from sightline_slo.sloth.model import SlothError
from sightline_slo.sloth.plugins import go_plugin_ports

_GO_SLI = re.compile(r"\bSLIPluginID\s*(?:[\w.]+\s*)?=\s*\"([^\"]+)\"")
_GO_SLO = re.compile(r"\bPluginID\s*(?:[\w.]+\s*)?=\s*\"([^\"]+)\"")
_SLI_VERSION, _SLO_VERSION, _K8S_VERSION = "prometheus/v1", "prometheus/slo/v1", "prometheus/k8stransform/v1"


@dataclass(frozen=True, slots=True)
class GoSource:
    """A plugin in Go, and the constant for its ID in a Python plugin."""

    path: Path
    constant: str


@dataclass(slots=True)
class PluginIndex:
    """The plugins in some directories, by ID."""

    sli: dict[str, Callable[..., Any]] = field(default_factory=dict)
    slo: dict[str, Callable[[Any], Any]] = field(default_factory=dict)
    transforms: dict[str, Callable[..., Any]] = field(default_factory=dict)
    go: dict[str, GoSource] = field(default_factory=dict)


def discover(paths: Iterable[Path], taken: Collection[str]) -> PluginIndex:
    """Load all plugins below some paths.

    Raises:
        SlothError: a path does not exist, an ID is duplicated, or a Python file is not a valid plugin.
    """
    index = PluginIndex()
    for path in paths:
        if not path.exists():
            raise SlothError(
                "could not create Prometheus SLO generator: could not load plugins: could not walk dir: "
                f"stat {path}: no such file or directory"
            )
        for file in sorted(_files(path)):
            if file.name.endswith("plugin.py"):
                _load(file, index, taken)
            elif file.name.endswith("plugin.go"):
                _list_go_plugin(file, index)
    for name in index.go:
        if name in go_plugin_ports.SLI:
            index.sli.setdefault(name, go_plugin_ports.SLI[name])
        elif name in go_plugin_ports.SLO:
            index.slo.setdefault(name, go_plugin_ports.SLO[name])
    return index


def _files(path: Path) -> Iterator[Path]:
    for directory, names, files in os.walk(path):
        # Mounted ConfigMaps contain each file a second time, in a directory whose name starts with two dots.
        names[:] = [name for name in names if not name.startswith("..")]
        yield from (Path(directory) / name for name in files)


def _load(file: Path, index: PluginIndex, taken: Collection[str]) -> None:
    spec = importlib.util.spec_from_file_location(f"sightline_sloth_plugin_{abs(hash(file))}", file)
    if spec is None or spec.loader is None:
        raise SlothError(f"could not load {file}: not a Python file")
    module = importlib.util.module_from_spec(spec)
    try:
        spec.loader.exec_module(module)
    except Exception as error:
        raise SlothError(f"could not load {file}: {error}") from error
    name, kind, use = _read(file, module, index)
    if name in kind or name in taken:
        raise SlothError(f'could not load plugins: plugin "{name}" already loaded')
    kind[name] = use


def _read(
    file: Path, module: ModuleType, index: PluginIndex
) -> tuple[str, dict[str, Callable[..., Any]], Callable[..., Any]]:
    if getattr(module, "SLI_PLUGIN_VERSION", None) == _SLI_VERSION:
        kind, name, use = index.sli, getattr(module, "SLI_PLUGIN_ID", None), getattr(module, "sli_plugin", None)
    elif getattr(module, "PLUGIN_VERSION", None) == _SLO_VERSION:
        kind, name, use = index.slo, getattr(module, "PLUGIN_ID", None), getattr(module, "new_plugin", None)
    elif getattr(module, "PLUGIN_VERSION", None) == _K8S_VERSION:
        kind, name, use = index.transforms, getattr(module, "PLUGIN_ID", None), getattr(module, "transform", None)
    else:
        raise SlothError(f"could not load {file}: SLI_PLUGIN_VERSION or PLUGIN_VERSION is missing or not supported")
    if not isinstance(name, str) or not name or not callable(use):
        raise SlothError(f"could not load {file}: the plugin's ID or function is missing")
    return name, kind, use


def _list_go_plugin(file: Path, index: PluginIndex) -> None:
    try:
        text = read_bytes(file).decode()
    except OSError, UnicodeDecodeError:
        return
    for pattern, constant in ((_GO_SLI, "SLI_PLUGIN_ID"), (_GO_SLO, "PLUGIN_ID")):
        if (match := pattern.search(text)) is not None:
            index.go.setdefault(match[1], GoSource(file, constant))
            return
