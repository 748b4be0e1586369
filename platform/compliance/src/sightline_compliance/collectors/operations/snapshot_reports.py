"""Reads what Vault's jobs have signed: manifests of snapshots and reports of restore drills."""

import json
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from sightline_compliance.collectors.operations.files import read_files
from sightline_compliance.project.model import Project, require
from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from sightline_signing.signer import Verifier

_SUFFIXES = frozenset({".json", ".log", ".txt"})
_IN_LOG = re.compile(r"signed (?:manifest|report): (\{.*\})")


def load_keys(project: Project) -> list[Verifier]:
    """Return the public keys of the jobs.

    Raises:
        SightlineError: None is named, or one cannot be read.
    """
    from sightline_signing.key_files import load_verifier

    paths = require(project.operations.vault.public_keys, "operations.vault.public_keys")
    for path in paths:
        project.read(path)
    return [load_verifier(project.root / path) for path in paths]


def read_envelopes(project: Project, paths: Sequence[str]) -> Iterator[tuple[str, bytes]]:
    """Yield envelopes with their places, unverified: whole files, those in `--json` output, and those in logs.

    Raises:
        SightlineError: A file cannot be read, or has none. That is also so for the log of a job that failed early.
    """
    for name, text in read_files(project, paths, _SUFFIXES):
        lines = enumerate(text.split("\n"), 1)
        envelopes = [(f"{name}:{number}", match[1]) for number, line in lines if (match := _IN_LOG.search(line))]
        with suppress(ValueError, RecursionError):
            match json.loads(text):
                case {"data": {"report": dict(report)}}:
                    envelopes = [(name, json.dumps(report))]
                case {"payload": _}:
                    envelopes = [(name, text)]
        if not envelopes:
            raise SightlineError("nothing signed found", where=name, help="name the log of a job that has completed")
        yield from ((where, content.encode()) for where, content in envelopes)
