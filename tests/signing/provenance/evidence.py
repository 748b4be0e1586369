"""The full evidence of an artifact that a reusable workflow built."""

from sightline_signing.provenance.platforms import GITHUB_BUILD

SHOP, COMMIT, MAIN = "https://github.com/acme/shop", "c" * 40, "refs/heads/main"
REUSABLE = "acme/builders/.github/workflows/build.yml"
BUILDER, SYSTEM = f"https://github.com/{REUSABLE}@{MAIN}", "https://source.example.test"
CERTIFICATE = {
    "source_repository_uri": SHOP,
    "source_repository_digest": COMMIT,
    "source_repository_ref": MAIN,
    "runner_environment": "github-hosted",
    "build_signer_uri": BUILDER,
    "build_config_uri": f"{SHOP}/.github/workflows/release.yml@{MAIN}",
}


def make_provenance(builder=BUILDER, build_type=GITHUB_BUILD, **source):
    """Return a predicate; `source` changes its first dependency."""
    dependency = {"uri": f"git+{SHOP}@{MAIN}", "digest": {"gitCommit": COMMIT}} | source
    definition = {"buildType": build_type, "resolvedDependencies": [dependency]}
    return {"buildDefinition": definition, "runDetails": {"builder": {"id": builder}}}


def make_summary(**changes):
    """Return the predicate of a verification summary."""
    result = {"verificationResult": "PASSED", "verifiedLevels": ["SLSA_SOURCE_LEVEL_4"]}
    return {"verifier": {"id": SYSTEM}, "resourceUri": f"git+{SHOP}", **result} | changes


def make_fields(builder=None, system=None, **changes):
    """Return the fields of a policy; `builder` and `system` change its entries."""
    signers = {
        "ci": {"github": {"repository": "acme/*", "workflow": REUSABLE, "ref": MAIN}},
        "scs": {"github": {"repository": "acme/source", "workflow": "summary.yml", "ref": MAIN}},
    }
    return {
        "signers": signers,
        "rules": [{"name": "all", "files": ["*"], "signers": ["ci"]}],
        "builders": [{"id": BUILDER, "signers": ["ci"], "max_level": 3} | (builder or {})],
        "source_systems": [{"id": SYSTEM, "signers": ["scs"], "max_level": 4} | (system or {})],
    } | changes
