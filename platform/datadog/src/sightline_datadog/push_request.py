"""The input of `plan`, `drift` and `push`."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Diagnostic
from sightline_core.formats.option import resolve_format
from sightline_datadog.documents import Document, Kind
from sightline_datadog.options import command_path
from sightline_datadog.project_documents import Origin, read_origin

if TYPE_CHECKING:
    from sightline_datadog.sync.plan import Plan
    from sightline_datadog.sync.remote import RemoteObject

type Compare = Callable[["PushRequest", Sequence[RemoteObject]], Plan]


@dataclass(frozen=True, slots=True)
class PushRequest:
    """Documents, and how to plan and push them.

    Args:
        documents: the documents.
        kinds: the managed kinds. Objects of these kinds that the project owns but no document declares are deleted.
        project: the project that owns the objects.
        sources: the text of each file that findings point to.
        adopt: whether to take over unmanaged objects of the same name.
        json: whether to print JSON.
        allow_empty: whether no documents may mean that everything is deleted.
        yes: whether to skip the confirmation.
        findings: the warnings about the documents.
        allow_deletes: the most deletions; None for the default limit.
        allow_recreate: whether missing objects that others reference may be created again.
        targets: patterns of `kind.key` that limit the documents; none for all.
        cache: whether unchanged dashboards are read from the cache.
        out: the file to save the plan to.
        snapshot: the snapshot to plan against instead of Datadog.
        allow_changes: whether a plan with changes has exit code 0.
        form: the output format if `json` is off.
        no_delete: whether nothing is deleted.
        others: further kinds. The project's objects of these kinds are named, but left alone.
        command: the name of the command, for reports.
        nothing: the error message if there are no documents.
        scope: plans a part of the documents and objects, by the comparison that it is given. With it, the caller has
            checked the documents, and `findings` has the errors of those that it left out.
        parts: for a whole project, the request of each project name. They are planned and pushed together.
        complete: whether the documents are checked, and are all that `sightline.yaml` declares for the name.
        origin: the repository of the documents, and what its `sightline.yaml` has moved and removed.
        records_origin: whether objects without a recorded repository are updated to have it.
    """

    documents: Sequence[Document]
    kinds: tuple[Kind, ...]
    project: str
    sources: Mapping[str, str]
    adopt: bool = False
    json: bool = False
    allow_empty: bool = False
    yes: bool = False
    findings: Sequence[Diagnostic] = ()
    allow_deletes: int | None = None
    allow_recreate: bool = False
    targets: tuple[str, ...] = ()
    cache: bool = True
    out: Path | None = None
    snapshot: Path | None = None
    allow_changes: bool = False
    form: str = "text"
    command: str = "sightline datadog plan"
    nothing: str = "no documents found"
    no_delete: bool = False
    others: tuple[Kind, ...] = ()
    scope: Callable[[PushRequest, Sequence[RemoteObject], Compare], Plan] | None = None
    parts: tuple[PushRequest, ...] = ()
    complete: bool = False
    origin: Origin = field(default_factory=Origin)
    records_origin: bool = True

    @property
    def output_format(self) -> str:
        """The output format; `--json` is one of them."""
        return "json" if self.json else self.form

    @classmethod
    def of(
        cls,
        documents: Sequence[Document],
        kinds: tuple[Kind, ...],
        project: str,
        sources: Mapping[str, str],
        flags: Mapping[str, Any],
        *,
        findings: Sequence[Diagnostic] = (),
        nothing: str = "no documents found",
        origin: Origin | None = None,
    ) -> PushRequest:
        """Create a request from the values of `push_options` or `plan_options`; `origin` is read if it is None."""
        return cls(
            documents,
            kinds,
            project,
            sources,
            adopt=flags.get("adopt", False),
            json=flags["as_json"],
            allow_empty=flags.get("allow_empty", False),
            yes=flags.get("yes", False),
            findings=findings,
            allow_deletes=flags.get("allow_deletes"),
            allow_recreate=flags.get("allow_recreate", False),
            targets=tuple(flags["targets"]),
            cache=not flags.get("no_cache"),
            out=flags.get("out"),
            snapshot=flags.get("snapshot"),
            allow_changes=flags.get("allow_changes", False),
            form=resolve_format(flags.get("form", "text")),
            command=command_path(),
            nothing=nothing,
            no_delete=flags.get("no_delete", False),
            origin=origin or read_origin(project, sources),
        )
