"""Formats effects, as text and as JSON."""

from collections.abc import Iterator, Sequence
from dataclasses import asdict
from typing import TYPE_CHECKING

from sightline_core.outputs.log import visible
from sightline_eks.operations.changes.effects.model import ApplicationChange, Effect, Impact

if TYPE_CHECKING:
    from sightline_eks.model.component import Json

_WIDTH = max(map(len, Impact)) + 2


def format_effects(name: str, effects: Sequence[Effect]) -> Iterator[str]:
    """Yield a title, and a line for each effect with its steps below it; nothing without effects."""
    if effects:
        yield f"Effects on {name}:"
    for effect in effects:
        yield visible(f"  {effect.impact:{_WIDTH}}{effect.text}")
        for line in _describe(effect.application) if effect.application else ():
            yield visible(f"  {'':{_WIDTH}}  {line}")
        for number, step in enumerate(effect.steps, 1):
            prefix = f"{number}. " if len(effect.steps) > 1 else ""
            yield visible(f"  {'':{_WIDTH}}  {prefix}{step}")


def _describe(application: ApplicationChange) -> Iterator[str]:
    for item in application.objects:
        yield from item.describe()
    yield from (f"not compared: {reason}" for reason in application.not_compared)


def summarise_effects(effects: Sequence[Effect]) -> list[Json]:
    """Return effects for JSON."""
    return [
        {"effect": str(effect.impact), "text": effect.text, "steps": effect.steps, "source": effect.source}
        | ({"application": asdict(effect.application)} if effect.application else {})
        for effect in effects
    ]
