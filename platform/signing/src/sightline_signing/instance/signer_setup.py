"""What each signer needs where it signs: the lines for a GitHub job or a pod, or the least permissions on its key."""

import re
from typing import TYPE_CHECKING, Any

from sightline_aws import iam
from sightline_core.json_output import dumps
from sightline_core.yaml_writer import dump
from sightline_signing.instance.aws import SIGN
from sightline_signing.predicates import PROVENANCE, SBOM

if TYPE_CHECKING:
    from sightline_signing.policy.model import Policy
    from sightline_signing.policy.spec import GitHub, Kubernetes, Rule

ACTION = "<owner>/<repository>/.github/actions/sign@<commit>"
_TOKENS = "/var/run/sigstore"
_KMS = re.compile(r"awskms://[^/]*/(?:(arn:[a-z-]+:kms:[a-z0-9-]+:[0-9]{12}):)?(alias/[\w/-]+|(?:key/)?[\w-]+)")
_VAULT = re.compile(r"hashivault://([\w.-]+)")


def render_ci(policy: Policy) -> dict[str, str]:
    """Return a file for each signer that a rule names and that has not been retired, if it needs any setting."""
    files = {}
    for name, signer in policy.spec.signers.items():
        rules = [rule for rule in policy.spec.rules if name in rule.signers or _list_attested(rule, name)]
        private = signer.key.private if signer.key else ""
        if not rules or signer.not_after:
            continue
        if signer.github:
            files[f"{name}.github.yaml"] = _write_job(policy, name, signer.github, rules)
        elif signer.kubernetes:
            files[f"{name}.pod.yaml"] = _write_pod(name, signer.kubernetes)
        elif match := _KMS.fullmatch(private):
            files[f"{name}.iam.json"] = dumps(_allow_kms(match[1] or "arn:aws:kms:*:*", match[2]))
        elif match := _VAULT.fullmatch(private):
            files[f"{name}.vault.hcl"] = _allow_vault(match[1])
    return files


def _list_attested(rule: Rule, name: str) -> set[str]:
    return {attestation.type for attestation in rule.attestations if name in (attestation.signers or rule.signers)}


def _write_job(policy: Policy, name: str, github: GitHub, rules: list[Rule]) -> str:
    images = [pattern for rule in rules for pattern in rule.images]
    patterns = dict.fromkeys(f"dist/{file}" for rule in rules for file in rule.files)
    attested = {kind for rule in rules for kind in _list_attested(rule, name)}
    image = next((pattern for pattern in images if "*" not in pattern), "${{ env.IMAGE }}")
    inputs = {
        "images": image + "@${{ steps.build.outputs.digest }}" if images else "",
        "files": "\n".join(patterns),
        "policy": policy.file.name if policy.file.name != "signing.yaml" else "",
        "signer": name,
        "provenance": PROVENANCE in attested,
        "sbom": SBOM in attested,
    }
    if "/" in github.workflow and PROVENANCE in attested:
        ref = "<ref>" if "*" in github.ref else github.ref
        inputs["builder-id"] = f"https://github.com/{github.workflow}@{ref}"
    permissions = {"contents": "read", "id-token": "write"}
    if any(pattern.startswith("ghcr.io/") for pattern in images):
        permissions["packages"] = "write"
    step = {"uses": ACTION, "with": {key: value for key, value in inputs.items() if value}}
    notes = [
        f"For the job that builds, in {github.workflow} at {github.ref} of {github.repository}.",
        "It follows the checkout and the step `build`, which pushes. In `uses`, name Sightline's repository.",
        *(["The runner must reach the instance, which has no public address."] if policy.spec.instance else []),
    ]
    return _comment(notes) + dump({"permissions": permissions, "steps": [step]})


def _write_pod(name: str, account: Kubernetes) -> str:
    token = {"audience": "sigstore", "expirationSeconds": 600, "path": "token"}
    mount = {"name": "sigstore", "mountPath": _TOKENS, "readOnly": True}
    spec = {
        **({} if "*" in account.service_account else {"serviceAccountName": account.service_account}),
        "containers": [{"name": "sign", "volumeMounts": [mount]}],
        "volumes": [{"name": "sigstore", "projected": {"sources": [{"serviceAccountToken": token}]}}],
    }
    notes = [
        f"For a pod of the service account {account.service_account} in the namespace {account.namespace}. It runs:",
        f"sightline sign image IMAGE --signer {name} --token-file {_TOKENS}/token",
    ]
    return _comment(notes) + dump({"spec": spec})


def _allow_kms(account: str, key: str) -> dict[str, Any]:
    if key.startswith("alias/"):
        # The resource of these actions is always the key, never its alias.
        alias = {"ForAnyValue:StringEquals": {"kms:ResourceAliases": key}}
        return iam.document([iam.allow("Sign", SIGN, f"{account}:key/*", condition=alias)])
    return iam.document([iam.allow("Sign", SIGN, f"{account}:key/{key.removeprefix('key/')}")])


def _allow_vault(key: str) -> str:
    allowed = {f"transit/keys/{key}": "read", f"transit/sign/{key}/sha2-256": "update"}
    paths = [f'path "{path}" {{\n  capabilities = ["{verb}"]\n}}\n' for path, verb in allowed.items()]
    return _comment([f"For the key of: vault write transit/keys/{key} type=ecdsa-p256"]) + "\n".join(paths)


def _comment(lines: list[str]) -> str:
    return "".join(f"# {line}\n" for line in lines)
