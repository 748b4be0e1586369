"""Shortens a report to a size limit: first the details are left out, then whole blocks, the last ones first."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import NamedTuple


class Size(NamedTuple):
    """The size of a text, in characters and in bytes of UTF-8."""

    characters: int
    octets: int

    @classmethod
    def of(cls, text: str) -> Size:
        """Return the size of a text."""
        return cls(len(text), len(text.encode()))

    def plus(self, other: Size) -> Size:
        """Return the sum of two sizes."""
        return Size(self.characters + other.characters, self.octets + other.octets)

    def minus(self, other: Size) -> Size:
        """Return the difference of two sizes."""
        return Size(self.characters - other.characters, self.octets - other.octets)

    def within(self, other: Size) -> bool:
        """Whether neither number is larger than the other's."""
        return self.characters <= other.characters and self.octets <= other.octets


GITHUB = Size(60_000, 65_535)
"""The limit of a comment or an issue, with a margin. GitHub refuses more than 65,536 characters, and some of its APIs
count bytes (`Body is too long (maximum is 65536 characters)`)."""
UNLIMITED = Size(10**12, 10**12)


@dataclass(frozen=True, slots=True)
class Block:
    """An entry of a report: `brief` is a line, `full` returns it with details, or "" if it has none."""

    brief: str
    full: Callable[[], str] = str


@dataclass(frozen=True, slots=True)
class Group:
    """Blocks with a heading, which includes its blank lines."""

    heading: str
    blocks: tuple[Block, ...]


def truncate_report(head: str, groups: Sequence[Group], foot: Callable[[int, int], str], limit: Size) -> str:
    """Return a report that is not larger than `limit`.

    Args:
        head: the beginning, which is never shortened.
        groups: the blocks, the most important first.
        foot: returns the end of the report for the number of blocks that were left out, and of those without their
            details. Smaller numbers must not make it longer.
        limit: the limit.
    """
    total = sum(len(group.blocks) for group in groups)
    room = limit.minus(Size.of(head)).minus(Size.of(foot(total, total)))
    kept = _count_fitting(groups, room)
    for group, count in zip(groups, kept, strict=True):
        room = room.minus(_brief(group, count))
    shortened = 0
    texts = [head]
    for group, count in zip(groups, kept, strict=True):
        texts += [group.heading] if count else []
        for block in group.blocks[:count]:
            full = block.full()
            more = Size.of(full).minus(Size.of(block.brief))
            if full and more.within(room):
                room = room.minus(more)
                texts.append(full)
            else:
                shortened += bool(full)
                texts.append(block.brief)
    return "".join([*texts, foot(total - sum(kept), shortened)])


def _count_fitting(groups: Sequence[Group], room: Size) -> list[int]:
    """Return how many blocks of each group fit without details. After the first that does not fit, all are left out."""
    kept = [0 for _ in groups]
    for index, group in enumerate(groups):
        for number, block in enumerate(group.blocks):
            cost = Size.of(block.brief + ("" if number else group.heading))
            if not cost.within(room):
                return kept
            room = room.minus(cost)
            kept[index] += 1
    return kept


def _brief(group: Group, count: int) -> Size:
    return Size.of("".join([group.heading, *(block.brief for block in group.blocks[:count])])) if count else Size(0, 0)
