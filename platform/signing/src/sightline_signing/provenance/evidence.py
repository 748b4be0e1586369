"""Finds the provenance of an artifact and the summaries of its source, and has their signatures verified."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_signing.policy.model import Policy
from sightline_signing.policy.spec import Rule
from sightline_signing.predicates import SUMMARY
from sightline_signing.provenance.reader import TYPES, Provenance, read_provenance
from sightline_signing.unverified_json import parse_json, split_documents, unwrap
from sightline_signing.verification.bundles import read_bundle
from sightline_signing.verification.claims import ClaimCollector
from sightline_signing.verification.conditions import check_repository
from sightline_signing.verification.refusals import RefusalError
from sightline_signing.verification.results import Claim

_SUFFIXES = frozenset({".json", ".jsonl", ".sigstore", ".bundle", ".slsa", ".intoto"})
_MAX_FILES = 1000


@dataclass(frozen=True, slots=True)
class _UnverifiedStatement:
    """A statement that is not verified, and the bundle that it came in, if any."""

    where: str
    statement: Any = field(repr=False)
    bundle: bytes = field(repr=False)
    enveloped: bool

    def is_about(self, digest: str) -> bool:
        algorithm, _, value = digest.partition(":")
        return any(pick(subject, "digest", algorithm) == value for subject in pick_list(self.statement, "subject"))


@dataclass
class SlsaEvidence:
    """The provenance and the verification summaries among some evidence. `problems` name what could not be read."""

    policy: Policy
    now: datetime
    offline: bool = False
    problems: list[str] = field(default_factory=list)
    _provenance: list[_UnverifiedStatement] = field(default_factory=list)
    _summaries: list[_UnverifiedStatement] = field(default_factory=list)
    _predicates: list[str] = field(default_factory=list)

    def add_files(self, files: Iterable[Path]) -> None:
        """Read files as `add_text` does. One that cannot be read is added to `problems`."""
        for file in files:
            try:
                self.add_text(read_text(file), str(file))
            except SightlineError as error:
                self.problems.append(f"{file}: {error.message}: {error.why}")

    def add_text(self, text: str, name: str) -> None:
        """Read a statement, an envelope or a bundle, or one of them in each line."""
        for where, part in split_documents(text, name):
            try:
                value = parse_json(part, where)
                statement = unwrap(value, where)
            except SightlineError as error:
                self.problems.append(f"{error.where}: {error.message}: {error.why}")
                continue
            kind = pick_text(statement, "predicateType")
            if kind in {*TYPES, SUMMARY}:
                bundle = json.dumps(value).encode() if pick(value, "dsseEnvelope") else b""
                piece = _UnverifiedStatement(where, statement, bundle, statement is not value)
                (self._summaries if kind == SUMMARY else self._provenance).append(piece)
            elif pick(statement, "buildDefinition"):
                self._predicates.append(where)

    def find_provenance(self, digest: str, repository: str = "") -> list[tuple[Provenance, str]]:
        """Return each provenance about a digest, and why it is unverified, if it is. `repository` is an image's.

        Raises:
            SightlineError: The trusted root cannot be read.
        """
        results = []
        for piece in self._provenance:
            if piece.is_about(digest):
                claim, why = self._verify(piece, digest, repository)
                predicate = claim.statement.predicate if claim and claim.statement else piece.statement.get("predicate")
                results.append((read_provenance(predicate, piece.where, claim), why))
        return results

    def explain_no_provenance(self) -> str:
        """Return what there is instead of provenance about the artifact; empty if there is nothing."""
        if self._provenance:
            return f"{self._provenance[0].where} is about another digest"
        return f"{self._predicates[0]} is a predicate, which names no artifact" if self._predicates else ""

    def find_summaries(self, commit: str) -> tuple[list[Claim], str]:
        """Return the verified summaries about a commit, and why another does not count.

        Raises:
            SightlineError: The trusted root cannot be read.
        """
        subject, claims, reasons = f"gitCommit:{commit}", [], []
        for piece in self._summaries:
            if piece.is_about(subject):
                claim, why = self._verify(piece, subject)
                claims += [claim] if claim else []
                reasons += [f"{piece.where}: {why}"] if why else []
        reasons += [f"{summary.where} is not about this commit" for summary in self._summaries[:1]]
        return claims, next(iter(reasons), "")

    def _verify(self, piece: _UnverifiedStatement, subject: str, repository: str = "") -> tuple[Claim | None, str]:
        if not piece.bundle:
            return None, "it is an envelope without a Sigstore bundle" if piece.enveloped else "it is not signed"
        updating = () if self.offline else self.policy.signers.keys()
        collector = ClaimCollector(subject, None, "any", self.policy, self.now, updating)
        collector.add(piece.where, partial(read_bundle, piece.bundle))
        try:
            for claim in collector.claims if repository else ():
                for rule in self.policy.find_image_rules(repository) or (Rule(name="", signers=()),):
                    check_repository(claim, repository, rule)
        except RefusalError as error:
            collector.problems.append(error.to_problem(piece.where))
        if not collector.problems:
            return collector.claims[0], ""
        problem = collector.problems[0]
        return None, ": ".join(filter(None, [f"its signature {problem.text} ({problem.code})", problem.why]))


def list_evidence(folder: Path) -> list[Path]:
    """Return the files in a folder and below it that may be evidence.

    Raises:
        SightlineError: There are too many.
    """
    files = []
    for file in folder.rglob("*"):
        if file.suffix.lower() in _SUFFIXES and file.is_file():
            files.append(file)
            if len(files) > _MAX_FILES:
                fix = "name the folder that has only the evidence"
                raise SightlineError(f"more than {_MAX_FILES} JSON files", where=str(folder), help=fix)
    return sorted(files)
