"""Write the SLSA provenance of the running build, for `sightline sign attest --type provenance`.

In GitHub Actions and GitLab CI it describes the job. Elsewhere it describes the git checkout.
"""

import os
from dataclasses import replace
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_signing.commands._options import out_option, write_document


@click.command("provenance", help=__doc__)
@click.option(
    "--dependency",
    "dependencies",
    multiple=True,
    metavar="INPUT",
    help="An input of the build: a lock file, IMAGE@sha256:… or URL@sha256:…. Repeatable.",
)
@click.option("--builder-id", metavar="URI", help="Who builds. Needed in a reusable workflow, and on other platforms.")
@click.option("--repository", metavar="URL", help="On other platforms: the repository; default: git's origin.")
@click.option("--commit", metavar="HASH", help="On other platforms: the commit; default: git's HEAD.")
@out_option
def command(
    dependencies: tuple[str, ...], builder_id: str | None, repository: str | None, commit: str | None, out: Path | None
) -> None:
    """Write the predicate, and warn if the working tree is not the commit."""
    from sightline_signing.provenance.platforms import describe_other, detect_build, name_repository, read_checkout
    from sightline_signing.provenance.writer import describe_dependency, list_differences, make_predicate

    console, build = Console.detect(), detect_build(os.environ)
    if build and (repository or commit):
        raise click.UsageError("In GitHub Actions and GitLab CI, the job determines the repository and the commit.")
    if repository and not name_repository(repository):
        raise click.BadParameter("write a URL, such as https://github.com/acme/shop", param_hint="--repository")
    if builder_id and ("@" in builder_id.partition("://")[2].partition("/")[0] or ":" not in builder_id):
        raise click.BadParameter("write a URI without credentials", param_hint="--builder-id")
    try:
        checkout = read_checkout(Path())
    except SightlineError as error:
        if not (build or commit):
            raise
        checkout = None
        console.note(f"the working tree was not compared with the commit: {error.why}")
    if build is None:
        origin, ref, head = (checkout.repository, checkout.ref, checkout.commit) if checkout else ("", "", "")
        commit = commit or head
        build = describe_other(name_repository(repository or "") or origin, ref if commit == head else "", commit)
    build = replace(build, builder=builder_id or build.builder)
    predicate = make_predicate(build, checkout, [describe_dependency(name) for name in dict.fromkeys(dependencies)])
    if not build.repository:
        console.warn("the provenance names no repository, because git's origin is no URL; give --repository")
    if checkout and (differences := list_differences(build, checkout)):
        console.warn(f"the working tree is not the commit, and the provenance says so ({'; '.join(differences)})")
    write_document(predicate, out, console)
