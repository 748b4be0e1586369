"""Checks that links lead to existing files and headings."""

import os
from collections.abc import Iterator
from functools import lru_cache
from pathlib import Path
from typing import Protocol
from urllib.parse import unquote

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.files import read_bytes
from sightline_core.suggestions import KnownNames, did_you_mean
from sightline_kube.runbooks.markdown import Page, read_page

BROKEN_LINK = Code(
    "RUN005",
    "broken link",
    "The link leads to a file or a heading that does not exist, or its reference has no definition.",
    fix="Fix the link. Anchors are in lower case, with hyphens for spaces.",
)
_EXTERNAL_SCHEMES = ("http://", "https://", "mailto:")


class LinkTargets(Protocol):
    """Finds the targets of links."""

    def anchors(self, file: str) -> frozenset[str] | None:
        """Return the anchors of a file, empty if it is not Markdown; None if the file does not exist."""


class Folder:
    """Finds link targets in the file system."""

    def __init__(self) -> None:
        self._known: dict[str, frozenset[str] | None] = {}

    def anchors(self, file: str) -> frozenset[str] | None:
        """Return the anchors of a file; the result is cached."""
        if file not in self._known:
            self._known[file] = self._read_anchors(Path(file))
        return self._known[file]

    def _read_anchors(self, path: Path) -> frozenset[str] | None:
        try:
            if not path.exists():
                return None
            if path.suffix != ".md" or not path.is_file():
                return frozenset()
            text = read_bytes(path).decode("utf-8", "replace")
        except OSError:  # an invalid name, or no permission
            return None
        return frozenset(heading.anchor for heading in read_page(text, str(path)).headings)


def check(read: Page, targets: LinkTargets) -> Iterator[Diagnostic]:
    """Yield a finding for each broken link. Links to web sites are not checked."""
    own = frozenset(heading.anchor for heading in read.headings)
    for link in read.undefined:
        fix = f"add a line `[{link.target}]: FILE`, or write the target in parentheses"
        yield Diagnostic.error(BROKEN_LINK, f"the reference [{link.target}] has no definition", link.span, fix)
    for link in read.links:
        if link.target.startswith(_EXTERNAL_SCHEMES):
            continue
        name, _, anchor = unquote(link.target).partition("#")
        file = os.path.normpath(os.path.join(os.path.dirname(read.file), name))  # noqa: PTH118, PTH120 - lexical, as a browser does it
        there = targets.anchors(file) if name else own
        if there is None:
            yield Diagnostic.error(BROKEN_LINK, f"file {name} not found", link.span, "use an existing file")
        elif anchor and anchor not in there:
            near = did_you_mean(anchor, _index_anchors(there))
            hint = f"did you mean `#{near}`?" if near else "use a heading of that page"
            yield Diagnostic.error(BROKEN_LINK, f"{name or 'this page'} has no heading #{anchor}", link.span, hint)


@lru_cache(maxsize=64)
def _index_anchors(anchors: frozenset[str]) -> KnownNames:
    return KnownNames(anchors)
