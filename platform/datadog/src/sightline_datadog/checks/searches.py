"""Searches of logs and other events, in monitors and widgets."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Severity
from sightline_core.rules import rule
from sightline_datadog.checks import Fault
from sightline_datadog.documents import Document, Kind

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_datadog.document_fields import Among

_QUERIES = frozenset({"query", "query_string", "q"})
# Only as a comparison: the events themselves may contain such text.
_ESCAPED = re.compile(r":&([lg]t);")


@rule(
    "DDC038",
    "HTML escape in a search",
    "The search compares with `&lt;` or `&gt;`, as text copied from a web page may have it. Datadog accepts it, but "
    "finds nothing.",
    fix="Write `<` or `>`.",
)
def check_escaped_searches(document: Document, _among: Among) -> Iterator[Fault]:
    """Look for escaped comparisons in all queries of a monitor or a dashboard."""
    if document.kind not in {Kind.MONITOR, Kind.DASHBOARD, Kind.POWERPACK}:
        return
    for path, text in document.contents.texts:
        if "&" in text and path[-1] in _QUERIES and (found := _ESCAPED.search(text)):
            written = "<" if found[1] == "lt" else ">"
            message = f"`&{found[1]};` in a search is not read as `{written}`"
            yield Fault(message, f"write `{written}`", path, (found.start() + 1, found.end()), Severity.WARNING)
