"""Moves findings from the output of `helm template` to the chart's templates."""

from dataclasses import replace
from difflib import SequenceMatcher

from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.files import read_text
from sightline_eks.checks.applications.reader import HELM_OUTPUT, Contents

_SOURCE = "# Source: "


def move_to_template(finding: Diagnostic, contents: Contents) -> Diagnostic:
    """Return a finding at the line that most likely rendered it, and add that file to `contents.texts`.

    Helm names only the template, so the lines are aligned by their keys. A packed subchart is shown at `Chart.yaml`.
    """
    chart, texts = contents.folder, contents.texts
    if chart is None or finding.span is None or finding.span.file != HELM_OUTPUT:
        return finding
    output = texts[HELM_OUTPUT].split("\n")
    index = min(finding.span.line, len(output)) - 1
    comments = [number for number, line in enumerate(output) if line.startswith(_SOURCE)]
    start = max((number for number in comments if number <= index), default=0)
    end = min((number for number in comments if number > index), default=len(output))
    source = output[start].removeprefix(_SOURCE).partition("/")[2]
    is_unpacked = ".." not in source and (chart / source).is_file()
    file = chart / (source if is_unpacked else "Chart.yaml")
    template = texts.setdefault(str(file), read_text(file)).splitlines() or [""]
    line = _align(output[start:end], template, index - start) if is_unpacked else 0
    indent = len(template[line]) - len(template[line].lstrip())
    span = Span(str(file), line + 1, indent + 1, line + 1, len(template[line]) + 1)
    return replace(finding, span=span, related=(), label=finding.label if is_unpacked else f"in {source}")


def _align(output: list[str], template: list[str], index: int) -> int:
    """Return the template's line for one of the output; for a generated line, that after the last common one."""
    output_keys, template_keys = ([line.partition(":")[0] for line in lines] for lines in (output, template))
    line = 0
    for block in SequenceMatcher(None, output_keys, template_keys, autojunk=False).get_matching_blocks():
        if block.size and block.a <= index:
            line = block.b + min(index - block.a, block.size)
    return min(line, len(template) - 1)
