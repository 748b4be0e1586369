"""Create or renew the TUF repository of a private Sigstore in FOLDER, with its keys in AWS KMS."""

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_signing.commands._options import json_option, policy_option, require_policy


@click.command("tuf", help=__doc__)
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
@click.option("--renew", is_flag=True, help="Only extend the timestamp, which needs no administrator.")
@policy_option
@json_option
def command(folder: Path, policy_file: Path, *, renew: bool, as_json: bool) -> None:
    """Sign the policy's trust file, or with --renew what the repository has."""
    from sightline_core.installation import require_extra

    require_extra("signing", "tuf", what="sightline signing tuf")
    require_extra("vault", "boto3", what="a key in AWS KMS")
    from datetime import UTC, datetime

    from sightline_core.json_output import dumps, envelope
    from sightline_signing.files import write_file
    from sightline_signing.instance.aws import TUF_ONLINE_KEY, TUF_ROOT_KEY
    from sightline_signing.trust_repository import tuf
    from sightline_signing.trust_repository.kms import open_key

    console, now = Console.detect(), datetime.now(UTC)
    policy = require_policy(policy_file, console, as_json=as_json)
    if not (instance := policy.spec.instance) or not policy.trust:
        fix = "add `instance`, and name its trust file in `sigstore`; see docs/signing/instance.md"
        raise SightlineError("the policy has no private Sigstore", where=str(policy_file), help=fix)
    online_key = open_key(TUF_ONLINE_KEY, instance.region)
    if renew:
        update = tuf.renew(folder, online_key, now)
    else:
        update = tuf.publish(folder, policy.trust, open_key(TUF_ROOT_KEY, instance.region), online_key, now)
    for name, content in update.files.items():
        write_file(folder / name, content)
    if as_json:
        expires = {role: time.isoformat(timespec="seconds") for role, time in update.expires.items()}
        console.out(dumps(envelope({"files": list(update.files), "expires": expires})), end="")
    else:
        ends = ", ".join(f"the {role} expires on {time:%Y-%m-%d}" for role, time in update.expires.items())
        console.note(f"wrote {len(update.files)} files to {folder}; {ends}")
    if (update.expires["root"] - now).days < 60:
        console.warn("the root expires soon: run this command without --renew, as a key administrator")
