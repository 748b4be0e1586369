"""Compares SBOMs, and orders versions to distinguish upgrades from downgrades."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cmp_to_key, partial
from itertools import zip_longest

from univers import versions as univers

from sightline_core.typed_values import pick_list, pick_text
from sightline_signing.sbom.licences import list_terms, to_reference
from sightline_signing.sbom.reader import Component, Sbom

KINDS = (
    "origin changed",
    "hash changed",
    "downgraded",
    "licence changed",
    "added",
    "removed",
    "upgraded",
    "version changed",
)
"""In the order of the output: first what a reviewer must not miss."""
_VERSION = re.compile(r"[-_:]v?[0-9]+(\.[0-9]+)+(\.?(a|b|rc|dev|post)[0-9]+)*")

_COMMIT = re.compile(r"(?=.*[a-f])[0-9a-f]{7,}")
_NUMBERS = re.compile(r"[0-9]+(\.[0-9]+)*")
_MAX_VERSION_LENGTH = 256
_ORDERS: Mapping[str, type[univers.Version]] = {
    "alpm": univers.ArchLinuxVersion,
    "apk": univers.AlpineLinuxVersion,
    "conan": univers.ConanVersion,
    "deb": univers.DebianVersion,
    "ebuild": univers.GentooVersion,
    "gem": univers.RubygemsVersion,
    "maven": univers.MavenVersion,
    "nuget": univers.NugetVersion,
    "rpm": univers.RpmVersion,
    # Composer orders dev, alpha, beta, RC and patch as PEP 440 does; univers sorts them by the alphabet.
    **dict.fromkeys(("pypi", "composer"), univers.PypiVersion),
    **dict.fromkeys(("cargo", "golang", "hex", "npm", "pub", "swift"), univers.SemverVersion),
}


@dataclass(frozen=True, slots=True)
class Change:
    """A difference in one package. `old` and `new` are versions."""

    kind: str
    package: str
    old: str = ""
    new: str = ""
    removed: tuple[str, ...] = ()
    """The licences, hashes or origins that only the old one has."""
    added: tuple[str, ...] = ()
    locations: tuple[str, ...] = ()
    """Where the version changed, if the package has several at once."""


@dataclass(frozen=True, slots=True)
class Comparison:
    """The differences in one artifact. `only_in` is `old` or `new` if the other side has no SBOM of it."""

    artifact: str
    changes: tuple[Change, ...]
    only_in: str = ""


def compare_sboms(old: Sequence[Sbom], new: Sequence[Sbom], artifact: str) -> Comparison:
    """Compare the SBOMs of an artifact. Its own version is no difference; its licence and its hash are."""
    changes = list(_compare(*(_list_components(side, is_mixed=has_both_formats([*old, *new])) for side in (old, new))))
    roots = _compare(*([_name_licences([sbom.root], sbom)[0] for sbom in side if sbom.root] for side in (old, new)))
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


def has_both_formats(sboms: Iterable[Sbom]) -> bool:
    """Whether some are CycloneDX and some SPDX. Then files and operating systems are not compared."""
    return len({"spdxVersion" in sbom.document for sbom in sboms}) > 1


def _list_components(sboms: Sequence[Sbom], *, is_mixed: bool) -> Iterator[Component]:
    for sbom in sboms:
        # syft names files differently in each format, and has the operating system only in CycloneDX.
        packages = [component for component in sbom.components if component.kind != "operating-system"]
        yield from _name_licences(packages if is_mixed else [*sbom.components, *sbom.files], sbom)


def _name_licences(components: Sequence[Component], sbom: Sbom) -> list[Component]:
    """Derive each `LicenseRef-…` from the licence's name: its ID holds only within one document."""
    references = {
        pick_text(entry, "licenseId"): to_reference(name)
        for entry in pick_list(sbom.document, "hasExtractedLicensingInfos")
        if (name := pick_text(entry, "name")) not in {"", "NOASSERTION"}
    }

    def rename(text: str) -> str:
        return re.sub(r"LicenseRef-[\w.-]+", lambda match: references.get(match[0], match[0]), text)

    return [replace(component, licences=frozenset(map(rename, component.licences))) for component in components]


