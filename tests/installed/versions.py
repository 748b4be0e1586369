"""The version that an installation must report."""

import re
import subprocess
import tomllib
from pathlib import Path

from packaging.version import Version


def check_version(output: str, checkout: Path) -> None:
    """Assert that `sightline --version` names the next version, and a commit of the checkout.

    The number after `dev` counts the commits, so that `pip install -U` takes a later commit for newer.
    If somebody has tagged a release in the checkout, the version follows from that tag instead.
    """
    tags = subprocess.check_output(["git", "tag", "--merged", "HEAD", "--list", "v[0-9]*"], cwd=checkout, text=True)
    if tags:
        assert Version(output.rsplit(maxsplit=1)[-1]) >= max(map(Version, tags.split())), output
        return
    fallback = tomllib.loads((checkout / "pyproject.toml").read_text())["tool"]["hatch"]["version"]["fallback-version"]
    # A tree with uncommitted changes adds the date.
    pattern = rf"sightline, version {re.escape(fallback.removesuffix('0'))}(\d+)\+g([0-9a-f]+)(\.d\d{{8}})?"
    found = re.fullmatch(pattern, output.strip())
    assert found, output
    count = subprocess.check_output(["git", "rev-list", "--count", found[2]], cwd=checkout, text=True)
    assert int(found[1]) == int(count), output
