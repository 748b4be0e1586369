"""Compares SBOMs, and orders versions to distinguish upgrades from downgrades."""

from __future__ import annotations

import re
from collections import defaultdict
from dataclasses import dataclass, replace
from functools import cmp_to_key, partial
from itertools import zip_longest
from typing import TYPE_CHECKING

from packaging.version import Version

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from sightline_signing.sbom.reader import Component, Sbom

KINDS = ("hash changed", "downgraded", "licence changed", "added", "removed", "upgraded", "version changed")
"""In the order of the output: first what a reviewer must not miss."""
_VERSION = re.compile(r"[-_:]v?[0-9]+(\.[0-9]+)+(\.?(a|b|rc|dev|post)[0-9]+)*")

_COMMIT = re.compile(r"(?=.*[a-f])[0-9a-f]{7,}")
_SYSTEM = ("pkg:deb/", "pkg:rpm/", "pkg:apk/", "pkg:alpm/")
_EARLY = re.compile(r"[-._]?(?=(?<![a-z])(alpha|beta|pre|rc|snapshot)(?![a-z]))", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Change:
    """A difference in one package. `old` and `new` are versions."""

    kind: str
    package: str
    old: str = ""
    new: str = ""
    removed: tuple[str, ...] = ()
    """The licences or hashes that only the old one has."""
    added: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Comparison:
    """The differences in one artifact. `only_in` is `old` or `new` if the other side has no SBOM of it."""

    artifact: str
    changes: tuple[Change, ...]
    only_in: str = ""


def compare_sboms(old: Sequence[Sbom], new: Sequence[Sbom], artifact: str) -> Comparison:
    """Compare the SBOMs of an artifact. Its own version is no difference; its licence and its hash are."""
    changes = list(_compare(*([one for sbom in side for one in sbom.components] for side in (old, new))))
    roots = _compare(*([sbom.root for sbom in side if sbom.root] for side in (old, new)))
    changes += [root for root in roots if root.kind in {"hash changed", "licence changed"}]
    changes.sort(key=lambda change: (KINDS.index(change.kind), change.package))
    return Comparison(artifact, tuple(changes), "" if old and new else "old" if old else "new")


def compare_releases(old: Sequence[Sbom], new: Sequence[Sbom]) -> list[Comparison]:
    """Compare the SBOMs of two folders, paired by what they describe."""
    sides: dict[str, tuple[list[Sbom], list[Sbom]]] = defaultdict(lambda: ([], []))
    for index, side in enumerate((old, new)):
        for sbom in side:
            sides[name_artifact(sbom)][index].append(sbom)
    return [compare_sboms(*pair, name) for name, pair in sorted(sides.items())]


def name_artifact(sbom: Sbom) -> str:
    """Return what an SBOM describes, or else the name of its file; without a version."""
    if sbom.root:
        return _VERSION.sub("", sbom.root.key)
    return _VERSION.sub("", sbom.file.name).partition(".")[0]


def _compare(old: Iterable[Component], new: Iterable[Component]) -> Iterator[Change]:
    before, after = _index(old), _index(new)
    for key in before.keys() | after.keys():
        was, now = before.get(key, {}), after.get(key, {})
        for version in sorted(was.keys() & now.keys()):
            yield from _compare_hashes(was[version], now[version])
            yield from _compare_licences(was[version], now[version])
        # Of several versions at once, the latest are paired.
        for gone, came in zip_longest(_sort(key, was.keys() - now.keys()), _sort(key, now.keys() - was.keys())):
            if came is None:
                yield Change("removed", key, old=gone)
            elif gone is None:
                yield Change("added", key, new=came, added=tuple(sorted(now[came].licences)))
            else:
                kind = {1: "upgraded", -1: "downgraded", 0: "version changed"}[compare_versions(key, gone, came)]
                yield Change(kind, key, gone, came)
                yield from _compare_licences(was[gone], now[came])


def _index(components: Iterable[Component]) -> dict[str, dict[str, Component]]:
    """Return the components by key and version; a package that is listed twice is one."""
    index: dict[str, dict[str, Component]] = defaultdict(dict)
    for component in components:
        same = index[component.key].get(component.version, component)
        joined = replace(component, licences=component.licences | same.licences, hashes=component.hashes | same.hashes)
        index[component.key][component.version] = joined
    return index


def _sort(key: str, versions: Iterable[str]) -> list[str]:
    return sorted(sorted(versions), key=cmp_to_key(partial(compare_versions, key)))


def _compare_hashes(old: Component, new: Component) -> Iterator[Change]:
    # Hashes of an algorithm that only one side has say nothing about the other.
    common = {text.partition(":")[0] for text in old.hashes} & {text.partition(":")[0] for text in new.hashes}
    before, after = ({text for text in side.hashes if text.partition(":")[0] in common} for side in (old, new))
    if before != after:
        removed, added = tuple(sorted(before - after)), tuple(sorted(after - before))
        yield Change("hash changed", new.key, old.version, new.version, removed, added)


def _compare_licences(old: Component, new: Component) -> Iterator[Change]:
    if old.licences != new.licences:
        removed, added = tuple(sorted(old.licences - new.licences)), tuple(sorted(new.licences - old.licences))
        yield Change("licence changed", new.key, old.version, new.version, removed, added)


def compare_versions(key: str, old: str, new: str) -> int:
    """Return 1 if `new` is later, -1 if it is earlier, and 0 if they are equal or have no order, as commits.

    PyPI's versions follow PEP 440, and Debian's the Debian Policy, 5.6.12. All others are rewritten to Debian's form,
    with pre-releases before their release.
    """
    if key.startswith("pkg:pypi/"):
        try:
            return (Version(new) > Version(old)) - (Version(new) < Version(old))
        except ValueError:
            pass
    old, new = (re.sub(r"^(v|go)(?=[0-9])", "", version) for version in (old, new))
    if any(not version[:1].isdigit() or _COMMIT.fullmatch(version) for version in (old, new)):
        return 0
    for before, after in zip(_split(key, old), _split(key, new), strict=True):
        for one, other in zip_longest(_weigh(before), _weigh(after), fillvalue=((0,), 0, "")):
            if one != other:
                return 1 if other > one else -1
    return 0


def _split(key: str, version: str) -> tuple[str, str, str]:
    """Return the epoch, the upstream version and the revision."""
    if key.startswith(_SYSTEM):
        epoch, _, rest = version.partition(":") if ":" in version else ("", "", version)
        upstream, _, revision = rest.rpartition("-") if "-" in rest else (rest, "", "")
        return epoch, _EARLY.sub("~", upstream) if key.startswith("pkg:apk/") else upstream, revision
    if key.startswith(("pkg:npm/", "pkg:golang/", "pkg:cargo/", "pkg:nuget/")):
        return "", version.partition("+")[0].replace("-", "~", 1), ""
    return "", _EARLY.sub("~", version), ""


def _weigh(part: str) -> list[tuple[tuple[int, ...], int, str]]:
    """Return each run of other characters with the number behind it. `~` is before the end, letters before signs."""
    return [
        (
            (*(-1 if char == "~" else ord(char) + (0 if char.isalpha() else 256) for char in text), 0),
            len(number.lstrip("0")),
            number.lstrip("0"),
        )
        for text, number in re.findall(r"([^0-9]*)([0-9]*)", part)
    ]
