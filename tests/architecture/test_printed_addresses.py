"""Every page and anchor of the manual that the product prints or stores exists.

The monitors of the shop, Vault and signing compose their runbooks' addresses, so their own tests check those.
"""

import re
import subprocess

import pytest

from tests.architecture.test_docs import ROOT

ADDRESS = re.compile(
    r"""(?:^|[\s`"'(]|(?:\}|/sightline)/blob/(?:main|HEAD)/)(docs/[\w/.-]+\.md(?:#[\w-]+)?)""", re.MULTILINE
)
"""Other projects' pages stand behind their own address, so they do not match."""
OF_OTHER_PROJECTS = {"docs/operator-manual/tested-kubernetes-versions.md"}
PRINTED_BY_RELEASES = [
    *(f"docs/eks/{name}.md" for name in ("releases-reference", "spec")),
    *("docs/compliance/README.md", "docs/datadog/reference.md", "docs/signing/policy.md", "docs/slsa.md#other-builds"),
]
"""Installations and signed provenance name these, whatever today's source says."""


def find_addresses():
    """Return the addresses in the source, and in the charts, specs, actions and templates beside it."""
    command = ["git", "grep", "-hI", "docs/", "--", ":!*.md", ":!tests", ":!benchmarks", ":!.make"]
    lines = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout
    return sorted(set(ADDRESS.findall(lines)) - OF_OTHER_PROJECTS)


def list_anchors(text):
    """Return the anchors that GitHub gives the headings."""
    headings = re.findall(r"^#+ (.*)", re.sub(r"(?ms)^```.*?^```$", "", text), re.MULTILINE)
    return [re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings]


ADDRESSES = find_addresses()


def test_the_search_finds_messages_monitors_and_provenance():
    assert {
        "docs/eks/README.md#add-an-environment",
        "docs/runbooks/eks/pods-crashing.md",
        "docs/slsa.md#other-builds",
    } <= set(ADDRESSES)


@pytest.mark.parametrize("address", sorted({*ADDRESSES, *PRINTED_BY_RELEASES}))
def test_the_page_and_its_anchor_exist(address):
    page, _, anchor = address.partition("#")
    text = (ROOT / page).read_text(encoding="utf-8")
    assert not anchor or anchor in list_anchors(text)
