"""Write the trust file of a Sigstore instance."""

import json
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_signing.commands._options import json_option

_FILE = click.Path(dir_okay=False, path_type=Path)


@click.command("trust", short_help=__doc__)
@click.option("--mirror", metavar="URL", help="The TUF repository of a private instance. Default: public Sigstore's.")
@click.option("--root", type=_FILE, help="Its root.json, which you got from its operator and not from the mirror.")
@click.option("--trusted-root", type=_FILE, help="Without TUF: the file of `cosign trusted-root create`.")
@click.option("--signing-config", type=_FILE, help="Without TUF: the file of `cosign signing-config create`.")
@click.option("-o", "--out", type=_FILE, default="sigstore.json", show_default=True, help="The trust file.")
@click.option("--check", is_flag=True, help="Write nothing. Exit code 1 if the file is not up to date.")
@json_option
def command(
    *,
    mirror: str | None,
    root: Path | None,
    trusted_root: Path | None,
    signing_config: Path | None,
    out: Path,
    check: bool,
    as_json: bool,
) -> int:
    """Write the one file for `sigstore:` in a policy: the keys to verify with, and the URLs to sign at.

    With it, verifying needs no network. An instance rotates its keys, so run --check on a schedule.
    """
    if (mirror or root) and (trusted_root or signing_config):
        raise click.UsageError("use either --mirror and --root, or --trusted-root and --signing-config")
    if bool(mirror) != bool(root):
        raise click.UsageError("--mirror and --root belong together: the root says whose keys the mirror must have")
    if signing_config and not trusted_root:
        raise click.UsageError("--signing-config needs --trusted-root")
    from sightline_signing.cosign.trust_files import PUBLIC_MIRROR, compare_trust, fetch_trust, join_trust
    from sightline_signing.files import write_file

    console = Console.detect()
    trust = join_trust(trusted_root, signing_config) if trusted_root else fetch_trust(mirror or PUBLIC_MIRROR, root)
    existed = out.is_file()
    changed = compare_trust(out, trust)
    if changed and not check:
        write_file(out, f"{json.dumps(trust, indent=2)}\n".encode())
    if "signingConfig" not in trust:
        console.warn("there is no signing configuration: the file is enough to verify, but not to sign")
    if as_json:
        console.out(dumps(envelope({"file": str(out), "changed": changed})), end="")
    elif not changed:
        console.note(f"{out} is up to date")
    elif check:
        state = f"differs in {', '.join(changed)}" if existed else "is missing"
        console.note(f"{out} {state}: run this without --check, and review the change")
    else:
        console.note(
            f"wrote {out}; " + (f"changed: {', '.join(changed)}" if existed else f"in the policy: sigstore: {out}")
        )
    return ExitCode.FAILED if check and changed else ExitCode.OK
