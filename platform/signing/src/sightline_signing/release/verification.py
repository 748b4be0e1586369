"""Verifies a release: its manifest, then what the manifest says, then each file and image."""

import hashlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from packaging.version import InvalidVersion, Version

from sightline_core.diagnostics import Diagnostic, Severity, has_errors
from sightline_core.errors import SightlineError
from sightline_core.files import read_bytes
from sightline_core.quantities import count_of
from sightline_signing.policy.model import Policy
from sightline_signing.registry.references import parse_image
from sightline_signing.release import codes
from sightline_signing.release.contents import check_file, check_unlisted, find_manifest
from sightline_signing.release.manifest import SUFFIX, InvalidManifestError, Manifest, parse_manifest
from sightline_signing.verification.files import verify_file
from sightline_signing.verification.images import verify_image
from sightline_signing.verification.refusals import make_finding
from sightline_signing.verification.results import Verdict


@dataclass(frozen=True, slots=True)
class ExpectedRelease:
    """The release that the user asks for; None accepts any name or version."""

    name: str | None = None
    version: str | None = None
    images: bool = True


@dataclass(frozen=True, slots=True)
class ReleaseVerdict:
    """The result for a release. `manifest` is None unless it is signed and valid."""

    manifest: Manifest | None
    verdicts: tuple[Verdict, ...]
    """Of the manifest, and of each file and image that was reached."""
    findings: tuple[Diagnostic, ...]
    """About the release as a whole."""

    @property
    def verified(self) -> bool:
        """Whether nothing was refused."""
        return bool(self.manifest) and all(item.verified for item in self.verdicts) and not has_errors(self.findings)


def verify_release(
    folder: Path,
    policy: Policy,
    wanted: ExpectedRelease,
    *,
    now: datetime,
    environ: Mapping[str, str],
    offline: bool = False,
) -> ReleaseVerdict:
    """Verify a folder. A manifest is not parsed, and no registry that it names is asked, before it is verified.

    Raises:
        SightlineError: A file or a registry cannot be read, or a `min_version` is no version.
    """
    listing = find_manifest(folder)
    if isinstance(listing, Diagnostic):
        return ReleaseVerdict(None, (), (listing,))
    verdicts = [verify_file(listing, policy, now=now, offline=offline)]
    if not verdicts[0].verified:
        return ReleaseVerdict(None, tuple(verdicts), ())
    manifest = _read_verified(listing, verdicts[0].digest)
    if isinstance(manifest, Diagnostic):
        return ReleaseVerdict(None, tuple(verdicts), (manifest,))
    findings = [*_check_identity(listing, manifest, wanted), *_check_minimum(listing, manifest, policy)]
    if findings:
        return ReleaseVerdict(manifest, tuple(verdicts), tuple(findings))
    for file in manifest.files:
        if finding := check_file(folder, file, manifest):
            findings.append(finding)
            continue
        verdicts.append(verify_file(folder / file.name, policy, now=now, offline=offline))
        if verdicts[-1].digest != file.digest:
            findings.append(make_finding(codes.ALTERED, f"`{file.name}` changed while it was verified"))
    findings += check_unlisted(listing, manifest)
    if manifest.images and not wanted.images:
        message = f"not checked: {count_of(len(manifest.images), 'image')}"
        findings.append(make_finding(codes.IMAGES_SKIPPED, message, severity=Severity.WARNING))
    elif not findings:
        verdicts += [
            verify_image(parse_image(image), policy, now=now, environ=environ, offline=offline)
            for image in manifest.images
        ]
    return ReleaseVerdict(manifest, tuple(verdicts), tuple(findings))


def _read_verified(listing: Path, digest: str) -> Manifest | Diagnostic:
    try:
        content = read_bytes(listing)
    except OSError as error:
        raise SightlineError("cannot read a file", where=str(listing), why=error.strerror or "") from error
    if f"sha256:{hashlib.sha256(content).hexdigest()}" != digest:
        return make_finding(codes.ALTERED, f"`{listing.name}` changed while it was verified")
    try:
        return parse_manifest(content, listing.name)
    except InvalidManifestError as error:
        return make_finding(codes.INVALID, f"`{listing.name}` is not a valid manifest", error.why)


def _check_identity(listing: Path, manifest: Manifest, wanted: ExpectedRelease) -> Iterator[Diagnostic]:
    for name in sorted({listing.name.removesuffix(SUFFIX), wanted.name or manifest.name} - {manifest.name}):
        yield make_finding(codes.OTHER_PRODUCT, f"this is a release of `{manifest.name}`, not of `{name}`")
    if wanted.version is None:
        return
    asked = wanted.version.removeprefix("v")
    if (_parse_version(asked) or asked) != (_parse_version(manifest.release) or manifest.release):
        yield make_finding(codes.OTHER_VERSION, f"this is {manifest.name} {manifest.release}, not {asked}")


def _check_minimum(listing: Path, manifest: Manifest, policy: Policy) -> Iterator[Diagnostic]:
    names = (listing.name, *(file.name for file in manifest.files))
    rules = [rule for name in names for rule in policy.find_file_rules(name)]
    rules += [rule for image in manifest.images for rule in policy.find_image_rules(parse_image(image).repository)]
    version = _parse_version(manifest.release)
    for name, text in {rule.name: rule.min_version for rule in rules if rule.min_version}.items():
        if (least := _parse_version(text)) is None:
            why, fix = f"`{text}` in the rule `{name}`", "write it like 1.2.0"
            raise SightlineError("`min_version` is not a version", where=str(policy.file), why=why, help=fix)
        if version is None or version < least:
            relation = "is older than" if version else "cannot be compared with"
            message = f"{manifest.name} {manifest.release} {relation} {text}"
            yield make_finding(codes.TOO_OLD, message, f"that is the `min_version` of the rule `{name}`")


def _parse_version(text: str) -> Version | None:
    try:
        return Version(text)
    except InvalidVersion:
        return None
