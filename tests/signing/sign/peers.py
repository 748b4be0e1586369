"""The other programs that sign and verify."""

import os
import subprocess
import sys
from pathlib import Path

from tests.support.servers.fixtures import require
from tests.support.servers.program import need

_NO_INTERNET = {"HTTPS_PROXY": "http://127.0.0.1:1"}
"""Their defaults are public servers. Loopback addresses bypass a proxy."""


def call(program, *arguments, succeeds=True, **variables):
    """Run a program of `make tools`, or `sigstore`, which must succeed or fail; return all its output."""
    if program != "sigstore":
        require(program)
    command = [sys.executable, "-m", "sigstore"] if program == "sigstore" else [need(program)]
    done = subprocess.run(
        [*command, *map(str, arguments)],
        env=os.environ | _NO_INTERNET | {name: str(value) for name, value in variables.items()},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=180,
        check=False,
    )
    assert (done.returncode == 0) == succeeds, done.stderr
    return done.stdout + done.stderr


def name_key(public):
    """Return the options with which cosign 3 verifies by a key alone."""
    Path("no-root.json").write_text('{"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}')
    return ["--key", public, "--insecure-ignore-tlog", "--trusted-root", "no-root.json"]
