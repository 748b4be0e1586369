"""The entries of `moved` in `sightline.yaml`, which give objects a new address and keep their IDs."""

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from itertools import product

from sightline_core.diagnostics import Span

PROJECT = "project"
SERVICE = "service"


@dataclass(frozen=True, slots=True)
class Move:
    """A new name. `kind` is `PROJECT`, `SERVICE` or a kind of object, such as `slo`."""

    kind: str
    old: str
    new: str
    span: Span | None = None


def fold(name: str) -> str:
    """Return what the spellings of a service share: APM's `billing_api` is `billing-api` in keys and older tags."""
    return re.sub(r"[\W_]+", "-", name.lower()).strip("-")


def follow_project(name: str, moves: Sequence[Move]) -> list[str]:
    """Return a project name and all names that it was moved to, the nearest first."""
    names = [name]
    for current in names:
        names += [move.new for move in moves if move.kind == PROJECT and move.old == current and move.new not in names]
    return names


def select_moves(moves: Sequence[Move], env: str, owners: Collection[str]) -> tuple[Move, ...]:
    """Return the moves of an environment that uses the project names `owners`.

    A new `name` of the project also moves `<name>-<environment>`. A move that leads to none of the names is left out.
    """
    renames = [move for move in moves if move.kind == PROJECT]
    renames += [replace(move, old=f"{move.old}-{env}", new=f"{move.new}-{env}") for move in renames if env]
    arriving = [move for move in renames if any(name in owners for name in follow_project(move.new, renames))]
    return (*arriving, *(spelt for move in moves if move.kind != PROJECT for spelt in _list_spellings(move)))


def _list_spellings(move: Move) -> list[Move]:
    """Return a move, and that of a service also with its names as keys spell them."""
    if move.kind != SERVICE or fold(move.old) == fold(move.new):
        return [move]
    pairs = product((move.old, fold(move.old)), (move.new, fold(move.new)))
    return [replace(move, old=old, new=new) for old, new in dict.fromkeys(pairs)]
