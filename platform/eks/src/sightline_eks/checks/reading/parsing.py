"""Parses files. Environments share files, so the results are cached; they must not be changed."""

from __future__ import annotations

from functools import lru_cache
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Span, has_errors
from sightline_core.located import load_all
from sightline_eks.checks.codes import BROKEN, report
from sightline_kube.reading import read_bundle

if TYPE_CHECKING:
    from sightline_core.diagnostics import Diagnostic
    from sightline_core.located import Located
    from sightline_kube.manifests import Manifest


def find_start(file: str) -> Span:
    """Return the place for findings about a whole file."""
    return Span(file, 1, 1, 1, 1)


@lru_cache(maxsize=256)
def parse_document(text: str, file: str) -> tuple[Located | None, tuple[Diagnostic, ...]]:
    """Return the one mapping of a file, or None and an error."""
    documents, findings = load_all(text, file)
    if len(documents) == 1 and isinstance(documents[0].value, dict):
        return documents[0], tuple(findings)
    if not has_errors(findings):
        findings.append(report(BROKEN, "the file must have one mapping", find_start(file)))
    return None, tuple(findings)


@lru_cache(maxsize=512)
def parse_objects(text: str, file: str) -> tuple[tuple[Manifest, ...], tuple[Diagnostic, ...]]:
    """Return the Kubernetes objects of a file; none is an error."""
    bundle, findings = read_bundle({file: text})
    if not bundle.manifests and not has_errors(findings):
        findings.append(report(BROKEN, "the file has no object", find_start(file)))
    return bundle.manifests, tuple(findings)
