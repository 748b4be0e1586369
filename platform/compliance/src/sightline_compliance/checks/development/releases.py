"""Checks of releases. Signatures and digests are verified here; no report of another run is trusted."""

from dataclasses import replace
from pathlib import Path

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import shorten
from sightline_compliance.collectors.development.input_files import expand
from sightline_compliance.collectors.development.signed_artifacts import (
    list_errors,
    list_files,
    read_policy,
    verify_artifacts,
)
from sightline_compliance.project.model import Project, require
from sightline_core.quantities import count_of
from sightline_core.typed_values import pick_list
from sightline_signing.predicates import NAMES, SIGNATURE


@check(
    "release-signatures",
    "Every released file and image satisfies the signing policy",
    controls={
        "ssdf:PS.2.1": "Each named artifact has a signature or attestation that verifies against the signing policy.",
        "iso27001:A.8.24": "Signatures by trusted keys or identities protect the integrity of the named artifacts.",
    },
    fix="Run `sightline verify blob FILE` or `sightline verify image IMAGE` for the next step.",
)
def check_signatures(project: Project) -> Result:
    """Verify each artifact."""
    artifacts = project.once(verify_artifacts)
    problems = [f"{item.name}: {error}" for item in artifacts for error in list_errors(item.verdict.findings)]
    signers = {
        item.name: sorted({claim.identity for claim in item.verdict.claims if claim.predicate_type == SIGNATURE})
        for item in artifacts
    }
    attesters = {
        item.name: sorted({claim.identity for claim in item.verdict.claims})
        for item in artifacts
        if not signers[item.name]
    }
    facts = {"signed_by": signers} | ({"only_attested_by": attesters} if attesters else {})
    return Result(count_of(len(artifacts), "artifact"), shorten(problems), facts)


@check(
    "build-provenance",
    "Every released file and image has verified provenance of the required SLSA level",
    controls={
        "ssdf:PO.3.3": "The build platform left a signed record of the build of each named artifact.",
        "ssdf:PS.3.2": "The source and the builder of each artifact are recorded and signed.",
        "ssdf:PW.6.2": "The named artifacts were built on a trusted platform. Compiler settings are not examined.",
        "samm:I-SB-2-A": "Releases come from an automated build platform, which signs for them.",
        "iso27001:A.8.25": "The named artifacts come from the controlled build, not from a workstation.",
    },
    fix="Run `sightline slsa level ARTIFACT`, which says how to meet each requirement.",
)
def check_provenance(project: Project) -> Result:
    """Find the Build level of each artifact."""
    artifacts, least = project.once(verify_artifacts), project.development.releases.min_level
    problems = []
    for artifact in artifacts:
        if artifact.build.level < least:
            missing = [one for one in artifact.build.requirements if one.state == "missing" and one.level <= least]
            needs = ", ".join(f"{one.name} ({one.code})" for one in missing)
            problems.append(f"{artifact.name}: Build L{artifact.build.level} is below L{least}; not met: {needs}")
    levels = {artifact.name: artifact.build.level for artifact in artifacts}
    summary = f"{count_of(len(artifacts), 'artifact')}, the lowest at Build L{min(levels.values())}"
    return Result(summary, shorten(problems), {"levels": levels, "required": least})


