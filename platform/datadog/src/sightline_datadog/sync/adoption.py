"""Finds the unmanaged object that a new document takes over with `--adopt`.

`import` writes the ID of each object into its document, and exactly that object is taken over. A document without an ID
takes the object of its name. Datadog allows several of the same name: then it takes the one that measures the same,
and if that is not clear, a person must decide.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_datadog.documents import NATURAL, Document, Kind
from sightline_datadog.references import Address, references, resolve
from sightline_datadog.sync.comparison import compare
from sightline_datadog.sync.managed_objects import Inventory, changeable, title

if TYPE_CHECKING:
    from sightline_datadog.sync.remote import RemoteObject

type Found = tuple[RemoteObject | None, Diagnostic | None]

FOREIGN = Code(
    "DDC003",
    "unmanaged object of the same name",
    "Datadog has an object of the same name that this project does not manage.",
    fix=(
        "Use `--adopt` to take it over with its ID and history, or choose another name. If several objects have the "
        "name, write the `id` of the right one into the document, as `sightline datadog import` does."
    ),
)

_MEASURING_FIELDS = frozenset(
    {"type", "query", "sli_specification", "monitor_ids", "config", "steps", "widgets", "group_widget", "filter"}
)
"""The fields that tell objects of the same name apart: what is measured, not how it is called or whom it notifies."""


class Adoption:
    """Finds the objects to take over.

    Args:
        documents: the documents that have no managed object.
        inventory: the remote objects.
        adopt: whether unmanaged objects may be taken over. If not, those of the same name are errors.
    """

    def __init__(self, documents: Iterable[Document], inventory: Inventory, *, adopt: bool) -> None:
        self._inventory, self._adopt = inventory, adopt
        self._by_origin: dict[tuple[Kind, str], list[Document]] = defaultdict(list)
        self._by_title: dict[tuple[Kind, str], list[Document]] = defaultdict(list)
        self._pairs: dict[tuple[str | None, ...], dict[str, list[Document]]] = {}
        for document in documents:
            if document.kind in NATURAL:
                continue
            if self._origin(document) is not None:
                self._by_origin[document.kind, document.id].append(document)
            else:
                self._by_title[document.kind, title(document)].append(document)

    def find(self, document: Document, ids: Mapping[Address, str]) -> Found:
        """Return the object that a document takes over, and a finding; None for nothing.

        `ids` are the IDs of the objects that references stand for.
        """
        existing, problem = self._match(document, ids)
        if existing is None or changeable(document.kind, resolve(document.body, ids), existing):
            return existing, problem
        message = f"{document.name} cannot take over ID {existing.id}: it differs in a field that Datadog cannot update"
        return None, _finding(document, message, "import the object to compare them, or use another name and no `id`")

    def _match(self, document: Document, ids: Mapping[Address, str]) -> Found:
        name = (document.kind, title(document))
        there = self._inventory.unmanaged.get(name, ())
        if document.kind in NATURAL:
            return (there[0] if there else None), None
        if (origin := self._origin(document)) is not None:
            return self._find_origin(document, origin)
        candidates = [existing for existing in there if (existing.kind, existing.id) not in self._by_origin]
        if not candidates:
            return None, None
        if not self._adopt:
            return None, _foreign(document, candidates)
        return self._choose(document, candidates, self._by_title[name], ids)

    def _origin(self, document: Document) -> RemoteObject | None:
        """Return the object that a document was imported from, unless this project already manages it."""
        return self._inventory.others.get((document.kind, document.id)) if document.id else None

    def _find_origin(self, document: Document, origin: RemoteObject) -> Found:
        rivals = [rival for rival in self._by_origin[origin.kind, origin.id] if rival is not document]
        if not self._adopt:
            if origin.mark is not None:
                return None, None
            if origin.title == title(document):
                return None, _foreign(document, [origin])
            message = f"{document.name} was imported from `{origin.title}` (ID {origin.id}), which still exists"
            return None, _finding(document, message, "use --adopt to take it over, or remove its ID to create a copy")
        if origin.mark is not None:
            message = f"{document.name} has the ID of an object of the project `{origin.mark.project}` ({origin.id})"
            return None, _finding(document, message, "push it with that --project, or remove `id` to create a copy")
        if rivals:
            message = f"{document.name} and {rivals[0].name} have the same `id` {origin.id}"
            return None, _finding(document, message, "remove `id` from the one that is new")
        return origin, None

    def _choose(
        self,
        document: Document,
        candidates: Sequence[RemoteObject],
        rivals: Sequence[Document],
        ids: Mapping[Address, str],
    ) -> Found:
        if len(candidates) == len(rivals) == 1 and not document.id:
            return candidates[0], None
        # All rivals get the same pairs, unless an object that they reference was found in between.
        key = (
            document.kind,
            title(document),
            *(ids.get(target) for rival in rivals for target in references(rival.body)),
        )
        if key not in self._pairs:
            self._pairs[key] = {
                existing.id: [rival for rival in rivals if measures_same(rival, existing, ids)]
                for existing in candidates
            }
        pairs = self._pairs[key]
        mine = [candidate for candidate in candidates if document in pairs[candidate.id]]
        if len(mine) == 1 and len(pairs[mine[0].id]) == 1:
            return mine[0], None
        if not mine and all(len(owners) == 1 for owners in pairs.values()):
            return None, None  # Each object has its own document, so that this one is new.
        return None, _ambiguous(document, candidates)


def check_gate(document: Document, gate: RemoteObject, inventory: Inventory) -> list[Diagnostic]:
    """Refuse to change a gate that may be somebody else's. It has no mark, so it belongs to the owner of its rules."""

    def has_rule(objects: Iterable[RemoteObject]) -> bool:
        return any(rule.kind is Kind.GATE_RULE and rule.body.get("gate_id") == gate.id for rule in objects)

    if any(map(has_rule, inventory.managed.values())) and not has_rule(inventory.others.values()):
        return []
    message = f"the gate `{gate.title}` (ID {gate.id}) would change, but it has rules of others or none of this project"
    return [_finding(document, message, "use --adopt to change it, or write its current settings into the document")]


