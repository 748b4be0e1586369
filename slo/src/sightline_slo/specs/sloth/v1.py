"""Reads `version: prometheus/v1`, Sloth's own format."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any

from sightline_core.spec import read_spec
from sightline_slo.model import Spec
from sightline_slo.sloth.go.formats import as_text
from sightline_slo.specs.native.spec import CODES
from sightline_slo.specs.sloth.common import HeadSpec, read_slos

if TYPE_CHECKING:
    from sightline_core.diagnostics import Diagnostic
    from sightline_core.yaml_document import Located, Path
    from sightline_slo.specs import Context

VERSION = "prometheus/v1"


def read(document: Located, context: Context, findings: list[Diagnostic]) -> Spec | None:
    """Return the SLOs of a file; see `Reader.read`."""
    spec = read_spec(
        HeadSpec, _convert_labels(_without_extensions(document)), findings, CODES, version=VERSION, nulls=True
    )
    if spec is None:
        return None
    return Spec(VERSION, tuple(read_slos(spec, spec.value, context)), spec.value.labels, document.span.file)


def _without_extensions(document: Located) -> Located:
    """Return a document without `x-name:`, under which users write parts that they repeat by aliases."""
    kept = {name: value for name, value in document.value.items() if not name.startswith("x-")}
    return replace(document, value=kept) if len(kept) < len(document.value) else document


def _convert_labels(document: Located) -> Located:
    """Convert numbers and booleans in labels, annotations and options to strings, as Sloth does."""
    changed: list[Path] = []

    def text(value: Any, path: Path) -> Any:
        if isinstance(value, dict):
            return {name: text(item, (*path, name)) for name, item in value.items()}
        if isinstance(value, list):
            return [text(item, (*path, index)) for index, item in enumerate(value)]
        if isinstance(value, str) or not {"labels", "annotations", "options"} & set(path[-2:-1]):
            return value
        changed.append(path)
        return "" if value is None else as_text(value)

    value = text(document.value, ())
    return document.changed(value, changed) if changed else document
