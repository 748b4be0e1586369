"""Parses Kubernetes objects from YAML and JSON, including lists and the output of `helm template`."""

import re
from bisect import bisect_right
from collections.abc import Iterator, Mapping

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_core.typed_values import Path, dig
from sightline_core.yaml_document import Located, load_all
from sightline_kube.manifests import Bundle, Manifest

__all__ = ["read_bundle"]

NO_OBJECT = Code(
    "KUBE001",
    "not a Kubernetes object",
    "A document must be a Kubernetes object, not a list, a string or a number. `kubectl apply` would stop here.",
    fix="Separate objects by `---`, or put them into a `kind: List`.",
)
NO_IDENTITY = Code(
    "KUBE002",
    "object without apiVersion, kind or name",
    "The object has no apiVersion, kind or name. Empty templates are the usual cause.",
    fix="Add the missing fields.",
)

_SOURCE = re.compile(r"^# Source: (\S.*?)[ \t\r]*$", re.MULTILINE)


def read_bundle(texts: Mapping[str, str]) -> tuple[Bundle, list[Diagnostic]]:
    """Parse the objects of some texts, given by file name.

    Lists (`kind: List`, `PodList` and the like) are flattened. Invalid documents are reported and left out.
    """
    manifests: list[Manifest] = []
    findings: list[Diagnostic] = []
    for file, text in texts.items():
        documents, syntax_findings = load_all(text, file)
        findings += syntax_findings
        sources = _Sources(text)
        for document in documents:
            source = sources.of(document)
            for parsed in _objects(document, (), source, "", ""):
                if isinstance(parsed, Manifest):
                    manifests.append(parsed)
                else:
                    findings.append(parsed)
    return Bundle(tuple(manifests)), findings


class _Sources:
    """The Helm templates in the comments `# Source: …`."""

    def __init__(self, text: str) -> None:
        self._at: list[tuple[int, str]] = []
        line, seen = 1, 0
        for match in _SOURCE.finditer(text):
            line += text.count("\n", seen, match.start())
            seen = match.start()
            self._at.append((line, match[1]))

    def of(self, document: Located) -> str:
        """Return the template of a document: the last comment before it."""
        index = bisect_right(self._at, (document.span.line, ""))
        return self._at[index - 1][1] if index else ""


def _objects(
    document: Located, root: Path, source: str, api_version: str, kind: str
) -> Iterator[Manifest | Diagnostic]:
    """Yield an object, or the items of a list; `api_version` and `kind` are the defaults for items."""
    value = dig(document.value, root)
    span = document.span_of(root)
    if not isinstance(value, dict):
        yield Diagnostic(
            NO_OBJECT,
            Severity.ERROR,
            f"expected a Kubernetes object, not {_name_type(value)}",
            span,
            "an object is a mapping with apiVersion, kind and metadata",
            help="remove it, or separate the documents by `---`",
            url=page(NO_OBJECT),
        )
        return
    known = {"apiVersion": api_version, "kind": kind}
    known |= {key: value[key] for key in known if isinstance(value.get(key), str) and value[key]}
    listed = known["kind"].removesuffix("List")
    if known["kind"].endswith("List") and isinstance(value.get("items"), list):
        # Items of a typed list, such as PodList, have no kind and apiVersion.
        inner = known["apiVersion"] if listed else ""
        for index in range(len(value["items"])):
            yield from _objects(document, (*root, "items", index), source, inner, listed)
        return
    name = dig(value, ("metadata", "name")) or dig(value, ("metadata", "generateName"))
    missing = [key for key in ("apiVersion", "kind") if not known[key]]
    if not isinstance(name, str) or not name:
        missing.append("metadata.name")
    if missing:
        yield _unidentified(document, root, missing)
    else:
        yield Manifest(document, root, known["apiVersion"], known["kind"], str(name), source)


def _unidentified(document: Located, root: Path, missing: list[str]) -> Diagnostic:
    kind = dig(document.value, (*root, "kind"))
    what = f"this {kind}" if isinstance(kind, str) and kind else "this object"
    place = next(
        (
            document.span_of((*root, *field.split(".")))
            for field in missing
            if dig(document.value, (*root, *field.split("."))) is not None
        ),
        document.span_of((*root, "kind")) if isinstance(kind, str) else document.span_of(root),
    )
    return Diagnostic(
        NO_IDENTITY,
        Severity.ERROR,
        f"{what} has no {' and no '.join(missing)}",
        place,
        "must be a string",
        help=f"add {' and '.join(f'`{field}`' for field in missing)}",
        url=page(NO_IDENTITY),
    )


def _name_type(value: object) -> str:
    return {list: "a list", str: "a string", bool: "a boolean", int: "a number", float: "a number"}.get(
        type(value), "null"
    )
