"""Finds and runs cosign."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.programs import require_program, run_program
from sightline_signing.cosign.failures import explain_failure, find_secrets

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

TESTED_VERSION = "v3.1.1"
_INSTALL = (
    f"install it: `brew install cosign`, or `go install github.com/sigstore/cosign/v3/cmd/cosign@{TESTED_VERSION}`"
)
_OVERRIDING = re.compile(r"COSIGN_(?!PKCS11_|DOCKER_MEDIA_TYPES$).*")
"""cosign reads each of its options from a variable too, which would sign otherwise than the policy says."""


@dataclass(frozen=True, slots=True)
class Credentials:
    """The secrets of one run of cosign. None of them becomes an argument or a file."""

    token: str = field(default="", repr=False)
    """It is cosign's standard input."""
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)


@dataclass(frozen=True, slots=True)
class Cosign:
    """The program, and the environment that it runs in."""

    path: str
    environ: Mapping[str, str] = field(repr=False)

    def run(self, arguments: Sequence[str], credentials: Credentials | None = None, *, where: str = "") -> str:
        """Run it without a terminal, and return its standard output.

        Raises:
            SightlineError: It failed; `where` is the artifact or key. The error has no secrets.
        """
        given = credentials or Credentials()
        kept = {name: value for name, value in self.environ.items() if not _OVERRIDING.fullmatch(name)}
        fix = "check that cosign runs, and that the registry and the servers of the signer can be reached"
        result = run_program([self.path, *arguments], {**kept, **given.variables}, stdin=given.token, fix=fix)
        if result.returncode:
            secrets = [given.token, *given.variables.values(), *find_secrets(self.environ)]
            raise explain_failure(arguments[0], result.stderr, secrets, where=where)
        return result.text


def find_cosign(environ: Mapping[str, str]) -> Cosign:
    """Return the cosign that `SIGHTLINE_COSIGN` names, or that of the PATH.

    Raises:
        SightlineError: There is none, or it is older than version 3.
    """
    path = require_program("cosign", environ, fix=_INSTALL)
    cosign = Cosign(path, environ)
    # A build from source may call itself `devel`, and is given the benefit of the doubt.
    version = re.search(r"GitVersion:\s*(v?(\d+)\.\S*|\S+)", cosign.run(["version"], where=path))
    if version is None or (version[2] and int(version[2]) < 3):
        why = f"this is cosign {version[1]}" if version else "this program is not cosign"
        raise SightlineError("signing needs cosign 3", where=path, why=why, help=f"{_INSTALL}, or set SIGHTLINE_COSIGN")
    return cosign
