"""Runs all checks in their order."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Iterator, Sequence

from sightline_core.errors import SightlineError
from sightline_datadog import settings
from sightline_datadog.documents import Document, Kind
from sightline_project.compiler import compile_environment
from sightline_project.doctor.access import check_keys, check_reading, check_writing
from sightline_project.doctor.installation import check_installation, has_extra
from sightline_project.doctor.missing_data import DataCheck
from sightline_project.doctor.verdicts import Verdict
from sightline_project.loader import find_file, load_project
from sightline_project.part_compiler import read_external, report_failure

_NOT_CHECKED = Verdict("unknown", "data", "no permission and no query was checked")


def examine(env: str | None, period: tuple[int, int], tell: Callable[[str], None]) -> Iterator[Verdict]:
    """Yield the verdicts on the project, the installation and the target; `period` has two Unix seconds.

    Raises:
        SightlineError: the project file cannot be read, or has no such environment.
    """
    project, findings, _ = load_project() if find_file() else (None, [], {})
    documents: list[Document] = []
    kinds = {Kind.SLO, Kind.MONITOR, Kind.DASHBOARD}
    if project is not None:
        for environment in project.select(env):
            compiled = compile_environment(project, environment)
            documents += [document for owned in compiled.documents.values() for document in owned]
            findings += compiled.findings
        kinds = {document.kind for document in documents}
        for part in (part for part in project.unmanaged if part.area == "external"):
            try:
                external, part_findings, _ = read_external(part)
            except SightlineError as error:
                external, part_findings = [], [report_failure(part, error)]
            documents, findings = [*documents, *external], [*findings, *part_findings]
    if first := next((finding for finding in findings if finding.is_error), None):
        fix = "run `sightline check`; the queries of files with errors are not checked"
        yield Verdict("failed", "project", first.message, fix, str(first.span or ""))
        broken = {finding.span.file for finding in findings if finding.is_error and finding.span}
        documents = [document for document in documents if document.span and document.span.file not in broken]
    elif project is None:
        yield Verdict("unknown", "project", "no sightline.yaml, so there are no queries", "run `sightline init`")
    else:
        yield Verdict("ok", "project", f"{project.name} ({project.file})")
    yield from check_installation(sorted({part.area for part in project.parts}) if project else ())
    yield from _check_target(documents, kinds, period, tell)


def _check_target(
    documents: Sequence[Document], kinds: Collection[Kind], period: tuple[int, int], tell: Callable[[str], None]
) -> Iterator[Verdict]:
    try:
        target = settings.resolve(os.environ)
        if not has_extra("datadog"):
            yield from (Verdict("unknown", "site", target.host), _NOT_CHECKED)
            return
        from sightline_datadog.transport import ClientTransport

        transport = ClientTransport(target, waiting=tell)
        keys = check_keys(transport)
        is_backend = target.local and transport.request("GET", "/api/local/v1/status").ok
    except SightlineError as error:
        yield from (Verdict.of("site", error), _NOT_CHECKED)
        return
    yield Verdict("ok", "site", target.host + (" (the local backend, not Datadog)" if is_backend else ""))
    yield keys if target.has_keys or keys.state != "ok" else Verdict("ok", "keys", "none are set or needed")
    if keys.state != "ok":
        yield _NOT_CHECKED
        return
    try:
        yield from check_reading(transport, kinds)
        if not is_backend:
            yield from check_writing(transport, kinds, target.app_key)
        yield from DataCheck(transport, *period).run(documents, tell)
    except SightlineError as error:
        yield Verdict.of("data", error)
