"""Compares the source that provenance names, in any version, with a rule and with its certificate."""

import re
from typing import Any

from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_signing.policy.patterns import matches
from sightline_signing.verification import codes
from sightline_signing.verification.refusals import RefusalError, quote
from sightline_signing.verification.results import Claim

_SOURCE = re.compile(r"(?:git\+)?([a-z]+://[^/]+/[^@#?]*?)(?:\.git)?/?(?:[@#](.*)|\?.*)?")
_MAX_URI_LENGTH = 1024


def check_source(claim: Claim, pattern: str) -> None:
    """Check that provenance names a source that matches, and that its certificate names no other."""
    if not pattern:
        return
    certified = _split(claim.certificate.get("source_repository_uri", ""))
    named = [repository for repository, _ in (*_list_sources(claim)[:1], certified) if repository]
    if not named:
        raise RefusalError(codes.OTHER_SOURCE, "names no source", f"expected `{pattern}`")
    for source in named:
        if len(source) > _MAX_URI_LENGTH or ".." in source.split("/") or not matches(_split(pattern)[0], source):
            raise RefusalError(codes.OTHER_SOURCE, "names another source", f"it is {quote(source)}, not `{pattern}`")


def check_ref(claim: Claim, pattern: str) -> None:
    """Check that provenance or its certificate names the built ref, and that each one that they name matches."""
    if not pattern:
        return
    sources, digests = _list_sources(claim), pick(_find_checkout(claim), "digest")
    commit = pick_text(digests, "gitCommit") or pick_text(digests, "sha1")
    # A job can check out another commit than that of the ref on which it runs.
    if commit and commit != (certified := claim.certificate.get("source_repository_digest", commit)):
        why = f"it is {quote(commit)}, but the job ran on {quote(certified)}"
        raise RefusalError(codes.OTHER_SOURCE, "names another commit", why)
    stated = [ref for repository, ref in sources if repository == sources[0][0] and ref != commit]
    refs = [ref for ref in (*stated, claim.certificate.get("source_repository_ref")) if ref]
    if not refs:
        raise RefusalError(codes.OTHER_SOURCE, "names no ref", f"expected `{pattern}`")
    for ref in refs:
        if len(ref) > _MAX_URI_LENGTH or not matches(pattern, ref):
            raise RefusalError(codes.OTHER_SOURCE, "names another ref", f"it is {quote(ref)}, not `{pattern}`")


def is_dirty(claim: Claim) -> bool:
    """Whether it is provenance that marks its source as dirty."""
    return bool(pick(_find_checkout(claim), "annotations", "dirty"))


def refuse_dirty() -> RefusalError:
    """Return the refusal of such provenance."""
    return RefusalError(codes.DIRTY, "is of a dirty working tree", "the files differed from the commit that it names")


def _find_checkout(claim: Claim) -> Any:
    """Return the descriptor of the source. Of the dependencies only the first is it: any build can use a library."""
    if definition := pick(claim.predicate, "buildDefinition"):
        return next(iter(pick_list(definition, "resolvedDependencies")), None)
    config = pick(claim.predicate, "invocation", "configSource")
    return config if pick_text(config, "uri") else next(iter(pick_list(claim.predicate, "materials")), None)


def _list_sources(claim: Claim) -> list[tuple[str, str]]:
    """Return the repository and the ref in each place where builders write them; the first repository was built."""
    external = pick(claim.predicate, "buildDefinition", "externalParameters")
    places = (
        (pick(external, "workflow"), "repository"),
        (pick(external, "source"), "uri"),
        (external, "source"),
        (external, "repository"),
        (_find_checkout(claim), "uri"),
        (pick(external, "source"), "repository"),
    )
    sources = []
    for parent, field in places:
        if uri := pick_text(parent, field):
            repository, ref = _split(uri)
            sources.append((repository, ref or pick_text(parent, "ref")))
    return sources


def _split(uri: str) -> tuple[str, str]:
    match = _SOURCE.fullmatch(uri) if len(uri) <= _MAX_URI_LENGTH else None
    return (match[1], match[2] or "") if match else (uri, "")
