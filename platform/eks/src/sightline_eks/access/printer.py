"""The matrix as Markdown for a pull request, and as text for a terminal."""

import textwrap
from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from sightline_core.outputs import markdown
from sightline_eks.access.api_resources import READ, split
from sightline_eks.access.entries import PREFIX
from sightline_eks.access.escalations import ESCALATIONS

if TYPE_CHECKING:
    from sightline_eks.access.matrix import Column, Verbs
    from sightline_eks.model.spec import Waiver

_MAX_CELL_LENGTH = 2048


def format_markdown(name: str, matrix: Sequence[Column], waivers: Sequence[Waiver]) -> str:
    """Return the page of an environment, with one line for each resource so that a diff shows what changes."""
    lines = [f"# Access to {name}", "", "Rendered by `sightline eks render`: edit the specs instead."]
    groups = [(_quote(col.group), ", ".join(map(_quote, col.roles)), _describe_escalations(col)) for col in matrix]
    lines += _make_table("Groups", ("group", "IAM roles", "escalations"), groups)
    rows = [
        (waiver.name, waiver.persona, ", ".join(waiver.escalations), str(waiver.until), _quote(waiver.why))
        for waiver in waivers
    ]
    lines += _make_table("Waivers", ("waiver", "persona", "escalations", "until", "why"), rows)
    limited = [column for column in matrix if not column.administrator]
    lines += _tabulate("In the cluster and all namespaces", {column.group: column.cluster for column in limited})
    for namespace in sorted({namespace for column in limited for namespace in column.namespaces}):
        further = {col.group: col.namespaces[namespace] for col in limited if namespace in col.namespaces}
        lines += _tabulate(f"Also in the namespace {namespace}", further)
    return "\n".join([*lines, "", "`read` is get, list and watch.", ""])


def format_text(name: str, matrix: Sequence[Column], width: int) -> str:
    """Return the rights of each group, with the resources that have the same verbs together."""
    lines = []
    for column in matrix:
        lines += [f"{name}: {column.group}", *(f"  role: {role}" for role in column.roles)]
        lines.append(f"  escalations: {_describe_escalations(column)}")
        if not column.administrator:
            lines += [f"    {escalation}: {ESCALATIONS[escalation].why}" for escalation in column.escalations]
        for scope, verbs in {"all namespaces and the cluster": column.cluster, **column.namespaces}.items():
            lines += [f"  in {scope}:", *_list_by_verbs(verbs, width)] if verbs else []
        lines.append("")
    return "\n".join(lines)


def _list_by_verbs(verbs: Verbs, width: int) -> Iterator[str]:
    for own in sorted(set(verbs.values()), key=_shorten):
        text = f"{_shorten(own)}: {', '.join(resource for resource in verbs if verbs[resource] == own)}"
        yield from textwrap.wrap(
            text,
            width,
            initial_indent=" " * 4,
            subsequent_indent=" " * 6,
            break_long_words=False,
            break_on_hyphens=False,
        )


def _describe_escalations(column: Column) -> str:
    if column.administrator:
        return "all: it may do everything"
    named = (
        f"{name} ({'waived by ' + ', '.join(waivers) if waivers else 'no waiver'})"
        for name, waivers in column.escalations.items()
    )
    return ", ".join(named) or "none"


def _shorten(verbs: Sequence[str]) -> str:
    return ", ".join(("read", *verbs[len(READ) :]) if tuple(verbs[: len(READ)]) == READ else verbs)


def _tabulate(title: str, columns: dict[str, Verbs]) -> list[str]:
    resources = sorted({resource for verbs in columns.values() for resource in verbs}, key=split)
    rows = [(name, *(_shorten(verbs.get(name, ())) for verbs in columns.values())) for name in resources]
    return _make_table(title, ("resource", *(group.removeprefix(PREFIX) for group in columns)), rows)


def _make_table(title: str, head: Sequence[str], rows: Sequence[Iterable[str]]) -> list[str]:
    return ["", f"## {title}", "", *markdown.table(head, rows)] if rows else []


def _quote(text: str) -> str:
    """Return a code span for a cell."""
    return markdown.code(text, _MAX_CELL_LENGTH)
