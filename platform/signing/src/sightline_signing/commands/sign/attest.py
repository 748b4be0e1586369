"""Attach a signed attestation, such as provenance or an SBOM, to images or files."""

import os
from pathlib import Path
from typing import Any

import click

from sightline_core.spec import ParseError
from sightline_signing.commands.sign._signing import Options, sign_artifacts, signing_options
from sightline_signing.predicates import NAMES, parse_predicate_type


def _parse_type(_context: click.Context, _option: click.Parameter, text: str) -> str:
    try:
        return parse_predicate_type(text)
    except ParseError as error:
        raise click.BadParameter(f"{error}; {error.help}") from None


@click.command("attest", short_help=__doc__)
@click.argument("names", metavar="IMAGE_OR_FILE...", nargs=-1, required=True)
@click.option(
    "--type", "kind", required=True, metavar="TYPE", callback=_parse_type, help=f"{', '.join(NAMES)}, or a URI."
)
@click.option(
    "--predicate",
    "predicate_file",
    required=True,
    type=click.Path(dir_okay=False, path_type=Path),
    help="The JSON that is attested, such as from `sightline slsa provenance` or `sightline sbom`.",
)
@signing_options
def command(names: tuple[str, ...], kind: str, predicate_file: Path, **options: Any) -> int:
    """Sign an in-toto statement about each image or file.

    That of an image is stored in its registry, and that of a file as FILE.TYPE.sigstore.json. An attestation is not a
    signature: the artifact needs `sign image` or `sign blob` too.

    Exit codes: 0 attested, 1 the policy would not accept the attestation, 2 error.
    """
    from sightline_signing.cosign.model import drop_bundles, find_file_or_image, read_predicate

    return sign_artifacts(
        lambda policy: (find_file_or_image(name, policy, os.environ) for name in drop_bundles(names)),
        Options(**options),
        predicate=read_predicate(predicate_file, kind),
    )
