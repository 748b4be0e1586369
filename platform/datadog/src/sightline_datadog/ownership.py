"""Ownership marks, by which a push recognises its objects. There is no state file.

The mark `sightline:<project>:<kind>:<key>` is the last line of the description or message, or the end of the name if a
kind has neither. Two tags repeat it where Datadog allows tags, so that its search finds the objects. Kinds without any
text are recognised by their name (`documents.NATURAL`).
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from sightline_datadog.documents import Document, Kind
from sightline_datadog.normalise import drop_server_fields

PROJECT = r"[A-Za-z0-9_.-]+"
"""The pattern of a project's name."""
KEY = r"\S+"
"""The pattern of a key. It has no spaces, because the mark ends at the next one."""

TEXT = {
    Kind.SLO: "description",
    Kind.SLO_CORRECTION: "description",
    Kind.MONITOR: "message",
    Kind.SYNTHETICS: "message",
    Kind.DOWNTIME: "message",
    Kind.NOTIFICATION_RULE: "name",
    Kind.POWERPACK: "description",
    Kind.DASHBOARD: "description",
    Kind.GATE_RULE: "name",
}
"""The field that has the mark."""
_TAGGED = frozenset({Kind.SLO, Kind.MONITOR, Kind.SYNTHETICS})
_MARK = re.compile(rf"(?:^|\s)sightline:({PROJECT}):({'|'.join(Kind)}):({KEY})\s*$")
_NOTE = "Managed as code: a change made here is undone by the next push."
_MAX_POWERPACK_TAG_LENGTH = 80
_MAX_POWERPACK_TAGS = 8
"""The longest tag of a powerpack and the most tags, by Datadog's specification."""


@dataclass(frozen=True, slots=True)
class Mark:
    """The owner of an object, and its key there."""

    project: str
    kind: Kind
    key: str

    def __str__(self) -> str:
        return f"sightline:{self.project}:{self.kind}:{self.key}"


def marked(document: Document, project: str) -> dict[str, Any]:
    """Return the body to send, with the ownership mark, which replaces an older one."""
    body = dict(drop_server_fields(document.kind, document.body))
    field = TEXT.get(document.kind)
    if field is None:
        return body
    mark = Mark(project, document.kind, document.key)
    text = without_mark(str(body.get(field) or ""))
    body[field] = f"{text} {mark}".lstrip() if field == "name" else f"{text}\n\n{_NOTE}\n{mark}".lstrip()
    own = [f"sightline_key:{tag_value(document.key)}", f"sightline_project:{tag_value(project)}"]
    if document.kind is Kind.POWERPACK:
        tags = [*map(str, body.get("tags") or []), own[1][:_MAX_POWERPACK_TAG_LENGTH]]
        body["tags"] = list(dict.fromkeys(tags))[:_MAX_POWERPACK_TAGS]
    elif document.kind in _TAGGED:
        body["tags"] = sorted({*map(str, body.get("tags") or []), *own})
    return body


def read_mark(kind: Kind, body: Mapping[str, Any]) -> Mark | None:
    """Return the mark of an object; None if it has none, or one that was copied from an object of another kind."""
    match = _MARK.search(str(body.get(TEXT.get(kind, "")) or ""))
    if not match or match[2] != kind:
        return None
    return Mark(match[1], kind, match[3])


def without_mark(text: str) -> str:
    """Return a text without the mark and the note before it."""
    return _MARK.sub("", text).rstrip().removesuffix(_NOTE).rstrip()


def tag_value(text: str) -> str:
    """Return a text as Datadog stores it in a tag: lower case, other characters replaced by `_`, shortened."""
    return re.sub(r"[^a-z0-9_./:-]", "_", text.lower())[:180].rstrip(":")
