"""The frameworks and their controls, read from the catalogues in `data/`."""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from importlib.resources import files
from types import MappingProxyType
from typing import Any

import yaml

from sightline_core.suggestions import suggestion

FRAMEWORKS = ("iso27001", "ssdf", "samm")


@dataclass(frozen=True, slots=True)
class Framework:
    """A framework; `source` is its credit, and `groups` has the title of each group of controls."""

    id: str
    name: str
    source: str
    groups: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Control:
    """A control, task or activity.

    Attributes:
        framework: The ID of its framework.
        number: Its ID in the framework, such as `A.8.13`.
        group: The ID of its group.
        title: What it asks for, in our words.
        declare: What a person must show where checks do not reach.
        related: Similar controls of the other frameworks. They are for navigation, and never pass on a status.
        unrelated: Why the other frameworks have no similar control.
        provable: Whether the built-in checks test what it mainly asks. If not, `declare` names the rest.
        dispensable: The checks that its proof does not need if the project does not have the system that they examine.
    """

    framework: str
    number: str
    group: str
    title: str
    declare: str = ""
    related: tuple[str, ...] = ()
    unrelated: str = ""
    provable: bool = False
    dispensable: tuple[str, ...] = ()

    @property
    def id(self) -> str:
        """The ID among all frameworks, such as `iso27001:A.8.13`."""
        return f"{self.framework}:{self.number}"


@cache
def load_frameworks() -> Mapping[str, Framework]:
    """Return the frameworks by ID."""
    return MappingProxyType(
        {name: Framework(name, data["name"], data["source"].strip(), data["groups"]) for name, data in _read().items()}
    )


@cache
def load_controls() -> Mapping[str, Control]:
    """Return the controls of all frameworks by ID, in the order of their catalogues. `related` is symmetric."""
    entries = {
        f"{name}:{number}": entry for name, data in _read().items() for number, entry in data["controls"].items()
    }
    pairs = {(name, other) for name, entry in entries.items() for other in entry.get("related", ())}
    related: dict[str, set[str]] = {name: set() for name in entries}
    for one, other in pairs:
        related[one].add(other)
        related[other].add(one)
    provable = {f"{name}:{number}" for name, data in _read().items() for number in data["provable"]}
    order = {name: index for index, name in enumerate(entries)}
    return MappingProxyType(
        {
            name: Control(
                framework=name.partition(":")[0],
                number=name.partition(":")[2],
                group=entry["group"],
                title=entry["title"],
                declare=entry.get("declare", "").strip(),
                related=tuple(sorted(related[name], key=order.__getitem__)),
                unrelated=entry.get("unrelated", "").strip(),
                provable=name in provable,
                dispensable=tuple(entry.get("dispensable", ())),
            )
            for name, entry in entries.items()
        }
    )


@cache
def _read() -> dict[str, Any]:
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    folder = files("sightline_compliance") / "data"
    return {name: yaml.load((folder / f"{name}.yaml").read_bytes(), loader) for name in FRAMEWORKS}  # noqa: S506 - a safe loader


def select_controls(pattern: str) -> list[str]:
    """Return the control with an ID, or those that begin with what is before a final `*`."""
    if pattern.endswith("*"):
        return [name for name in load_controls() if name.startswith(pattern[:-1])]
    return [pattern] if pattern in load_controls() else []


def suggest_control(name: str) -> str:
    """Return the help for an unknown control."""
    number = name.rpartition(":")[2].strip().upper()
    same = [control.id for control in load_controls().values() if control.number in {number, f"A.{number}"}]
    otherwise = "write it like iso27001:A.8.13, ssdf:PS.2.1 or samm:I-SB-1-A"
    return f"did you mean `{same[0]}`?" if same else suggestion(name, load_controls(), otherwise)
