"""Check a policy, and show who may sign what."""

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_signing.commands._options import json_option, policy_option, require_policy


@click.command("check", help=__doc__)
@policy_option
@json_option
def command(policy_file: Path, *, as_json: bool) -> int:
    """Exit with 1 if the policy has errors."""
    from sightline_signing.policy.model import GITHUB_EXTENSIONS, KeySigner
    from sightline_signing.predicates import name_predicate_type

    console = Console.detect()
    policy = require_policy(policy_file, console, as_json=as_json, exit_code=ExitCode.FAILED)
    signers = {
        name: {"key": f"sha256:{signer.fingerprint}"}
        if isinstance(signer, KeySigner)
        else {"identity": signer.identity, "issuer": signer.issuer}
        | {GITHUB_EXTENSIONS[extension]: value for extension, value in signer.extensions}
        for name, signer in policy.signers.items()
    }
    if as_json:
        console.out(dumps(envelope({"signers": signers, "rules": [rule.name for rule in policy.spec.rules]})), end="")
        return ExitCode.OK
    for name, fields in signers.items():
        console.out(f"signer {name}: " + ", ".join(f"{field} {value}" for field, value in fields.items()))
    for rule in policy.spec.rules:
        who = f"{rule.threshold} of {', '.join(rule.signers)}" if len(rule.signers) > 1 else rule.signers[0]
        attested = "".join(f", {name_predicate_type(attestation.type)}" for attestation in rule.attestations)
        signed = f"signed by {who}" if rule.require_signature else "no signature"
        console.out(f"rule {rule.name}: {', '.join(rule.images + rule.files)}: {signed}{attested}")
    return ExitCode.OK