def _compare(old: Iterable[Component], new: Iterable[Component]) -> Iterator[Change]:
    before, after = _index(old), _index(new)
    for key in before.keys() | after.keys():
        was, now = before.get(key, {}), after.get(key, {})
        replaced = _pair_by_location(was, now) if max(len(was), len(now)) > 1 else {}
        only_old = _sort(key, was.keys() - now.keys() - {gone for gone, _ in replaced})
        only_new = _sort(key, now.keys() - was.keys() - {came for _, came in replaced})
        kept = [(version, version) for version in sorted(was.keys() & now.keys())]
        # Of several other versions, the latest are paired.
        for gone, came in (*kept, *replaced, *zip_longest(only_old, only_new)):
            if came is None:
                yield Change("removed", key, old=gone)
            elif gone is None:
                yield Change("added", key, new=came, added=(*sorted(now[came].licences), *sorted(now[came].origins)))
            else:
                yield from _compare_origins(was[gone], now[came])
                yield from _compare_licences(was[gone], now[came])
                if gone == came:
                    yield from _compare_hashes(was[gone], now[came])
                else:
                    kind = {1: "upgraded", -1: "downgraded", 0: "version changed"}[compare_versions(key, gone, came)]
                    yield Change(kind, key, gone, came, locations=tuple(replaced.get((gone, came), ())))


def _index(components: Iterable[Component]) -> dict[str, dict[str, Component]]:
    """Return the components by key and version; a package that is listed twice is one."""
    index: dict[str, dict[str, Component]] = defaultdict(dict)
    for component in components:
        same = index[component.key].get(component.version, component)
        fields = ("licences", "hashes", "origins", "downloads", "locations")
        joined = {field: getattr(component, field) | getattr(same, field) for field in fields}
        index[component.key][component.version] = replace(component, **joined)
    return index


def _pair_by_location(old: Mapping[str, Component], new: Mapping[str, Component]) -> dict[tuple[str, str], list[str]]:
    """Return the paths in which one version of a package replaced another, by the two versions."""
    by_path: dict[str, tuple[set[str], set[str]]] = defaultdict(lambda: (set(), set()))
    for side, components in enumerate((old, new)):
        for version, component in components.items():
            for path in component.locations:
                by_path[path][side].add(version)
    pairs = defaultdict(list)
    for path, (before, after) in sorted(by_path.items()):
        if len(gone := before - after) == len(came := after - before) == 1:
            pairs[gone.pop(), came.pop()].append(path)
    return pairs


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
    before, after = list_terms(old.licences), list_terms(new.licences)
    if before.keys() != after.keys():
        removed = tuple(sorted(text for key, text in before.items() if key not in after))
        added = tuple(sorted(text for key, text in after.items() if key not in before))
        yield Change("licence changed", new.key, old.version, new.version, removed, added)


def _compare_origins(old: Component, new: Component) -> Iterator[Change]:
    def list_origins(component: Component) -> set[str]:
        name = component.key.rpartition("/")[2]
        origins = {url if old.version == new.version else _trim_origin(url, name) for url in component.origins}
        # Many SBOMs have no download URLs, so their absence says nothing.
        return origins | {_trim_origin(url, name) for url in component.downloads if old.downloads and new.downloads}

    before, after = list_origins(old), list_origins(new)
    if before != after:
        removed, added = tuple(sorted(before - after)), tuple(sorted(after - before))
        yield Change("origin changed", new.key, old.version, new.version, removed, added)


def _trim_origin(url: str, name: str) -> str:
    """Remove what each version changes: the revision, or all after the package's folder, or else after the host."""
    if url.startswith("repository_url="):
        return url
    parts = url.split("/")
    if url.startswith(("vcs_url=", "git+", "git:")):
        return "/".join([*parts[:3], re.split("[@#]", "/".join(parts[3:]))[0].removesuffix(".git")])
    last = next((index for index, folder in enumerate(parts[:-1]) if folder in {name, "archive", "releases"}), 2)
    return "/".join(parts[: last + 1])


def compare_versions(key: str, old: str, new: str) -> int:
    """Return 1 if `new` is later, -1 if it is earlier, and 0 if they are equal or have no known order, as commits.

    Outside the known ecosystems, only numbers with dots have an order.
    """
    ecosystem = key.removeprefix("pkg:").partition("/")[0]
    texts = [re.sub(r"^(v|go)(?=[0-9])", "", version) for version in (old, new)]
    if any(not text[:1].isdigit() or _COMMIT.fullmatch(text) or len(text) > _MAX_VERSION_LENGTH for text in texts):
        return 0
    if ecosystem == "composer":
        texts = [re.sub(r"(patch|pl|p)(?=\.?[0-9]*$)", "post", text) for text in texts]
    order = _ORDERS.get(ecosystem, univers.PypiVersion if all(map(_NUMBERS.fullmatch, texts)) else None)
    if order is None:
        return 0
    try:
        before, after = map(order, texts)
        return int(before < after) - int(after < before)
    except Exception:  # noqa: BLE001 - the parsers of univers have no common exception
        return 0
