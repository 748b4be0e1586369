"""Pages: sections, links, anchors, blocks."""

from pathlib import Path

import pytest

from sightline_kube.runbooks import check
from sightline_kube.runbooks.links import Folder
from sightline_kube.runbooks.markdown import read_page
from tests.support.tables import table

SECTIONS = "".join(f"## {each}\n\nwords\n\n" for each in ("Symptoms", "Impact", "Diagnosis", "Repair", "Verification"))


def said(text: str, file: str = "r.md") -> list[tuple[str, int]]:
    return [(each.code, each.span.line) for each in check({file: text}, Folder()) if each.span]


def test_a_whole_runbook_passes() -> None:
    """All sections, in any case of letters."""
    assert said(f"# Title\n\n{SECTIONS}") == []
    assert said(f"# Title\n\n{SECTIONS.replace('Impact', 'IMPACT')}") == []


@pytest.mark.parametrize(
    ("text", "places"),
    [
        ("", [("RUN001", 1)]),
        ("# Title\n", [("RUN001", 1)]),
        (f"# Title\n{SECTIONS.replace('## Impact', '### Impact')}", [("RUN001", 1)]),
        (f"# Title\n{SECTIONS}".replace("## Impact\n\nwords\n", "## Impact\n"), [("RUN001", 6)]),
        (f"# Title\n{SECTIONS}".replace("## Impact\n\nwords\n", "## Impact\n\n### More\n\nwords\n"), []),
        (f"# Title\n{SECTIONS}".replace("## Impact\n\nwords\n", "## Impact\n\n```text\n```\n"), []),
    ],
)
def test_sections(text: str, places: list[tuple[str, int]]) -> None:
    """A missing one is reported once, an empty one at its heading; sub-sections and blocks fill one."""
    assert said(text) == places


def test_an_index_needs_no_sections() -> None:
    """README.md lists the others."""
    assert said("# Runbooks\n", "runbooks/README.md") == []


def test_anchors_are_github_s() -> None:
    """Small letters, hyphens, no punctuation, and a number where one is repeated."""
    page = read_page("# Vault: 2 of 3, *sealed*!\n# `a_b` / c\n# Same\n# Same\n# [Link](x.md) it\n", "r.md")
    assert [each.anchor for each in page.headings] == ["vault-2-of-3-sealed", "a_b--c", "same", "same-1", "link-it"]


def test_links(tmp_path: Path) -> None:
    """Files, folders, anchors here and there; what is on the web, in code and in blocks is not asked for."""
    (tmp_path / "other.md").write_text("# One thing\n")
    (tmp_path / "data.json").write_text("{}")
    text = (
        "# Index\n[a](other.md) [b](other.md#one-thing) [c](#index) [d](https://x.example/y) [e](.)\n"
        "[f](gone.md) `[g](gone.md)` [h](other.md#two)\n"
        "```text\n[i](gone.md)\n```\n"
        "[j](#none) [k](data.json#x) ![l](gone.png)\n"
    )
    file = tmp_path / "README.md"
    found = check({str(file): text}, Folder())
    assert [(each.message, each.span.line if each.span else 0) for each in found] == [
        ("file gone.md not found", 3),
        ("other.md has no heading #two", 3),
        ("this page has no heading #none", 7),
        ("data.json has no heading #x", 7),
        ("file gone.png not found", 7),
    ]
    assert {each.code for each in found} == {"RUN005"}


def test_a_link_with_an_invalid_file_name_is_a_finding() -> None:
    for target in ("a" * 5000, "a%00b"):
        assert said(f"# Index\n[a]({target})\n", "README.md") == [("RUN005", 2)]


def test_only_a_matching_fence_closes_a_block() -> None:
    """A longer fence holds a shorter one, tildes hold backticks, and one that is never closed holds the rest."""
    page = read_page("````md\n```sh\nls\n```\n````\n~~~sh\n```\n~~~\n  ```sh\n  ls\n", "r.md")
    assert [(block.language, [line.text for line in block.lines]) for block in page.blocks] == [
        ("md", ["```sh", "ls", "```"]),
        ("sh", ["```"]),
        ("sh", ["ls"]),
    ]


@table(
    "text, found",
    {
        "a block under a numbered step": ("1. Look:\n\n    ```sh\n    kubctl get\n    ```\n", [("RUN003", 4, 5)]),
        "a block in a nested list": ("- a\n  - b\n\n    ```sh\n    kubctl get\n    ```\n", [("RUN003", 5, 5)]),
        "a block in a quotation": ("> ```sh\n> kubctl get\n> ```\n", [("RUN003", 2, 3)]),
        "Windows line ends": ("1. Look:\r\n\r\n\t```sh\r\n\tkubctl get\r\n\t```\r\n", [("RUN003", 4, 2)]),
        "an indented block": ("Look:\n\n    kubctl get\n", [("RUN006", 3, 5)]),
        "a reference to a missing file": ("See [a][b].\n\n[b]: gone.md\n", [("RUN005", 3, 6)]),
        "a reference to a missing heading": ("See [b].\n\n[B]: #gone\n", [("RUN005", 3, 6)]),
        "a reference to a heading": ("# Top\nSee [a][b].\n\n[b]: #top\n", []),
        "a reference without a definition": ("See\n[`a`][b] and [c][].\n", [("RUN005", 2, 7), ("RUN005", 2, 15)]),
        "brackets that are no reference": ("items[0][1], `[a][b]`, \\[a][b] and [x]\n", []),
        "a link over two lines": ("See [the\nother](gone.md).\n", [("RUN005", 2, 8)]),
        "one target twice": ("[a](gone.md) and\n[b](gone.md)\n", [("RUN005", 1, 5), ("RUN005", 2, 5)]),
        "a link in a table": ("| a |\n|---|\n| b |\n| [c](gone.md) |\n", [("RUN005", 4, 7)]),
        "a link in a comment": ("<!-- [a](gone.md) -->\n", []),
        "an underlined heading": ("Top\n===\n[a](#top)\n", []),
    },
)
def test_markdown_is_read_as_it_is_shown(text, found):
    findings = check({"README.md": text}, Folder())
    assert [(finding.code, finding.span.line, finding.span.column) for finding in findings] == found
