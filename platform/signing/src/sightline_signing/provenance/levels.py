"""The SLSA levels of an artifact, and how they are shown."""

from collections.abc import Iterator
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_signing.provenance.build_track import assess_build
from sightline_signing.provenance.requirements import Track
from sightline_signing.provenance.source_track import assess_source
from sightline_signing.verification.refusals import make_finding

if TYPE_CHECKING:
    from sightline_signing.provenance.evidence import SlsaEvidence


@dataclass(frozen=True, slots=True)
class Levels:
    """Both tracks, by one provenance."""

    build: Track
    source: Track


def find_levels(digest: str, slsa: SlsaEvidence, repository: str = "") -> Levels:
    """Return the levels by the best provenance. Pieces of different provenance never add up.

    Raises:
        SightlineError: The trusted root cannot be read.
    """
    policy, candidates = slsa.policy, []
    for provenance, why in slsa.find_provenance(digest, repository):
        build = assess_build(provenance, policy, why_unverified=why)
        summaries, why_none = slsa.find_summaries(provenance.commit) if provenance.claim else ([], "")
        candidates.append(Levels(build, assess_source(provenance, build, summaries, policy, why_none=why_none)))
    nothing = assess_build(None, policy, why_none=slsa.explain_no_provenance())
    return max(candidates, key=_rank, default=Levels(nothing, assess_source(None, nothing, (), policy)))


def _rank(levels: Levels) -> tuple[int, int, int]:
    return levels.build.level, levels.source.level, sum(item.state == "met" for item in levels.build.requirements)


def report_missing(track: Track, min_level: int = 0) -> list[Diagnostic]:
    """Return a finding for each missing requirement; it is an error if the level `min_level` needs it."""
    return [
        make_finding(
            requirement.code,
            f"{track.name} L{requirement.level} needs: {requirement.name}",
            requirement.why,
            severity=Severity.ERROR if requirement.level <= min_level else Severity.INFO,
        )
        for requirement in track.requirements
        if requirement.state == "missing"
    ]


def describe_track(track: Track) -> Iterator[str]:
    """Yield the level and a line for each requirement, with how to meet those that are missing."""
    yield f"{track.name} L{track.level}"
    helped = set()
    for item in track.requirements:
        yield f"  {item.state:9}  L{item.level}  {item.name}" + (f": {item.why}" if item.why else "")
        if item.state == "missing" and item.code not in helped:
            helped.add(item.code)
            yield f"{'':17}{item.code}: {item.code.fix}"


def dump_track(track: Track) -> dict[str, Any]:
    """Return a track as JSON."""
    listed = [asdict(item) | ({} if item.state == "met" else {"help": item.code.fix}) for item in track.requirements]
    return {"level": track.level, "requirements": listed}
