"""What a compilation returns: a test, and how faithful each of its steps is."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from sightline_synthetics.results import RunResult

Json = dict[str, Any]


class Fidelity(StrEnum):
    """How closely Datadog's test follows the original, from best to worst."""

    EXACT = "exact"
    APPROXIMATED = "approximated"
    UNSUPPORTED = "unsupported"


def find_worst(fidelities: Iterable[Fidelity]) -> Fidelity:
    """Return the worst one; `exact` if there is none."""
    return max(fidelities, key=list(Fidelity).index, default=Fidelity.EXACT)


class UnsupportedError(Exception):
    """Datadog cannot do this. The message says why."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Item:
    """One call or statement of a journey, or one setting, and what became of it.

    Args:
        what: such as `click`, `assert` or `device`.
        why: the reasons why it is not exact.
        place: `file:line`.
        compiled: the types of Datadog's steps or assertions that it became.
        locator: the CSS selector or XPath of its element.
        needed: it is unsupported, and the rest of the test probably fails without it.
    """

    what: str
    fidelity: Fidelity = Fidelity.EXACT
    why: tuple[str, ...] = ()
    place: str = ""
    compiled: tuple[str, ...] = ()
    locator: str = ""
    needed: bool = False

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Item:
        """Return the item of `dataclasses.asdict`."""
        typed = {"fidelity": Fidelity(data["fidelity"]), "why": tuple(data["why"]), "compiled": tuple(data["compiled"])}
        return cls(**{**data, **typed})


def approximated(what: str, why: str) -> Item:
    """Return the item of a setting that Datadog has in another form."""
    return Item(what=what, fidelity=Fidelity.APPROXIMATED, why=(why,))


def unsupported(what: str, why: str, *, needed: bool = False) -> Item:
    """Return the item of a setting that is left out."""
    return Item(what=what, fidelity=Fidelity.UNSUPPORTED, why=(why,), needed=needed)


@dataclass(frozen=True, slots=True)
class StepReport:
    """A step of a journey, or the one step of a probe."""

    name: str
    items: tuple[Item, ...]

    @property
    def fidelity(self) -> Fidelity:
        """That of its worst item."""
        return find_worst(item.fidelity for item in self.items)


@dataclass(frozen=True, slots=True, kw_only=True)
class Compiled:
    """The result for one journey or probe.

    Args:
        body: the test; None if there is none.
        error: why there is none; empty if Datadog has no test of this kind.
        failed_run: the run of a journey that did not pass.
        settings: the settings that are not carried over exactly.
        secrets: the global variables that the test refers to.
    """

    name: str
    body: Json | None = None
    error: str = ""
    steps: tuple[StepReport, ...] = ()
    settings: tuple[Item, ...] = ()
    secrets: tuple[str, ...] = ()
    failed_run: RunResult | None = None

    @property
    def items(self) -> list[Item]:
        """The items of all steps, and the settings."""
        return [*(item for step in self.steps for item in step.items), *self.settings]


@dataclass(frozen=True, slots=True, kw_only=True)
class Destination:
    """What only Datadog knows: where tests run, and the IDs of global variables by their names."""

    locations: tuple[str, ...]
    variable_ids: Mapping[str, str] = field(default_factory=dict)
