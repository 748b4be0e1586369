"""Finds and runs cosign."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_signing.cosign.failures import explain_failure, find_secrets

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

VARIABLE = "SIGHTLINE_COSIGN"
TESTED_VERSION = "v3.1.1"
_TIMEOUT_S = 600
_INSTALL = (
    f"install it: `brew install cosign`, or `go install github.com/sigstore/cosign/v3/cmd/cosign@{TESTED_VERSION}`; "
    f"or set {VARIABLE} to its path"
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
        try:
            done = subprocess.run(  # noqa: S603 - no shell, and the user's own cosign
                [self.path, *arguments],
                input=given.token.encode(),
                env={**kept, **given.variables},
                capture_output=True,
                timeout=_TIMEOUT_S,
                check=False,
            )
        except subprocess.TimeoutExpired:
            fix = "check that the registry and the servers of the signer can be reached"
            raise SightlineError(f"cosign did not finish in {_TIMEOUT_S} s", where=where, help=fix) from None
        except OSError as error:
            raise SightlineError(
                "cannot run cosign", where=self.path, why=error.strerror or "", help=_INSTALL
            ) from None
        if done.returncode:
            secrets = [given.token, *given.variables.values(), *find_secrets(self.environ)]
            raise explain_failure(arguments[0], done.stderr.decode(errors="replace"), secrets, where=where)
        return done.stdout.decode(errors="replace")


def find_cosign(environ: Mapping[str, str]) -> Cosign:
    """Return the cosign that `SIGHTLINE_COSIGN` names, or that of the PATH.

    Raises:
        SightlineError: There is none, or it is older than version 3.
    """
    named = environ.get(VARIABLE, "")
    path = shutil.which(named or "cosign", path=environ.get("PATH", os.defpath))
    if path is None:
        why = f"{VARIABLE} is not a program" if named else "it is not on the PATH"
        raise SightlineError("signing needs cosign 3", where=named, why=why, help=_INSTALL)
    cosign = Cosign(path, environ)
    # A build from source may call itself `devel`, and is given the benefit of the doubt.
    version = re.search(r"GitVersion:\s*(v?(\d+)\.\S*|\S+)", cosign.run(["version"], where=path))
    if version is None or (version[2] and int(version[2]) < 3):
        why = f"this is cosign {version[1]}" if version else "this program is not cosign"
        raise SightlineError("signing needs cosign 3", where=path, why=why, help=_INSTALL)
    return cosign
