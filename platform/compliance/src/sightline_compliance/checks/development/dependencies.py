"""Checks of what a build takes from outside: packages and base images."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping

from packaging.version import Version

from sightline_compliance.checking import NotConfiguredError, Result, check
from sightline_compliance.collectors.development import dockerfiles
from sightline_compliance.collectors.development.accepted_problems import (
    Objection,
    OwnWord,
    Problem,
    conclude,
    find_acceptance,
    group_with_entries,
    shorten,
)
from sightline_compliance.collectors.development.checkout import find_source
from sightline_compliance.collectors.development.input_files import count_days, read_text
from sightline_compliance.collectors.development.install_commands import find_unpinned
from sightline_compliance.collectors.development.lock_finder import find_locked, is_locked
from sightline_compliance.collectors.development.locks import Package
from sightline_compliance.collectors.development.package_indexes import Release, fetch_releases, parse_version
from sightline_compliance.project.model import Project, require
from sightline_compliance.project.time_values import DAY
from sightline_core.durations import format_duration
from sightline_core.quantities import count_of

_DOCKERFILE = re.compile(r"(.*[/.])?(Dockerfile|Containerfile)([._-][^/]+)?|.*\.(docker|container)file")
_NO_DOCKERFILE = (".dockerignore", ".md", ".rst", ".txt", ".go", ".py", ".js", ".ts", ".rb", ".java", ".json", ".yaml")
_UNSHIPPED = re.compile(
    r"(?i)(?:^|[/._-])(?:devcontainer|gitpod|dev|development|debug|tests?|testing|fixtures?|e2e|docs?|examples?"
    r"|samples?|demos?|benchmarks?)(?:$|[/._-])"
)
"""A word in a path that suggests a file for editors, tests or readers."""


@check(
    "locked-dependencies",
    "The dependencies of each manifest are in a lock file, with a version and a hash",
    controls={
        "ssdf:PW.4.4": "Each locked package has a hash. That builds install from the locks is not shown.",
        "samm:I-SB-1-A": "A build that installs from the lock files gets the same dependencies.",
        "iso27001:A.5.21": "A locked package that a supplier or a registry alters does not match its recorded hash.",
    },
    fix="Commit a lock file with hashes, such as that of `uv lock`, `pip-compile --generate-hashes` or `npm install`.",
)
def check_locked(project: Project) -> Result:
    """Read all lock files, and compare the manifests with them."""
    locked = project.once(find_locked)
    problems: list[Objection] = list(locked.problems)
    for name, packages in locked.locks.items():
        if loose := [str(package) for package in packages if not package.pinned]:
            problems.append(Problem(name, f"no hash for {count_of(len(loose), 'package')}: {', '.join(loose[:5])}"))
    sizes = {name: len(packages) for name, packages in locked.locks.items()}
    if not sizes and not problems:
        raise NotConfiguredError(find_source(project).describe_lack("manifest or lock file of a known package manager"))
    if not any(sizes.values()) and all(
        find_acceptance(project, "locked-dependencies", problem.where) for problem in locked.problems
    ):
        problems.append("no lock file has a package")
    problems += [OwnWord(f"{name} cannot be compared with a lock, as its list is not read") for name in locked.unread]
    summary = f"{count_of(sum(sizes.values()), 'package')} in {count_of(len(sizes), 'lock file')}"
    grouped = _group_unshipped(project, "locked-dependencies", problems)
    return conclude(project, "locked-dependencies", summary, grouped, packages=dict(list(sizes.items())[:100]))


@check(
    "dependency-age",
    "Locked packages keep up with their releases",
    controls={
        "ssdf:PW.4.1": "The share of locked packages that are far behind their latest version is within the limit.",
        "samm:I-SB-2-B": "Locked packages are held to a limit of age, apart from an allowed share.",
        "samm:O-EM-1-B": "Few locked libraries lack their updates; systems and images are not examined.",
        "iso27001:A.8.8": "Few locked libraries are far behind their latest version.",
    },
    fix="Update the packages that are furthest behind, and let a tool propose updates.",
)
def check_age(project: Project) -> Result:
    """Count the packages that have had a newer stable version for longer than `max_lag`, or that are withdrawn."""
    settings = project.development.dependencies
    indexes = {kind: index for kind, index in (("pypi", settings.pypi), ("npm", settings.npm)) if index}
    require(indexes, "development.dependencies.pypi")
    locked = project.once(find_locked)
    everything = dict.fromkeys(package for packages in locked.locks.values() for package in packages)
    packages = [package for package in everything if package.kind in indexes and package.version]
    if not packages:
        return Result("0 packages", [f"no lock file has a package of {' or '.join(indexes)}"])
    # Accepted packages are not asked for, so that the names of private ones stay private.
    skipped = [package for package in packages if find_acceptance(project, "dependency-age", _format_purl(package))]
    packages = [package for package in packages if package not in skipped]
    releases = {
        kind: fetch_releases(project, kind, index, (package.name for package in packages if package.kind == kind))
        for kind, index in indexes.items()
    }
    lags = [
        (package, *_measure_lag(project, package, releases[package.kind].get(package.name, {}))) for package in packages
    ]
    outdated = [f"{_format_purl(package)}: {why}" for package, _, why in sorted(lags, key=lambda one: -one[1]) if why]
    share = 100 * len(outdated) / max(len(packages), 1)
    summary = f"{len(outdated)} of {count_of(len(packages), 'package')} outdated ({share:.1f} %)"
    summary += f"; {others} more not examined" if (others := len(everything) - len(packages)) else ""
    summary += f"; {count_of(len(locked.problems), 'file')} without locked versions" if locked.problems else ""
    problems: list[Objection] = [] if packages else ["all packages are accepted"]
    if share > settings.max_outdated:
        problems += [f"more than {settings.max_outdated:g} % are outdated", *outdated]
    problems += [Problem(_format_purl(package), "its age is not examined") for package in skipped]
    unknown = sorted({package.kind for package in everything} - indexes.keys())
    if unknown := unknown + [problem.where for problem in locked.problems]:
        problems.append(OwnWord(f"no index or no lock gives the age of the packages of {', '.join(unknown[:5])}"))
    facts = {"max_lag": format_duration(settings.max_lag), "outdated": shorten(outdated), "accepted": []}
    return conclude(project, "dependency-age", summary, problems, **facts)


def _format_purl(package: Package) -> str:
    return f"pkg:{package.kind}/{package.name}"


def _measure_lag(project: Project, package: Package, releases: Mapping[Version, Release]) -> tuple[float, str]:
    """Return the days that it is behind, and why it is outdated if it is."""
    version = parse_version(package.version, package.kind)
    if version is None or version not in releases:
        return 0, f"the index has no date for {package.version}"
    newer = {
        key: release.time
        for key, release in releases.items()
        if key > version and not (key.is_prerelease or release.withdrawn)
    }
    days = count_days(min(newer.values()), project.now) if newer else 0
    if days * DAY > project.development.dependencies.max_lag:
        return days, f"{package.version} was superseded {days:.0f} days ago; the latest is {max(newer)}"
    return days, f"{package.version} is yanked or deprecated" if releases[version].withdrawn else ""


@check(
    "base-images",
    "Dockerfiles name their images by digest, and have no known unpinned install command",
    controls={
        "ssdf:PW.6.1": "The base images are fixed by digest. That their build tools are up to date is not shown.",
        "ssdf:PW.4.1": "Base images are taken in a fixed version. That it is maintained is not shown.",
        "samm:I-SB-1-A": "Images and known install commands are pinned; system packages and called files are not read.",
        "iso27001:A.5.21": "With the default arguments, a build does not use a base image that was replaced.",
    },
    fix="Write `FROM IMAGE:TAG@sha256:…`; `crane digest IMAGE:TAG` prints the digest. "
    "In `RUN`, install from a lock file, and verify downloads by checksum.",
)
def check_base_images(project: Project) -> Result:
    """Read `FROM`, `--from` and the commands of `RUN`, with the defaults of arguments."""
    source = find_source(project)
    names = [name for name in source.list_own() if _DOCKERFILE.fullmatch(name) and not name.endswith(_NO_DOCKERFILE)]
    if not names:
        raise NotConfiguredError(source.describe_lack("Dockerfile"))
    problems: list[Objection] = []
    counts: Counter[str] = Counter()
    for name in names:
        instructions = list(dockerfiles.list_instructions(read_text(project, source.locate(name))))
        images = list(dockerfiles.list_images(instructions))
        counts["image"] += sum(image != "scratch" for _, image in images)
        counts["RUN"] += sum(instruction.name == "RUN" for instruction in instructions)
        problems += [] if images else [Problem(name, "has no FROM")]
        for line, image in images:
            if image != "scratch" and not re.search(r"@sha256:[0-9a-f]{64}$", image):
                why = "is chosen when it is built" if "$" in image else "has no digest"
                problems.append(Problem(f"{name}:{line}", f"{image[:200]} {why}"))
        problems += _list_unpinned(project, name, instructions)
    if not counts["image"] and not problems:
        raise NotConfiguredError("the Dockerfiles use no base image")
    examined = f"{count_of(counts['image'], 'image')} and {count_of(counts['RUN'], 'RUN instruction')}"
    summary = f"{examined} in {count_of(len(names), 'Dockerfile')}"
    return conclude(project, "base-images", summary, _group_unshipped(project, "base-images", problems))


def _list_unpinned(project: Project, file: str, instructions: list[dockerfiles.Instruction]) -> Iterator[Problem]:
    def is_pinned(kind: str, name: str) -> bool:
        return is_locked(project, file, kind, dockerfiles.find_origin(instructions, name) if kind == "pypi" else name)

    downloads: set[str] = set()
    for line, script in dockerfiles.list_scripts(instructions):
        yield from (Problem(f"{file}:{line}", text) for text in find_unpinned(script, is_pinned, downloads))


def _group_unshipped(project: Project, name: str, problems: list[Objection]) -> list[Objection]:
    return group_with_entries(project, name, problems, lambda path, _: _UNSHIPPED.search(path), "Not shipped")
