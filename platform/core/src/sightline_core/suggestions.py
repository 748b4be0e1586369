"""Suggests similar names: `did you mean …?`."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator
from functools import cached_property
from itertools import chain, islice

_SEPARATOR = re.compile(r"[\W_]")
_MAX_SHORTLIST_NAMES = 16
_MAX_VOTES = 1000
"""How many entries of the index are read for one word."""


class KnownNames:
    """Names that are asked for many suggestions: the time for each does not depend on their number."""

    def __init__(self, names: Iterable[str]) -> None:
        self._names = dict.fromkeys(names)

    def __contains__(self, name: object) -> bool:
        return name in self._names

    def __iter__(self) -> Iterator[str]:
        return iter(self._names)

    @cached_property
    def listing(self) -> str:
        """The names in alphabetical order for a message; of many, only the first ones."""
        rest = len(self._names) - _MAX_SHORTLIST_NAMES
        return ", ".join(sorted(self._names)[:_MAX_SHORTLIST_NAMES]) + (f" and {rest} more" if rest > 0 else "")

    def shortlist(self, word: str) -> list[str]:
        """Return the few names that share the most rare parts with a word."""
        if len(self._names) <= _MAX_SHORTLIST_NAMES:
            return list(self._names)
        groups = sorted((self._by_part.get(part, []) for part in _split(word)), key=len)
        votes = Counter(islice(chain.from_iterable(groups), _MAX_VOTES))
        return [name for name, _ in votes.most_common(_MAX_SHORTLIST_NAMES)]

    @cached_property
    def _by_part(self) -> dict[str, list[str]]:
        index: dict[str, list[str]] = {}
        for name in sorted(self._names):
            for part in _split(name):
                index.setdefault(part, []).append(name)
        return index


def _split(name: str) -> list[str]:
    """Return the runs of 3 and of 8 characters; the long ones tell names apart that consist of the same words."""
    padded = f"  {_SEPARATOR.sub(' ', name.casefold())}  "
    return sorted({padded[start : start + size] for size in (3, 8) for start in range(len(padded) - size + 1)})


def did_you_mean(word: str, candidates: Iterable[str]) -> str | None:
    """Return the candidate most similar to `word`, ignoring case; None if none is similar.

    Pass `KnownNames` if the candidates are the user's own, of which there can be thousands.
    """
    # Imported here, because it is rarely needed.
    from difflib import get_close_matches

    by_folded: dict[str, str] = {}
    for candidate in candidates.shortlist(word) if isinstance(candidates, KnownNames) else candidates:
        by_folded.setdefault(candidate.casefold(), candidate)
    near = get_close_matches(word.casefold(), by_folded, n=1, cutoff=0.6)
    return by_folded[near[0]] if near else None


def suggestion(word: str, candidates: Iterable[str], otherwise: str) -> str:
    """Return the help for an unknown word: the most similar candidate, or `otherwise` if none is similar."""
    near = did_you_mean(word, candidates)
    return f"did you mean `{near}`?" if near else otherwise
