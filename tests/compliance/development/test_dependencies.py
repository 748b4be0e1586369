"""Lock files, the age of packages, SBOMs and licences."""

import json

import pytest

from sightline_compliance.collectors.development.lock_finder import find_locked
from sightline_core.errors import SightlineError
from tests.compliance.development.github import ago
from tests.core.http_server import ScriptedServer
from tests.signing.sbom.documents import make_component, write_sbom

HEX, SRI = "a" * 64, "sha512-" + "A" * 86 + "=="
PIN = f"a==1.0 --hash=sha256:{HEX}\n"
LOCKS = {
    "requirements-dev.txt": f"{PIN}b==2.0\n-e .\n",
    "uv.lock": f"""package = [
        {{name = "a", version = "1.0", wheels = [{{hash = "sha256:{HEX}"}}]}},
        {{name = "b", version = "2.0", wheels = [{{hash = "sha256:{HEX}"}}], sdist = {{url = "b.tar.gz"}}}},
        {{name = "own", version = "1", source = {{editable = "."}}}}]""",
    "poetry.lock": f"""package = [
        {{name = "a", version = "1.0", source = {{type = "git", resolved_reference = "{HEX[:40]}"}}}},
        {{name = "b", version = "2.0", files = []}}]""",
    "pylock.toml": f"""packages = [
        {{name = "a", version = "1.0", sdist = {{hashes = {{sha256 = "{HEX}"}}}}}}, {{name = "b", version = "2.0"}}]""",
    "Pipfile.lock": {
        "default": {"a": {"version": "==1.0", "hashes": [f"sha256:{HEX}"]}},
        "develop": {"b": {"version": "==2.0"}},
    },
    "package-lock.json": {
        "lockfileVersion": 3,
        "packages": {
            "": {},
            "node_modules/a": {"version": "1.0", "integrity": SRI},
            "node_modules/a/node_modules/b": {"version": "2.0"},
            "node_modules/own": {"link": True},
        },
    },
    "npm-shrinkwrap.json": {
        "lockfileVersion": 1,
        "dependencies": {"a": {"version": "1.0", "integrity": SRI, "dependencies": {"b": {"version": "2.0"}}}},
    },
    "1/yarn.lock": f'# yarn lockfile v1\n\na@^1, a@~1.0:\n  version "1.0"\n  integrity {SRI}\n\n'
    '"c@npm:b@2":\n  version "2.0"\n',
    "4/yarn.lock": f'__metadata:\n  version: 8\n\n"a@npm:^1":\n  version: 1.0\n  checksum: 10c0/{HEX}\n\n'
    '"b@npm:2":\n  version: 2.0\n\n"own@workspace:.":\n  version: 0.0.0\n',
    "9/pnpm-lock.yaml": {
        "lockfileVersion": "9.0",
        "packages": {"a@1.0": {"resolution": {"integrity": SRI}}, "b@2.0": {"resolution": {}}},
    },
    "5/pnpm-lock.yaml": {
        "lockfileVersion": 5.4,
        "packages": {"/a/1.0_b@2.0": {"resolution": {"integrity": SRI}}, "/b/2.0": {"resolution": {}}},
    },
    "bun.lock": f'{{"packages": {{"a": ["a@1.0", "", {{}}, "{SRI}"], "b": ["b@2.0"], "c": ["c@workspace:c"],}},}}',
    "go.mod": "module own\nrequire (\n\ta 1.0 // indirect\n\tc 3.0\n\tlocal 0\n)\n"
    "replace c => b 2.0\nreplace local => ../l\n",
    "Cargo.lock": f"""package = [{{name = "own", version = "1"}},
        {{name = "a", version = "1.0", source = "registry+r", checksum = "{HEX}"}},
        {{name = "b", version = "2.0", source = "registry+r"}}]""",
    "Gemfile.lock": "GEM\n  specs:\n    a (1.0)\n      b (>= 1)\n    b (2.0-java)\n\nDEPENDENCIES\n  a\n\n"
    f"CHECKSUMS\n  a (1.0) sha256={HEX}\n",
    "composer.lock": {
        "packages": [{"name": "a", "version": "1.0", "dist": {"reference": HEX[:40], "shasum": ""}}],
        "packages-dev": [{"name": "b", "version": "2.0", "dist": {"reference": "main"}}],
    },
    "packages.lock.json": {
        "dependencies": {
            "net8.0": {
                "a": {"type": "Direct", "resolved": "1.0", "contentHash": SRI[7:]},
                "b": {"type": "Transitive", "resolved": "2.0"},
                "own": {"type": "Project"},
            }
        }
    },
}


@pytest.mark.parametrize("name", LOCKS)
def test_each_format_gives_its_packages_and_whether_they_have_hashes(name, shop):
    """Also with the ends of lines and the byte order mark of Windows; an empty or foreign file never passes."""
    text = LOCKS[name] if isinstance(LOCKS[name], str) else json.dumps(LOCKS[name], indent=1)
    project = shop.write({"go.sum": "a 1.0 h1:x=\n"}, source=".").open()
    for content in (text, "\ufeff" + text.replace("\n", "\r\n")):
        shop.write({name: content})
        project.shared.clear()
        found = find_locked(project).locks[name]
        assert sorted((str(each), each.pinned) for each in found) == [("a@1.0", True), ("b@2.0", False)]
    for content in ("<<<<<<< HEAD\n", "[]", "{}"):
        assert shop.write({name: content}).problems("locked-dependencies"), content


