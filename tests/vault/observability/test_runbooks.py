"""The runbooks hold: sections, links, and every command read by the program that would read it."""

import re
from pathlib import Path

import pytest

from sightline_core.files import read_texts
from sightline_kube.runbooks import check
from sightline_kube.runbooks.links import Folder

ROOT = Path(__file__).resolve().parents[3]
PAGES = Path("docs") / "runbooks" / "vault"


def test_runbooks_have_no_finding(monkeypatch: pytest.MonkeyPatch) -> None:
    """`sightline kube runbooks docs/runbooks`."""
    monkeypatch.chdir(ROOT)
    texts = read_texts([str(PAGES)], {".md"})
    assert len(texts) >= 13
    assert check(texts, Folder()) == []


def test_commands_and_links_of_the_guide_are_valid(monkeypatch: pytest.MonkeyPatch) -> None:
    """It names other members' commands, so that it is held to them where they are installed."""
    pytest.importorskip("starlette", reason="the extra `local` is not in this environment")
    monkeypatch.chdir(ROOT)
    names = ("README.md", "clients.md", "changes.md")
    guide = {f"docs/vault/{name}": Path("docs/vault", name).read_text(encoding="utf-8") for name in names}
    # It is no runbook, so that it has no sections of one.
    assert [each for each in check(guide, Folder()) if each.code != "RUN001"] == []


def test_the_index_names_every_runbook() -> None:
    """Each page is found from the index."""
    index = (ROOT / PAGES / "README.md").read_text(encoding="utf-8")
    pages = {each.name for each in (ROOT / PAGES).glob("*.md")} - {"README.md"}
    assert not [page for page in pages if f"({page})" not in index]


@pytest.mark.parametrize(
    ("pattern", "why"),
    [
        (r"^ *sightline vault (kms-probe|snapshot)", "only the pods' roles may use the key and the bucket"),
        (r"-c server -- (vault|bao) ", "the program on the PATH of some images needs IPC_LOCK"),
        (r"platform/vault/chart|EKS package", "an installed Sightline has neither"),
        (r"(-connect|--address|_ADDR)[ =]\S*\.svc", "these names resolve only in the cluster"),
        (r"logs -l (?!.*--tail)", "with a selector, kubectl prints only ten lines"),
        (r"cronjob/(?!vault-(snapshot|drill|kms-check|toolbox)\b)", "the chart has no other CronJob"),
    ],
)
def test_each_command_works_on_an_administrators_machine(pattern: str, why: str) -> None:
    """`test_real_quiet.py` runs the commands of `vault` with the administrator's token."""
    lines = [(page.name, line) for page in (ROOT / PAGES).glob("*.md") for line in page.read_text().splitlines()]
    assert not [(name, line) for name, line in lines if re.search(pattern, line)], why
