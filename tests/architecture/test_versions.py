"""Releases are named by their versions, and one table gives their commits."""

import re
import tomllib

from packaging.version import Version

from tests.architecture.test_docs import PAGES, ROOT
from tests.released.releases import COMMITS

GUIDE = ROOT / "docs/start/upgrade.md"


def test_only_the_upgrade_guide_names_the_commit_of_a_release():
    """Other pages, and the source with its messages and templates, name the version."""
    source = [path for glob in ("*/src/**/*", "*/*/src/**/*") for path in ROOT.glob(glob) if path.suffix != ".pyc"]
    files = [path for path in (*PAGES, *source) if path != GUIDE and path.is_file()]
    pattern = re.compile("|".join(commit[:7] for commit in COMMITS).encode())
    assert [str(path.relative_to(ROOT)) for path in files if pattern.search(path.read_bytes())] == []


def test_each_recorded_release_has_a_row_a_changelog_and_steps():
    """In the same order, newest first."""
    guide, changelog = GUIDE.read_text(), (ROOT / "CHANGELOG.md").read_text()
    rows = dict(re.findall(r"^\| ([\d.]+) \| `([0-9a-f]{40})` \|", guide, re.MULTILINE))
    assert [commit[:7] for commit in rows.values()] == [commit[:7] for commit in reversed(COMMITS)]
    assert re.findall(r"^## ([\d.]+) \(\d{4}-\d\d-\d\d\)$", changelog, re.MULTILINE) == list(rows)
    latest, *older = rows
    assert f"\n## From {latest}\n" in guide
    assert re.findall(r"\]\(\.\./upgrades/from-(.*)\.md\)", guide) == older


def test_the_changelog_sorts_each_change_under_a_known_heading():
    headings = ["Breaking changes", "Security", "Added", "Changed", "Fixed"]
    for section in (ROOT / "CHANGELOG.md").read_text().split("\n## ")[1:]:
        found = re.findall(r"^### (.*)$", section, re.MULTILINE)
        assert found == [heading for heading in headings if heading in found]
        assert "\n- " not in section.partition("\n### ")[0]


def test_the_fallback_is_the_unreleased_version():
    """If it is not raised after a release, main reports a version that is older than that release."""
    fallback = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["hatch"]["version"]["fallback-version"]
    upcoming, *released = re.findall(r"^## ([\d.]+) \((.*)\)$", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE)
    assert upcoming == (fallback.removesuffix(".dev0"), "unreleased")
    assert Version(fallback) > max(Version(number) for number, _ in released)
    assert f"`{upcoming[0]}.devN+gCOMMIT`" in GUIDE.read_text()


def test_images_have_no_default_version_of_their_own():
    """It would stay behind when the fallback is raised."""
    files = [ROOT / "docker-compose.yml", *ROOT.glob("*/Dockerfile"), *ROOT.glob("platform/*/Dockerfile")]
    defaults = re.findall(
        r"(?:^ARG VERSION=?|\$\{VERSION:-)([^}\n]*)", "".join(path.read_text() for path in files), re.MULTILINE
    )
    assert set(defaults) == {""}
