"""Reads the tables in `data/`."""

from collections.abc import Iterator, Mapping
from functools import cache
from importlib import resources
from itertools import product
from typing import Any

import yaml

from sightline_secops.model.techniques import Meaning, Technique

_DATA = resources.files(__package__) / "data"
_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


def read_data(name: str) -> Any:
    """Return the content of `data/NAME.yaml`."""
    text = (_DATA / f"{name}.yaml").read_text(encoding="utf-8")
    return yaml.load(text, _LOADER)  # noqa: S506 - a safe loader


@cache
def load_techniques() -> Mapping[str, Technique]:
    """Return the techniques by their IDs, each with the tactic that it usually serves in audit logs."""
    return {key: Technique(key, name, tactic) for key, (tactic, name) in read_data("techniques").items()}


def _read_groups(name: str) -> list[Any]:
    """Return the groups of rows of a table, which is a file or a folder of files."""
    folder = _DATA / name
    if not folder.is_dir():
        return list(read_data(name))
    files = sorted(file.name.removesuffix(".yaml") for file in folder.iterdir() if file.name.endswith(".yaml"))
    return [group for file in files for group in read_data(f"{name}/{file}")]


def read_rows(name: str) -> Iterator[tuple[str, Meaning]]:
    """Yield the rows of a table. A key with alternatives, such as `get|list pods`, gives one row for each."""
    for group in _read_groups(name):
        technique = load_techniques()[group["technique"]] if "technique" in group else None
        if technique and "tactic" in group:
            technique = Technique(technique.id, technique.name, group["tactic"])
        for keys, row in group["rows"].items():
            risk, does = row.split(" ", 1)
            meaning = Meaning(float(risk), does, technique, group.get("next", ""))
            for key in expand_keys(keys):
                yield key, meaning


def expand_keys(keys: str) -> list[str]:
    """Return a key for each choice of alternatives: `get|list pods` gives `get pods` and `list pods`."""
    return [" ".join(words) for words in product(*(word.split("|") for word in keys.split(" ")))]


@cache
def load_table(name: str) -> Mapping[str, Meaning]:
    """Return a table by its keys."""
    return dict(read_rows(name))
