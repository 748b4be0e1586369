"""Compares a record with what the code gives today. Additions are allowed."""

import re

BY_POSITION = re.compile(
    r"\.(?:memory\..+\.surprises|docket\..+\.(?:first|worst)|(?:crowds|waves)\..+\.waiting\[\d+\])"
)
"""The detector's records that are lists. They may have gained empty fields at their end."""
EVIDENCE = re.compile(r"\.docket\..+\.finding\[0\]")
"""A step's factors. They have gained one at their end, which must be the neutral 1."""


def list_differences(old, new, path=""):
    """Yield what a recorded value has and the current one lacks. Objects may have gained keys."""
    if BY_POSITION.fullmatch(path) and isinstance(new, list) and not any(new[len(old) :]):
        new = new[: len(old)]
    if EVIDENCE.fullmatch(path) and isinstance(new, list) and new[len(old) :] == [1.0]:
        new = new[: len(old)]
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old:
            yield from list_differences(old[key], new.get(key), f"{path}.{key}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, pair in enumerate(zip(old, new, strict=True)):
            yield from list_differences(*pair, f"{path}[{index}]")
    elif old != new:
        yield f"{path}: was {old!r}, is {new!r}"


def parse(transcript):
    """Return the facts of each command, as pairs of place and fact."""
    blocks = [block.splitlines() for block in f"\n{transcript}".split("\n$ ")[1:]]
    return [
        (
            command,
            {
                (place.strip(), fact)
                for place, _, facts in (line.partition(": ") for line in lines)
                for fact in facts.split()
            },
        )
        for command, *lines in blocks
    ]


def list_losses(recorded, current):
    """Return what a recorded transcript has and the current one lacks. A key that was null may have any type."""
    return [
        f"{command}: {place}: {fact}"
        for (command, old), (_, new) in zip(parse(recorded), parse(current), strict=True)
        for place, fact in sorted(old - new - {(place, fact.partition("=")[0]) for place, fact in new})
    ]
