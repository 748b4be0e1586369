"""Builds the dashboards of a directory and checks them."""

from collections.abc import Collection, Mapping
from pathlib import Path

from sightline_core.diagnostics import Diagnostic, has_errors
from sightline_core.errors import SightlineError
from sightline_core.suggestions import suggestion
from sightline_dashboards import checks
from sightline_dashboards.loader import SAMPLES, Loader
from sightline_datadog.documents import Document


def list_keys(directory: Path = SAMPLES) -> tuple[list[str], list[Diagnostic], Mapping[str, str]]:
    """Return the keys of the dashboards, the findings of files that cannot be imported, and the source code."""
    loader = Loader(directory)
    with loader.importing():
        boards, findings = loader.find_boards()
    return [board.key for board in boards], findings, loader.sources


def compile_boards(
    wanted: Collection[str] = (), directory: Path = SAMPLES, variables: Mapping[str, str] | None = None
) -> tuple[list[Document], list[Diagnostic], Mapping[str, str]]:
    """Build and check the dashboards with these keys, by default all; `variables` are the values of `${name}`.

    Returns:
        The documents that have no errors, the findings, and the source code by file name, for code frames.

    Raises:
        SightlineError: no file has a wanted key, although all were imported.
    """
    loader = Loader(directory)
    with loader.importing():
        boards, findings = loader.find_boards()
        keys, selected = {board.key for board in boards}, set(wanted)
        unknown = sorted(selected - keys)
        if unknown and not findings:
            help_text = suggestion(unknown[0], keys, "use a key that `sightline dashboards list` prints, or set --dir")
            raise SightlineError(f"unknown dashboard `{unknown[0]}`", where=str(directory), help=help_text)
        if selected and not unknown:
            findings = []  # they are about other files
        results = [loader.build(board) for board in boards if not selected or board.key in selected]
    documents = []
    for result in results:
        if isinstance(result, Diagnostic):
            findings.append(result)
            continue
        document = result.with_variables(variables or {})
        board_findings = checks.run([document])
        findings += board_findings
        if not has_errors(board_findings):
            documents.append(document)
    return documents, findings, loader.sources
