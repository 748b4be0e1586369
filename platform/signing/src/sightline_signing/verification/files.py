"""Verifies a file by the bundles next to it."""

import re
from collections.abc import Iterator, Sequence
from datetime import datetime
from functools import partial
from itertools import islice
from pathlib import Path

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.errors import SightlineError
from sightline_core.files import MAX_FILE_BYTES
from sightline_signing.files import BUNDLE_SUFFIXES
from sightline_signing.policy.model import Policy
from sightline_signing.verification import codes
from sightline_signing.verification.bundles import CANNOT_READ, read_bundle, split_attestations
from sightline_signing.verification.claims import ClaimCollector, Kind
from sightline_signing.verification.payloads import MAX_LEGACY_BYTES, is_signed_payload
from sightline_signing.verification.policy_rules import (
    RuleInput,
    apply_rules,
    list_signers,
    refuse_revoked,
    refuse_unmatched,
)
from sightline_signing.verification.refusals import EvidenceProblem
from sightline_signing.verification.results import Claim, Verdict
from sightline_signing.verification.signed_bytes import File, Message, open_regular

MAX_FILES = 256
MAX_LINES = 100
MAX_BUNDLES = 256
"""In all files together. With an Ed25519 key, each of them costs a pass over the artifact."""
_DIGEST = re.compile(r"sha256:[0-9a-f]{64}|(?!sha256:)\w+:[0-9a-f]{40,128}")
_LINE = re.compile(rb"\S[^\n]*")


def verify_file(
    file: Path, policy: Policy, *, now: datetime, bundles: Sequence[Path] | None = None, offline: bool = False
) -> Verdict:
    """Verify a file by the given bundles, or else by those that `find_bundles` returns.

    `offline` does without Sigstore's TUF repository.

    Raises:
        SightlineError: The file, a given bundle or the trusted root cannot be read.
    """
    content, rules = File(file), policy.find_file_rules(file.name)
    digest, names = f"sha256:{content.sha256.hex()}", tuple(rule.name for rule in rules)
    if not rules:
        return Verdict(str(file), digest, (), (), (refuse_unmatched(file.name, "files", policy),))
    if digest in policy.spec.revoked:
        return Verdict(str(file), digest, names, (), (refuse_revoked(digest, policy),))
    kind: Kind = "payload" if is_signed_payload(_read_start(file, MAX_LEGACY_BYTES)) else "file"
    collector = ClaimCollector(digest, content, kind, policy, now, () if offline else list_signers(rules))
    collect_bundles(collector, find_bundles(file, digest) if bundles is None else bundles, required=bundles is not None)
    findings = apply_rules(RuleInput(str(file), "", collector.claims, collector.problems, policy, now), rules)
    return Verdict(str(file), digest, names, tuple(collector.claims), findings)


def read_claims(
    digest: str | Path, bundles: Sequence[Path], policy: Policy, *, now: datetime, offline: bool = False
) -> tuple[tuple[Claim, ...], tuple[Diagnostic, ...]]:
    """Return what signers of the policy provably said about an artifact, and a warning for each other bundle.

    `digest` is `sha256:…`, another digest of a subject such as `gitCommit:…`, or the file, without which its signatures
    by P-384 and Ed25519 keys cannot be verified. No rule is applied, but `revoked` and `not_after` are.

    Raises:
        SightlineError: The digest is invalid, or the file or the trusted root cannot be read.
    """
    artifact: Message | None
    if not isinstance(digest, str):
        artifact = File(digest)
        digest = f"sha256:{artifact.sha256.hex()}"
    elif _DIGEST.fullmatch(digest):
        artifact = Message(bytes.fromhex(digest[-64:])) if digest.startswith("sha256:") else None
    else:
        raise SightlineError("not a digest", where=digest, help="write sha256: and 64 hexadecimal digits")
    if digest in policy.spec.revoked:
        return (), (refuse_revoked(digest, policy),)
    collector = ClaimCollector(digest, artifact, "any", policy, now, () if offline else policy.signers.keys())
    collect_bundles(collector, bundles, required=False)
    return tuple(collector.claims), tuple(problem.report(Severity.WARNING) for problem in collector.problems)


def find_bundles(file: Path, digest: str) -> list[Path]:
    """Return the bundles beside a file, by the names that Sigstore's clients, `gh` and slsa-github-generator use.

    Raises:
        SightlineError: The folder cannot be listed.
    """
    ours = rf"{re.escape(file.name)}(\..+)?({'|'.join(map(re.escape, BUNDLE_SUFFIXES))})"
    pattern = re.compile(rf"{ours}|{digest.replace(':', '[:-]')}\.jsonl|multiple\.intoto\.jsonl")
    try:
        paths = [path for path in file.parent.iterdir() if pattern.fullmatch(path.name)]
    except OSError as error:
        why, fix = error.strerror or "", "name the bundles with --bundle"
        raise SightlineError("cannot list a folder", where=str(file.parent), why=why, help=fix) from error
    return sorted(paths, key=lambda path: (len(path.name), path.name))


def collect_bundles(collector: ClaimCollector, paths: Sequence[Path], *, required: bool) -> None:
    """Add the bundles in these files to the collector.

    Raises:
        SightlineError: A `required` file cannot be read.
    """

    def skip(why: str, where: object) -> None:
        collector.problems.append(EvidenceProblem(codes.UNREADABLE, CANNOT_READ, why, str(where)))

    paths = list(dict.fromkeys(paths))
    if len(paths) > MAX_FILES:
        skip(f"only the first {MAX_FILES} of {len(paths)} files were read", paths[MAX_FILES].parent)
    left = MAX_BUNDLES
    for path in paths[:MAX_FILES]:
        try:
            content = _read_start(path, MAX_FILE_BYTES)
        except SightlineError as error:
            if required:
                raise
            skip(error.why, path)
            continue
        bundles = list(islice(_split_bundles(content, str(path)), MAX_LINES + 1))
        if len(bundles) > MAX_LINES:
            skip(f"only the first {MAX_LINES} lines or bundles were read", path)
        for where, bundle in bundles[:MAX_LINES]:
            if not left:
                skip(f"only the first {MAX_BUNDLES} bundles were read", path.parent)
                return
            left -= 1
            collector.add(where, partial(read_bundle, bundle))


def _split_bundles(content: bytes, where: str) -> Iterator[tuple[str, bytes]]:
    first = _LINE.search(content)
    has_lines = (
        first and _LINE.search(content, first.end()) and (first[0].rstrip().endswith(b"}") or where.endswith(".jsonl"))
    )
    if not has_lines or len(content) > MAX_FILE_BYTES:
        yield from split_attestations(content, where)
        return
    number, position = 1, 0
    for line in _LINE.finditer(content):
        number, position = number + content.count(b"\n", position, line.start()), line.start()
        yield from split_attestations(line[0], f"{where}:{number}")


def _read_start(path: Path, size: int) -> bytes:
    """Return one byte more than `size` of a larger file."""
    with open_regular(path) as file:
        return file.read(size + 1)