def test_a_manifest_needs_a_lock_of_its_kind_beside_or_above_it(shop):
    """Copies of others' code, Helm's file of the same name and manifests without dependencies are left out."""
    needs = {"dependencies": {"a": "^1"}}
    files = {"requirements/base.txt": PIN, "requirements.txt": "-r requirements/base.txt\n"}
    files |= {"lib/pyproject.toml": "dependencies = ['a']", "chart/requirements.lock": "dependencies:\n- name: a\n"}
    files |= {"web/package.json": needs, "vendor/a/package.json": needs, "tools/package.json": {"name": "tools"}}
    shop.write(files | {"docs/requirements.txt": "\nmkdocs>=1\n", "pom.xml": "<dependency>"}, source=".")
    places = [each.partition(": ")[0] for each in shop.problems("locked-dependencies")]
    assert places == ["pom.xml", "web/package.json", "docs/requirements.txt:2"]


def test_gradle_is_locked_by_its_verification_metadata(shop):
    """Each artifact needs a strong hash or a signature."""
    parts = [
        f'<component group="g" name="{each}" version="1"><artifact><{each}/></artifact></component>'
        for each in ("sha256", "md5")
    ]
    text = f'<verification-metadata xmlns="urn:x"><components>{"".join(parts)}</components></verification-metadata>'
    shop.write({"gradle/verification-metadata.xml": text, "app/build.gradle": "dependencies {}"}, source=".")
    assert shop.problems("locked-dependencies") == ["gradle/verification-metadata.xml: no hash for 1 package: g/md5@1"]


@pytest.mark.parametrize(
    ("files", "why"),
    [
        ([("1.0", 900, False)], ""),
        ([("1.0", 900, False), ("1.1", 300, False)], ""),
        ([("1.0", 900, False), ("2.0rc1", 800, False), ("1.1", 700, True)], ""),
        (
            [("1.0", 900, False), ("1.1", 400, False), ("1.2", 1, False)],
            "1.0 was superseded 400 days ago; the latest is 1.2",
        ),
        ([("1.0", 900, True)], "1.0 is yanked or deprecated"),
        ([("1.1", 1, False)], "the index has no date for 1.0"),
    ],
)
def test_a_package_ages_from_the_first_stable_release_after_it(files, why, shop):
    """An old package that is the latest is not outdated."""
    listed = [
        {"filename": f"a-{version}-py3-none-any.whl", "upload-time": ago(shop.now, days), "yanked": yanked}
        for version, days, yanked in files
    ]
    shop.write({"requirements.txt": PIN, "index/a.json": {"files": listed}}, source=".", dependencies={"pypi": "index"})
    assert shop.problems("dependency-age")[1:] == ([f"pkg:pypi/a: {why}"] if why else [])


def test_an_index_is_asked_only_for_packages_that_are_not_accepted(shop, monkeypatch):
    """So private names stay private. An index that fails, or has no dates, is no pass."""
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    lock = {
        "lockfileVersion": 3,
        "packages": {f"node_modules/@{each}/a": {"version": "1.0.0"} for each in ("open", "own")},
    }
    times = {"1.0.0": ago(shop.now, 900), "1.0.1-1": ago(shop.now, 800)}
    body = json.dumps({"versions": {time: {} for time in times}, "time": times}).encode()
    accepted = [{"check": "dependency-age", "where": "pkg:npm/@own/*", "reason": "Ours."}]
    with ScriptedServer((200, {}, body), (200, {}, b"<html>"), (403, {}, b"")) as server:
        shop.write({"package-lock.json": lock}, source=".", dependencies={"npm": server.url}, accepted=accepted)
        assert shop.problems("dependency-age") == []
        for message in ("no release dates", "status 403"):
            with pytest.raises(SightlineError, match=message):
                shop.run("dependency-age")
    assert {each[1] for each in server.asked} == {"/@open%2Fa"}


@pytest.mark.parametrize(
    ("licence", "allowed"),
    [
        ("mit", True),
        ("GPL-3.0-only OR MIT", True),
        ("(MIT OR ISC) AND Apache-2.0 WITH LLVM-exception", True),
        ("Our Own Licence (2020)", True),
        ("MIT AND GPL-3.0-only", False),
        ("MIT-0", False),
        ("MIT OR", False),
        ("MIT with changes and (", False),
        ("()", False),
        ("", False),
    ],
)
def test_expressions_of_licences_are_evaluated(licence, allowed, shop):
    """What cannot be parsed must be listed as it is."""
    write_sbom(shop.root / "sbom.json", make_component("pypi/a@1", licence))
    shop.write({}, dependencies={"sboms": ["sbom.json"], "licences": ["MIT", "Apache-2.0", "Our Own Licence (2020)"]})
    assert (shop.problems("dependency-licences") == []) is allowed


def test_an_sbom_must_have_the_locked_versions_and_identify_its_packages(shop):
    """Entries for files and for the distribution are no packages."""
    others = [{"type": kind, "name": kind} for kind in ("file", "operating-system", "library")]
    write_sbom(shop.root / "sbom.json", "pypi/A_b@1.0", "pypi/c@1.0", *others)
    shop.write({"app.lock": "a-b==1.0\nc==2.0\n"}, dependencies={"sboms": ["sbom.json"], "shipped": ["app.lock"]})
    assert shop.problems("sbom-complete") == [
        "library: has no package URL in sbom.json",
        "pkg:pypi/c: c@2.0 of app.lock is in no SBOM",
    ]
