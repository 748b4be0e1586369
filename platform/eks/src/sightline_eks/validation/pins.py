"""Finds revisions that should be pinned, but can move."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.errors import SightlineError
from sightline_core.programs import check_output
from sightline_eks.model.revisions import MOVING, is_range
from sightline_eks.model.spec import PINNED

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_CERTAIN = re.compile(r"[0-9a-f]{40}|refs/tags/.+")
_RELEASE = re.compile(r"v?[0-9]+\.[0-9]+\.[0-9]+")
"""Passes for a tag unless Git knows better: a first deployment creates its tag after rendering."""


def check_pin(env: Environment) -> Iterator[Diagnostic]:
    """Check the revisions of a production spoke, and that a pinned environment pins each further repository."""
    is_strict = env.spec.production and not env.spec.is_hub
    if is_strict:
        yield from _check_revision(env.spec.revision, env.document.span_of(("revision",)), is_local=True)
    for index, app in enumerate(env.spec.applications):
        is_local = app.repository in {None, env.fleet.shared.repository}
        if app.revision and is_strict:
            span = env.document.span_of(("applications", index, "revision"))
            yield from _check_revision(app.revision, span, is_local=is_local)
        elif env.spec.is_pinned and not app.revision and not is_local:
            message = f"`{app.name}` needs its own `revision`: `{env.spec.revision}` belongs to another repository"
            span = env.document.span_of(("applications", index, "repository"))
            yield Diagnostic.error(MOVING, message, span, "add `revision` with a tag or a commit of this repository")


def _check_revision(revision: str, span: Span, *, is_local: bool) -> Iterator[Diagnostic]:
    """What depends on the local clone is only a warning: Argo CD asks the remote one."""
    if _CERTAIN.fullmatch(revision):
        return
    fix = "write a full commit hash, or one tag, such as refs/tags/v1.2.0"
    if is_range(revision):
        yield Diagnostic.error(MOVING, f"`{revision}` is a range: Argo CD would deploy each new tag in it", span, fix)
        return
    if revision.startswith("refs/"):
        yield Diagnostic.error(MOVING, f"`{revision}` is not a tag: Argo CD would deploy each push to it", span, fix)
        return
    if not PINNED.fullmatch(revision):
        yield Diagnostic.error(MOVING, f"an application in production must not follow `{revision}`", span, fix)
        return
    references = _list_references(Path(span.file).parent, revision) if is_local else set()
    if references - {f"refs/tags/{revision}"}:
        yield Diagnostic.warning(MOVING, f"`{revision}` is a branch: Argo CD would deploy each push to it", span, fix)
    elif not references and not _RELEASE.fullmatch(revision):
        message = f"`{revision}` may be a branch, which Argo CD would follow: Git finds no such tag here"
        yield Diagnostic.warning(MOVING, message, span, f"write `refs/tags/{revision}`, which only a tag matches")


def _list_references(folder: Path, name: str) -> set[str]:
    """Return the tags and branches with a name; none without Git, or outside of a repository."""
    patterns = (f"refs/{kind}/{name}" for kind in ("tags", "heads", "remotes/*"))
    try:
        listing = check_output("git", "-C", str(folder), "for-each-ref", "--format=%(refname)", *patterns)
    except SightlineError:
        return set()
    # A pattern also matches the references below it.
    return {reference for reference in listing.split() if reference.endswith(f"/{name}")}
