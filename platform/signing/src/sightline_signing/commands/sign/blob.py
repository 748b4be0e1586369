"""Sign files."""

from pathlib import Path
from typing import Any

import click

from sightline_signing.commands.sign._signing import Options, sign_artifacts, signing_options


@click.command("blob", short_help=__doc__)
@click.argument("files", metavar="FILE...", nargs=-1, required=True, type=click.Path(path_type=Path))
@signing_options
def command(files: tuple[Path, ...], **options: Any) -> int:
    """Sign files, and write FILE.sigstore.json beside each.

    If that is another signer's, or the rule has a threshold, the name is FILE.SIGNER.sigstore.json. Each bundle is
    verified against the policy before it is written. Bundles among the files are left out, so `dist/*` works twice.

    Exit codes: 0 signed, 1 the policy would not accept the signature, 2 error.
    """
    from sightline_signing.cosign.model import drop_bundles, find_file

    names = drop_bundles([str(file) for file in files])
    return sign_artifacts(lambda policy: (find_file(Path(name), policy) for name in names), Options(**options))
