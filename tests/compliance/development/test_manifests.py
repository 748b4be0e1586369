"""Manifests are compared with the locks, which have the packages a 1.0 and b 2.0."""

import random

import pytest

from sightline_compliance.collectors.development.lock_finder import find_locked
from sightline_compliance.collectors.development.manifests import parse_manifest
from tests.compliance.development.test_dependencies import LOCKS, PIN

CASES = [
    ("uv.lock", "pyproject.toml", """project.dependencies = ["A[x]>=1", "b>=3", "c", "d; os_name=='nt'"]""", "b>=3, c"),
    ("uv.lock", "pyproject.toml", "[project]\nname = 'own'\noptional-dependencies.x = ['own[y]', 'c']", "c"),
    ("uv.lock", "pyproject.toml", "[dependency-groups]\nx = ['c', {include-group = 'y'}]", "c"),
    ("poetry.lock", "pyproject.toml", "[tool.poetry.group.x.dependencies]\npython = '3'\na = '1'\nc = '1'", "c"),
    ("Pipfile.lock", "Pipfile", "[packages]\na = '*'\nc = '*'", "c"),
    ("requirements-dev.txt", "setup.py", "setup(install_requires=['a', 'c'])", "c"),
    ("requirements-dev.txt", "setup.cfg", "[options]\ninstall_requires =\n  a # why\n  c", "c"),
    ("requirements-dev.txt", "requirements.in", "-c x.txt\na\nc", "c"),
    ("bun.lock", "web/package.json", '{"dependencies": {"x": "npm:a@1", "b": "^3.1", "d": "file:../d"}}', "b==3.*"),
    (
        "Cargo.lock",
        "Cargo.toml",
        "[dependencies]\nx.package = 'a'\nd.path = 'd'\n[target.t.dependencies]\nc = '1'",
        "c",
    ),
    ("Gemfile.lock", "Gemfile", "gem 'a'\ngem 'c'\n# gem 'd'\ngem 'e', path: 'e'", "c"),
    ("composer.lock", "composer.json", '{"require": {"php": "8", "c/c": "1"}}', "c/c"),
    ("packages.lock.json", "a.csproj", '<PackageReference Include="A"/><PackageReference Include="c"/>', "c"),
]


@pytest.mark.parametrize(("lock", "name", "text", "missing"), CASES)
def test_a_lock_counts_only_for_the_packages_that_it_has(lock, name, text, missing, shop):
    """Own packages, and those for some platforms only, need no entry."""
    problems = find_locked(shop.write({lock: LOCKS[lock], name: text}, source=".").open()).problems
    assert list(map(str, problems)) == [f"{name}: no lock file beside or above it has {missing}"]


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("setup.py", "setup(install_requires=read())"),
        ("pyproject.toml", 'project.dynamic = ["dependencies"]'),
        ("mix.exs", ""),
    ],
)
def test_a_manifest_that_cannot_be_compared_proves_nothing(name, text, shop):
    """The pass is declared."""
    result = shop.write({"docs-requirements.txt": PIN, name: text}, source=".").run("locked-dependencies")
    assert (result.problems, [reason.split()[0] for reason in result.declared]) == ([], [name])


def test_packages_without_an_index_keep_their_age_from_being_proven(shop):
    """One current package says nothing about another language's."""
    index = {"files": [{"filename": "a-1.0.tar.gz", "upload-time": shop.now.isoformat()}]}
    shop.write({"requirements.txt": PIN, "index/a.json": index}, source=".", dependencies={"pypi": "index"})
    assert shop.run("dependency-age").declared == []
    assert shop.write({"Cargo.lock": LOCKS["Cargo.lock"]}).run("dependency-age").declared[0].endswith("of cargo")


def test_a_damaged_manifest_gives_only_names_that_it_has():
    """Or it is not read at all."""
    generator = random.Random(1)
    for lock, name, text, _ in CASES * 20:
        kind = {"Cargo.lock": "cargo", "Gemfile.lock": "gem", "packages.lock.json": "nuget"}.get(lock, "pypi")
        cut = generator.randrange(len(text))
        damaged = text[:cut] + text[cut + generator.randrange(1, 6) :]
        manifest = parse_manifest(kind, name, damaged)
        assert manifest is None or all(need in damaged for need, _ in manifest.needs)
