"""Reads the output of `sightline vault render`, and finds changes that were made to it by hand.

The chart's values have a copy of the spec, so a folder can be checked without its source.
"""

from collections.abc import Iterator, Mapping
from itertools import zip_longest
from pathlib import PurePath
from typing import TYPE_CHECKING, Any

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.typed_values import Path, dig, items, mapping
from sightline_core.yaml_document import Located, load_all
from sightline_kube.manifests import Manifest
from sightline_vault.lint.config_reader import Part
from sightline_vault.render.output_files import render_all
from sightline_vault.render.yaml_format import plain

if TYPE_CHECKING:
    from sightline_vault.lint.lint_input import Model

CHANGED = Code(
    "VLT165",
    "rendered file differs from the spec",
    "A file is not what `sightline vault render` writes for the spec in `values.yaml`. It was changed by hand, or "
    "rendered by another version. The next render would undo the change.",
    fix="Make the change in the cluster spec, and run `sightline vault render` again.",
)
_VALUES = "values.yaml"
_HELP = "change the cluster spec instead, and run `sightline vault render` again"


def read_configurations(values: Located) -> Iterator[Part]:
    """Yield the configuration of each server in the chart's values."""
    for index, server in enumerate(items(dig(values.value, ("servers",)))):
        yield _read_configuration(values, ("servers", index, "configuration"), str(dig(server, ("name",))))


def _read_configuration(values: Located, root: Path, name: str) -> Part:
    return Part(
        Manifest(values, root, "", "File", f"{PurePath(values.span.file).name} ({name})"),
        mapping(dig(values.value, root)),
        lambda path: values.key_span((*root, *path)),
    )


def read_network_policies(values: Located, namespace: str) -> list[Manifest]:
    """Return the NetworkPolicies that the chart makes of its values."""
    entries = [mapping(entry) for entry in items(dig(values.value, ("networkPolicies",)))]
    objects = [{"metadata": {"namespace": namespace}, "spec": entry.get("spec")} for entry in entries]
    document = values.changed({"networkPolicies": objects}, ())
    return [
        Manifest(document, ("networkPolicies", index), "networking.k8s.io/v1", "NetworkPolicy", str(entry.get("name")))
        for index, entry in enumerate(entries)
    ]


def render_beside(values_file: str, model: Model, texts: Mapping[str, str]) -> dict[str, str]:
    """Return the expected content of the values, and of the other rendered files in `texts`, by their names there."""
    files, folder = render_all(model.spec), PurePath(values_file).parent
    beside = {name: text for name, text in files.items() if str(folder / name) in texts}
    # Values that were copied to another folder have other neighbours.
    is_rendered = PurePath(values_file).name == _VALUES and any("/" in name for name in beside)
    return {str(folder / name): text for name, text in beside.items() if is_rendered} | {values_file: files[_VALUES]}


def find_changes(expected: Mapping[str, str], model: Model, texts: Mapping[str, str]) -> list[Diagnostic]:
    """Return a finding for the first difference in each file; for the output of an older version, one warning."""
    changes = [change for file, text in expected.items() if (change := _compare(file, texts[file], text))]
    # The copy of the spec has all fields of the version that rendered it.
    fields = {name for name, value in plain(model.spec).items() if value is not None}
    if changes and not fields <= model.document.value.keys():
        text = f"the files of {model.spec.name} were rendered by an older version"
        help_text = "run `sightline vault render` again"
        return [Diagnostic.warning(CHANGED, text, changes[0][1], help_text)]
    return [Diagnostic.error(CHANGED, text, span, _HELP) for text, span in changes]


def _compare(file: str, text: str, expected: str) -> tuple[str, Span] | None:
    """Return the message and the position of the first difference. Formatting only counts in templates."""
    if text == expected:
        return None
    name = PurePath(file).name
    (actual, errors), (wanted, template_errors) = load_all(text, file), load_all(expected, file)
    if not errors and not template_errors and len(actual) == len(wanted) and "{{-" not in expected:
        for document, original in zip(actual, wanted, strict=True):
            if (path := _find_difference(document.value, original.value, ())) is not None:
                what = f"`{'.'.join(map(str, path))}` in {name}" if path else name
                return f"{what} is not as rendered from the spec", document.key_span(path)
        return None
    pairs = zip_longest(text.splitlines(), expected.splitlines())
    line = next((number for number, (one, other) in enumerate(pairs, 1) if one != other), None)
    if line is None:
        return None
    line = max(1, min(line, len(text.splitlines())))
    return f"{name} is not as rendered from the spec", Span(file, line, 1, line, 1)


def _find_difference(actual: Any, wanted: Any, path: Path) -> Path | None:
    if actual == wanted or _is_older_form(actual, wanted, path):
        return None
    if isinstance(actual, list) and isinstance(wanted, list):
        actual, wanted = dict(enumerate(actual)), dict(enumerate(wanted))
    if not isinstance(actual, dict) or not isinstance(wanted, dict):
        return path
    for key in actual | wanted:
        if key not in actual or key not in wanted:
            return (*path, key)
        if difference := _find_difference(actual[key], wanted[key], (*path, key)):
            return difference
    return None


def _is_older_form(actual: Any, wanted: Any, path: Path) -> bool:
    """Whether earlier versions rendered this value of a monitor or a NetworkPolicy, so that it is no change by hand."""
    match path:
        case ("tags",):
            return bool(wanted and sorted(items(actual), key=str) == wanted)
        case ("message",):
            return bool(actual == f"{wanted}\n\n")
        case ("options", "renotify_statuses"):
            return bool(actual == ["alert"])
        case (*_, "podSelector"):
            return (actual, wanted) == ({"matchLabels": {}}, {})
    return False
