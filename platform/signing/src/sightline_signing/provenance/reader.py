"""Reads what SLSA provenance of version 1 or 0.2 says, whoever wrote it."""

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_signing.provenance.writer import COMMIT

if TYPE_CHECKING:
    from sightline_signing.verification.results import Claim

_SOURCE = re.compile(r"(?:git\+)?([a-z]+://[^/]*/[^@]*)(?:@(.*))?", re.DOTALL)
_MAX_BUILDER_ID_LENGTH = 1024


@dataclass(frozen=True, slots=True)
class Provenance:
    """The fields that decide a level; each is empty if it is not stated. `claim` is None unless it is verified."""

    where: str
    claim: Claim | None
    builder: str
    build_type: str
    repository: str
    ref: str
    commit: str
    dirty: bool
    named_repository: str
    """The repository in the external parameters."""
    workflow: str
    """The path of the file that started the build."""
    runner: str
    invocation: str


def read_provenance(predicate: Any, where: str, claim: Claim | None = None) -> Provenance:
    """Read a predicate of any shape. Only the first dependency is the source: any build can use another repository."""
    if definition := pick(predicate, "buildDefinition"):
        run, external = pick(predicate, "runDetails"), pick(definition, "externalParameters")
        source = next(iter(pick_list(definition, "resolvedDependencies")), None)
        workflow = pick_text(external, "workflow", "path")
    else:
        definition, run, external = predicate, predicate, None
        source = pick(predicate, "invocation", "configSource")
        workflow = pick_text(source, "entryPoint")
    paths = (("workflow", "repository"), ("source", "uri"), ("source", "repository"), ("source",))
    named = next(filter(None, (pick_text(external, *path) for path in paths)), "")
    # GitLab Runner calls the commit `sha256`.
    digests = [pick_text(source, "digest", name) for name in ("gitCommit", "sha1", "sha256")]
    builder = pick_text(run, "builder", "id")
    return Provenance(
        where,
        claim,
        builder if len(builder) <= _MAX_BUILDER_ID_LENGTH else "",
        pick_text(definition, "buildType"),
        *split_source(pick_text(source, "uri")),
        commit=next(filter(COMMIT.fullmatch, digests), ""),
        dirty=bool(pick(source, "annotations", "dirty")),
        named_repository=split_source(named)[0],
        workflow=workflow,
        runner=pick_text(definition, "internalParameters", "github", "runner_environment"),
        invocation=pick_text(run, "metadata", "invocationId"),
    )


def split_source(uri: str) -> tuple[str, str]:
    """Return the repository of `git+URL@REF` in one spelling, and the ref."""
    match = _SOURCE.fullmatch(uri)
    if match is None:
        return uri, ""
    return match[1].lower().rstrip("/").removesuffix(".git"), match[2] or ""
