"""The codes of refused releases."""

from sightline_core.codes import Code

NO_MANIFEST = Code(
    "SIG140",
    "the folder does not have exactly one manifest",
    "A release has one file NAME.release.json. Without it, nothing says which files belong together; with two, the "
    "folder has files of several releases.",
    fix="Download all files of one release into an empty folder.",
)
INVALID = Code(
    "SIG141",
    "invalid manifest of a release",
    "The manifest is signed, but a field is wrong, or a name is listed twice or is a path.",
    fix="Do not use the release. Its publisher can write the manifest with `sightline sign release`.",
)
OTHER_PRODUCT = Code(
    "SIG142",
    "the release of another product",
    "The name in the signed manifest differs from that of its file, which chose the rules, or from `--name`. "
    "A signer who releases two products signs both validly.",
    fix="Download the release of the right product.",
)
OTHER_VERSION = Code(
    "SIG143",
    "the release of another version",
    "The version in the signed manifest differs from `--version`. An old release stays validly signed, so whoever "
    "controls the download can serve it in place of a new one.",
    fix="Download the version that you asked for, from its publisher.",
)
TOO_OLD = Code(
    "SIG144",
    "the release is older than the policy allows",
    "Its version is below the `min_version` of a rule for its manifest, one of its files or one of its images.",
    fix="Use a newer release.",
)
MISSING = Code(
    "SIG145",
    "a file of the release is missing",
    "The manifest lists a file that the folder does not have. A link does not count: it can lead anywhere.",
    fix="Download all files of the release.",
)
ALTERED = Code(
    "SIG146",
    "a file is not the one in the manifest",
    "The file was changed, truncated or renamed, or it is from another release. A valid signature of the file itself "
    "does not say to which release it belongs.",
    fix="Do not use it. Download the release again, into an empty folder.",
)
UNLISTED = Code(
    "SIG147",
    "a file is not part of the release",
    "The folder has something that is neither in the manifest nor a bundle of a listed file. A command such as "
    "`pip install *.whl` would use it.",
    fix="Remove it, or download the release into an empty folder.",
)
IMAGES_SKIPPED = Code(
    "SIG148",
    "the images of the release were not checked",
    "With `--skip-images`, no registry is asked. The signed manifest vouches for the digests, but the signatures and "
    "attestations that the policy requires of the images were not seen.",
    fix="Run `sightline verify image` where the registry can be reached.",
)
