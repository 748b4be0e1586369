"""Finds the files that were changed after they were rendered. `read_rendered` reports missing and added files."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_eks.checks.codes import EDITED, NO_DIGESTS, report
from sightline_eks.checks.readers.files import find_start
from sightline_eks.render.digests import hash_file, hash_summary
from sightline_eks.render.files import SUMMARY

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered


def check_edits(env: Rendered) -> Iterator[Diagnostic]:
    """Yield an error for each file that does not match its digest, or a notice if there are no digests."""
    files, digests = env.files, env.summary.digests
    summary_path = f"{files.name}/{SUMMARY}"
    if digests is None:
        message = f"edits by hand were not checked in `{files.name}`: its {SUMMARY} has no digests"
        yield report(NO_DIGESTS, message, find_start(files.locate(summary_path)), severity=Severity.INFO)
        return
    actual = {path: hash_file(text) for path, text in files.texts.items() if path in digests}
    actual[summary_path] = hash_summary(files.texts[summary_path], summary_path, digests)
    for path, digest in actual.items():
        if digest != digests.get(path):
            message = f"{path} was changed after `{files.name}` was rendered"
            yield report(EDITED, message, find_start(files.locate(path)))
