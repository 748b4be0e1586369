"""Finds the provenance of an artifact and the summaries of its source, and has their signatures verified."""

from collections.abc import Callable, Iterable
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
from sightline_signing.predicates import PROVENANCE_TYPES, SUMMARY
from sightline_signing.provenance.reader import Provenance, read_provenance
from sightline_signing.registry.evidence import Evidence
from sightline_signing.unverified_json import parse_json, split_documents, unwrap
from sightline_signing.verification.bundles import Bundle, read_bundle, read_legacy_attestation, split_attestations
from sightline_signing.verification.claims import ClaimCollector
from sightline_signing.verification.conditions import check_repository
from sightline_signing.verification.payloads import is_about
from sightline_signing.verification.refusals import RefusalError
from sightline_signing.verification.results import Claim
from sightline_signing.verification.signed_bytes import Message

_SUFFIXES = frozenset({".json", ".jsonl", ".sigstore", ".bundle", ".slsa", ".intoto"})
_MAX_FILES = 1000


@dataclass(frozen=True, slots=True)
class _UnverifiedStatement:
    """A statement that is not verified, and the reader of the bundle or envelope that it came in, if any."""

    where: str
    statement: Any = field(repr=False)
    read: Callable[[], Bundle] | None = field(repr=False)

    def is_about(self, digest: str, artifact: Message | None = None) -> bool:
        return any(is_about(subject, digest, artifact) for subject in pick_list(self.statement, "subject"))


@dataclass
class SlsaEvidence:
    """The provenance and the verification summaries among some evidence. `problems` name what could not be read."""

    policy: Policy
    now: datetime
    offline: bool = False
    problems: list[str] = field(default_factory=list)
    artifact: Message | None = None
    """The file, for provenance that has another digest than its SHA-256."""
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
        """Read a statement, an envelope, a bundle or a list of attestations, or one of them in each line."""
        for line, part in split_documents(text, name):
            for where, content in split_attestations(part.encode(errors="replace"), line):
                self._add_document(content, where, partial(read_bundle, content))

    def add_image(self, evidence: Evidence, repository: str) -> None:
        """Read what a registry has: the bundles and, unless a rule has `legacy: false`, the `.att` tag."""
        self.problems += evidence.problems
        for bundle in evidence.bundles:
            self.add_text(bundle.content.decode(errors="replace"), bundle.where)
        if all(rule.legacy for rule in self.policy.find_image_rules(repository)):
            for layer in evidence.legacy_attestations:
                read = partial(read_legacy_attestation, layer.payload, layer.annotations)
                self._add_document(layer.payload, layer.where, read)

    def _add_document(self, content: bytes, where: str, read: Callable[[], Bundle]) -> None:
        """Read one statement, envelope or bundle; `read` returns its signature."""
        try:
            value = parse_json(content.decode(errors="replace"), where)
            statement = unwrap(value, where)
        except SightlineError as error:
            self.problems.append(f"{error.where}: {error.message}: {error.why}")
            return
        kind = pick_text(statement, "predicateType")
        if kind in {*PROVENANCE_TYPES, SUMMARY}:
            piece = _UnverifiedStatement(where, statement, None if statement is value else read)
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
            if piece.is_about(digest, self.artifact):
                claim, why = self._verify(piece, digest, repository, self.artifact)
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

    def _verify(
        self, piece: _UnverifiedStatement, subject: str, repository: str = "", artifact: Message | None = None
    ) -> tuple[Claim | None, str]:
        if piece.read is None:
            return None, "it is not signed"
        updating = () if self.offline else self.policy.signers.keys()
        collector = ClaimCollector(subject, artifact, "any", self.policy, self.now, updating)
        collector.add(piece.where, piece.read)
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
