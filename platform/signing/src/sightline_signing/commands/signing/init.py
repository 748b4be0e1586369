"""Write a policy to start from, with one signer and one rule."""

import os
from pathlib import Path
from typing import Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_signing.commands._options import json_option, policy_option

_FILE = click.Path(exists=True, dir_okay=False, path_type=Path)


@click.command("init", help=__doc__)
@click.option("--github", metavar="OWNER/NAME", help="The signer is a workflow of this repository.")
@click.option("--workflow", default="release.yml", show_default=True, help="With --github: the workflow's file.")
@click.option("--ref", default="refs/heads/main", show_default=True, help="With --github: its branch or tags.")
@click.option("--identity", help="The signer's e-mail address or URI; needs --issuer.")
@click.option("--issuer", metavar="URL", help="With --identity: the issuer of its tokens.")
@click.option("--key", type=_FILE, help="The signer has this public key.")
@click.option(
    "--private", metavar="URI_OR_FILE", help="With --key: awskms://…, hashivault://NAME or the encrypted file."
)
@click.option("--images", metavar="PATTERN", multiple=True, help="Repositories; with --github: ghcr.io/OWNER/NAME.")
@click.option("--files", metavar="PATTERN", multiple=True, help="File names, such as '*.whl'.")
@click.option("--sigstore", type=_FILE, help="The trust file of a private Sigstore.")
@policy_option
@json_option
def command(
    images: tuple[str, ...],
    files: tuple[str, ...],
    sigstore: Path | None,
    policy_file: Path,
    *,
    as_json: bool,
    **signer: Any,
) -> int:
    """Write the file, unless it exists or the options give an invalid policy."""
    from sightline_signing.files import write_file
    from sightline_signing.policy.loader import read_policy
    from sightline_signing.policy.scaffold import write_starter

    console, folder = Console.detect(), policy_file.parent
    fields = _describe_signer(signer, folder)
    if not images and not files:
        if not signer["github"]:
            raise click.UsageError("Name what is signed, with --images or --files.")
        images = (f"ghcr.io/{signer['github'].lower()}",)
    if policy_file.exists() or policy_file.is_symlink():
        raise SightlineError("the policy exists", where=str(policy_file), help="edit it, or name another with --policy")
    text = write_starter(fields, images, files, os.path.relpath(sigstore, folder) if sigstore else "public")
    reading = read_policy(text, policy_file)
    if reading.policy:
        write_file(policy_file, text.encode())
    if as_json:
        console.out(dumps(envelope({"file": str(policy_file)} if reading.policy else None, reading.findings)), end="")
    else:
        console.findings(reading.findings, reading.sources)
        console.note(f"{policy_file}: written" if reading.policy else "nothing was written: correct the options")
    return ExitCode.OK if reading.policy else ExitCode.ERROR


def _describe_signer(options: dict[str, Any], folder: Path) -> dict[str, Any]:
    """Return the signer's fields, with paths relative to the policy's folder."""
    if sum(bool(options[name]) for name in ("github", "identity", "key")) != 1:
        raise click.UsageError("Name the signer with one of --github, --identity and --key.")
    if bool(options["identity"]) != bool(options["issuer"]):
        raise click.UsageError("--identity and --issuer need each other.")
    if options["private"] and not options["key"]:
        raise click.UsageError("--private needs --key.")
    if options["github"]:
        return {"github": {"repository": options["github"], "workflow": options["workflow"], "ref": options["ref"]}}
    if options["identity"]:
        return {"keyless": {"issuer": options["issuer"], "identity": options["identity"]}}
    key = {"public": os.path.relpath(options["key"], folder)}
    if private := options["private"]:
        key["private"] = private if "://" in private else os.path.relpath(private, folder)
    return {"key": key}