def measures_same(document: Document, existing: RemoteObject, ids: Mapping[Address, str]) -> bool:
    """Whether a document and an object measure the same."""
    fields = compare(document.kind, existing.body, resolve(document.body, ids)).fields
    return _MEASURING_FIELDS.isdisjoint(field.path.partition(".")[0].partition("[")[0] for field in fields)


def _foreign(document: Document, objects: Sequence[RemoteObject]) -> Diagnostic:
    message = f"an unmanaged {document.kind} called `{objects[0].title}` exists (ID {objects[0].id})"
    if len(objects) > 1:
        message = (
            f"{len(objects)} unmanaged {document.kind.plural} called `{objects[0].title}` exist "
            f"(IDs {_list_ids(objects)})"
        )
    return _finding(document, message, "use --adopt to take it over, or choose another name")


def _ambiguous(document: Document, objects: Sequence[RemoteObject]) -> Diagnostic:
    several = f"{document.kind} of the same name exists (ID {objects[0].id}), but another document may mean it, too"
    if len(objects) > 1:
        several = f"{len(objects)} {document.kind.plural} of the same name exist (IDs {_list_ids(objects)})"
    elif document.id:
        several = f"no {document.kind} has its ID {document.id}, and that of the same name (ID {objects[0].id}) differs"
    message = f"cannot tell which object {document.name} takes over: {several}"
    return _finding(document, message, "write the ID of the right one into the document, as `id`")


def _list_ids(objects: Sequence[RemoteObject]) -> str:
    return ", ".join(existing.id for existing in objects)


def _finding(document: Document, message: str, fix: str) -> Diagnostic:
    return Diagnostic.error(FOREIGN, message, document.span, fix)
