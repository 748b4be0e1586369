"""The documents say what the code does."""

import re
from pathlib import Path

import pytest
import yaml

from sightline_core.codes import find
from sightline_core.exit_codes import ExitCode
from tests.support import check_pages, code_pages
from tests.support.golden import hold

ROOT = Path(__file__).resolve().parents[2]
PAGES = sorted(
    {page for glob in ("*.md", "docs/**/*.md", "[a-z]*/README.md", "[a-z]*/*/README.md") for page in ROOT.glob(glob)}
)


def test_readme_lists_every_exit_code() -> None:
    """The table in the README is the enumeration in core, code for code."""
    section = (ROOT / "README.md").read_text().split("## Exit codes")[1].split("\n## ")[0]
    assert [int(code) for code in re.findall(r"^\| (\d+) \|", section, re.MULTILINE)] == sorted(ExitCode)


@pytest.mark.parametrize("page", PAGES, ids=lambda path: str(path.relative_to(ROOT)))
def test_link_targets_exist(page: Path) -> None:
    """Every relative link of every page names a file that is there. In a block of output, it is no link."""
    text = re.sub(r"^```text\n.*?^```$", "", page.read_text(), flags=re.DOTALL | re.MULTILINE)
    links = re.findall(r"\]\((?!https?://|#|mailto:)([^)#\s]+)", text)
    assert [link for link in links if not (page.parent / link).exists()] == []


def test_every_adr_says_what_enforces_it() -> None:
    """The tests and scripts that it names exist."""
    for page in sorted((ROOT / "docs/adr").glob("*.md")):
        enforced = page.read_text().split("## Enforced by")[1]
        for name in re.findall(r"`((?:tests|benchmarks|\.make)/[^`]*)`", enforced):
            assert (ROOT / name).exists(), f"{page.name} names {name}"


def test_make_targets_of_the_documents_exist() -> None:
    """Every `make x` that a page mentions is a target of the Makefile."""
    targets = set(re.findall(r"^([a-z][a-z0-9.-]*):", (ROOT / "Makefile").read_text(), re.MULTILINE))
    for page in PAGES:
        mentioned = set(re.findall(r"(?:^|`)make ([a-z][a-z0-9.-]*\b)", page.read_text(), re.MULTILINE))
        assert mentioned <= targets, page.name


def test_the_first_screen_of_the_readme_has_the_commands_the_scope_and_the_limit() -> None:
    """Its other commands are run by tests/installed/test_from_git.py."""
    screen = "\n".join((ROOT / "README.md").read_text().splitlines()[:20])
    order = (
        "make demo",
        "make test",
        "docker compose up",
        "trace IDs",
        "KPIs",
        "Playwright",
        "No Datadog organisation",
    )
    assert re.search(".*".join(order), screen, re.DOTALL)


@pytest.fixture(scope="module")
def all_codes():
    return find()


def test_every_code_has_examples(all_codes) -> None:
    """And every example has a code."""
    codes = sorted(all_codes)
    assert len(codes) > 200
    assert check_pages.codes() == codes
    assert sorted(path.name.partition(".")[0] for path in check_pages.EXAMPLES.iterdir()) == codes


def test_no_code_is_declared_twice(all_codes) -> None:
    """Two findings of one code could not be told apart."""
    texts = "".join(path.read_text() for glob in ("*/src/**/*.py", "*/*/src/**/*.py") for path in ROOT.glob(glob))
    declared = re.findall(r"(?:\bCode|^@rule|^@control)\(\s*\"([A-Z]+[0-9]+)\"", texts, re.MULTILINE)
    assert sorted(declared) == sorted(all_codes)


def test_every_family_of_examples_is_run() -> None:
    """Otherwise, its expected output could be wrong without a failing test."""
    text = "".join(path.read_text() for path in (ROOT / "tests").glob("**/test_check_pages.py"))
    run = set(re.findall(r"examples\(\"([A-Z]+)\"", text))
    assert run == {code[:-3] for code in check_pages.codes()}


def test_the_pages_of_codes_are_up_to_date(all_codes) -> None:
    """docs/checks is written by `make update`."""
    folder, codes = ROOT / "docs/checks", all_codes.values()
    hold(folder / "README.md", code_pages.index())
    for family in code_pages.FAMILIES:
        hold(
            folder / f"{family.lower()}.md", code_pages.page(family, [code for code in codes if code.family == family])
        )
    assert {code.family for code in codes} == code_pages.FAMILIES.keys()


def test_workflows_pin_actions_and_have_no_default_permissions() -> None:
    """Every action is pinned to a commit, and no workflow holds a permission it did not ask for."""
    for path in sorted((ROOT / ".github/workflows").glob("*.yml")):
        text = path.read_text()
        assert yaml.safe_load(text)["permissions"] == {}
        assert not re.findall(r"uses: (?!\./|\S+@[0-9a-f]{40} #)", text), path.name
    for path in ROOT.glob(".github/actions/*/action.yml"):
        assert not re.findall(r"uses: (?!\S+@[0-9a-f]{40} #)", path.read_text()), path


def test_the_readme_of_platform_lists_each_package():
    listed = re.findall(r"^\| \[(\w+)\]", (ROOT / "platform/README.md").read_text(), re.MULTILINE)
    assert sorted(listed) == sorted(path.parent.name for path in ROOT.glob("platform/*/src"))
