"""The requirements of a track of SLSA, their codes, and the level that follows from them."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal

from sightline_core.codes import Code
from sightline_signing.policy.patterns import matches

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Builder
    from sightline_signing.verification.results import Claim

State = Literal["met", "missing", "unchecked"]
"""A requirement is unchecked if it depends on one that is missing."""
RequirementResult = tuple[State, str]
UNCHECKED: RequirementResult = ("unchecked", "")
_MAX_ID_LENGTH = 1024

NO_PROVENANCE = Code(
    "SIG160",
    "no provenance",
    "Build L1 needs an in-toto statement whose subject is the artifact's digest, and whose predicate is SLSA "
    "provenance with a builder and a build type.",
    fix="Run `sightline slsa provenance` in the build, and `sightline sign attest --type provenance`.",
)
NOT_AUTHENTIC = Code(
    "SIG161",
    "the provenance is not authentic",
    "Anybody can write provenance. Build L2 needs a valid signature by a signer of the policy.",
    fix="Sign the provenance in the build, as one of the policy's `signers`.",
)
BUILDER = Code(
    "SIG162",
    "the builder is not trusted for the level",
    "The policy gives each pair of builder and signer a highest level, whatever the evidence says. Any other builder "
    "gets Build L1.",
    fix="Assess the builder, and name its id, signer and `max_level` in the policy's `builders`.",
)
CONTRADICTED = Code(
    "SIG163",
    "the provenance contradicts its certificate",
    "A job writes its provenance, but the certificate has what the platform knows: repository, commit, workflow and "
    "runner. Provenance that says something else was made for another build, or is forged.",
    fix="Write and sign the provenance in the run that builds; in a reusable workflow, give --builder-id.",
)
NOT_HOSTED = Code(
    "SIG164",
    "the build was not hosted",
    "Build L2 needs a hosted build platform. A self-hosted runner can be anybody's workstation.",
    fix="Build and sign on a runner that the platform hosts.",
)
NOT_ISOLATED = Code(
    "SIG165",
    "the build can forge its provenance",
    "At Build L3 the steps that a project defines can neither sign provenance nor change it.",
    fix="Build and sign in a reusable workflow that callers cannot change, or on a platform that signs by itself.",
)
NO_REVISION = Code(
    "SIG166",
    "the revision is not established",
    "A Source level belongs to a commit. It holds for an artifact only if authentic provenance of a trusted builder "
    "says that the artifact was built from that commit, unchanged.",
    fix="Build from a clean checkout, with signed provenance of one of the policy's `builders`.",
)
NO_SUMMARY = Code(
    "SIG167",
    "no trusted summary of the source",
    "A revision has Source level 0 unless its source control system signed a verification summary that names the "
    "commit and the repository, and that passed.",
    fix="Add the commit's signed verification summary to the evidence, and its issuer to `source_systems`.",
)
SOURCE_LEVEL = Code(
    "SIG168",
    "the source does not have the level",
    "The Source level is the lower of the summary's `verifiedLevels` and the `max_level` of its issuer in the policy.",
    fix="Enforce the level's controls in the source control system, and trust it for the level in `source_systems`.",
)


@dataclass(frozen=True, slots=True)
class Requirement:
    """What a level needs; `why` says how it is met, or what is wrong."""

    level: int
    name: str
    code: Code
    state: State
    why: str


@dataclass(frozen=True, slots=True)
class Track:
    """The Build or the Source track, with its requirements from the lowest level."""

    name: str
    requirements: tuple[Requirement, ...]

    @property
    def level(self) -> int:
        """The highest level whose requirements, and all below, are met."""
        unmet = [requirement.level for requirement in self.requirements if requirement.state != "met"]
        return min(unmet) - 1 if unmet else self.requirements[-1].level


def find_max_level(systems: Iterable[Builder], name: str, claim: Claim) -> int:
    """Return the highest level that the policy gives this id together with the claim's signer; 0 if it gives none."""
    return max((item.max_level for item in find_named(systems, name) if {*item.signers} & {*claim.signers}), default=0)


def find_named(systems: Iterable[Builder], name: str) -> list[Builder]:
    """Return the entries of the policy whose pattern matches an id."""
    return [system for system in systems if 0 < len(name) <= _MAX_ID_LENGTH and matches(system.id, name)]