@check(
    "sbom-signed",
    "Every released file and image has a signed SBOM",
    controls={
        "ssdf:PS.3.2": "Each artifact has a list of its components, bound to its digest by a trusted signer.",
        "samm:I-SB-1-B": "Each named artifact has a bill of materials. That it is complete is not shown.",
    },
    fix="Attach it with `sightline sign attest ARTIFACT --type sbom --predicate FILE`.",
)
def check_signed_sboms(project: Project) -> Result:
    """Look for a verified attestation with components, by a signer of the artifact's rules."""
    artifacts, policy = project.once(verify_artifacts), project.once(read_policy)
    sizes = {}
    for artifact in artifacts:
        rules = [rule for rule in policy.spec.rules if rule.name in artifact.verdict.rules]
        needs = [need for rule in rules for need in rule.attestations if need.type in {NAMES["sbom"], NAMES["spdx"]}]
        trusted = {name for need in needs for name in need.signers} or {name for rule in rules for name in rule.signers}
        lists = [
            pick_list(claim.statement.predicate, "components") or pick_list(claim.statement.predicate, "packages")
            for claim in artifact.verdict.claims
            if claim.statement
            and claim.predicate_type.startswith((NAMES["sbom"], NAMES["spdx"]))
            and trusted.intersection(claim.signers)
        ]
        sizes[artifact.name] = max(map(len, lists), default=0)
    problems = [
        f"{name}: no trusted signer attests an SBOM with components" for name, size in sizes.items() if not size
    ]
    return Result(count_of(len(artifacts), "artifact"), shorten(problems), {"components": sizes})


@check(
    "release-archive",
    "Every kept release is complete and matches its signed manifest",
    controls={
        "ssdf:PS.3.1": "The kept releases still have all of their files and signatures, unaltered.",
        "iso27001:A.5.33": "Loss or alteration of a kept release is detected.",
    },
    fix="Run `sightline verify release FOLDER`, and restore what it refuses.",
)
def check_archive(project: Project) -> Result:
    """Verify each folder. Rules about age do not apply: an archive is meant to have old releases."""
    settings = project.development.releases
    folders = expand(project, require(settings.archive, "development.releases.archive"), folders=True)
    policy = project.once(read_policy)

    from sightline_signing.release.verification import ExpectedRelease, verify_release

    rules = tuple(
        replace(
            rule,
            max_age=None,
            min_version="",
            attestations=tuple(replace(attestation, max_age=None) for attestation in rule.attestations),
        )
        for rule in policy.spec.rules
    )
    policy = replace(policy, spec=replace(policy.spec, rules=rules))
    problems, releases = [], {}
    for name in folders:
        result = verify_release(
            project.root / name,
            policy,
            ExpectedRelease(),
            now=project.now,
            environ=project.environ,
            offline=settings.offline,
        )
        problems += [f"{name}: {error}" for error in list_errors(result.findings)]
        for verdict in result.verdicts:
            problems += [f"{name}: {Path(verdict.artifact).name}: {error}" for error in list_errors(verdict.findings)]
        if result.manifest:
            releases[name] = f"{result.manifest.name} {result.manifest.release} of commit {result.manifest.commit}"
            project.inputs[f"{name} (manifest)"] = result.verdicts[0].digest[-64:]
    return Result(count_of(len(folders), "release"), shorten(problems), {"releases": releases})


@check(
    "reproducible-build",
    "A second build gives the same bytes as the released files",
    controls={
        "samm:I-SB-1-A": "The build can be repeated, with an identical result.",
        "ssdf:PO.3.2": "Builds are reproducible, so that a tampered toolchain would show.",
    },
    fix="Run `sightline slsa reproduce FIRST SECOND` to see what differs.",
    declared="only the project says that the second build is not a copy of the first",
)
def check_reproducible(project: Project) -> Result:
    """Compare each released file with that of the same name in the second build."""
    from sightline_signing.files import hash_file

    settings = project.development.releases
    folder = require(settings.rebuild, "development.releases.rebuild")
    require(settings.files, "development.releases.files")
    names, problems = list_files(project), []
    for name in names:
        other = str(Path(folder, Path(name).name))
        first, second = project.root / name, project.root / other
        if not second.is_file():
            problems.append(f"{other} is missing")
        elif second.samefile(first):
            problems.append(f"{other} is the released file itself, not a second build")
        else:
            project.inputs.update({name: hash_file(first)[-64:], other: hash_file(second)[-64:]})
            if project.inputs[name] != project.inputs[other]:
                problems.append(f"{other} differs from {name}")
    return Result(f"{count_of(len(names), 'file')} compared with {folder}", shorten(problems))
