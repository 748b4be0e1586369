"""The shell scripts of an instance: three for its operator, and those of the jobs."""

import re
from importlib.resources import files
from typing import TYPE_CHECKING

from sightline_core.outputs import shell
from sightline_signing.instance.servers import FULCIO, REKOR, TSA

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Instance

_FOR_OPERATORS = ("create-keys.sh", "write-trust.sh", "install.sh")


def read_script(name: str) -> str:
    """Return the text of a script."""
    return files(__name__).joinpath(name).read_text(encoding="utf-8")


def render_scripts(instance: Instance) -> dict[str, str]:
    """Return the operator's scripts, with the instance's settings for each `@NAME@`."""
    settings = {"DOMAIN": instance.domain, "REGION": instance.region, "NAMESPACE": instance.namespace}
    settings |= {server.kind.upper(): server.version for server in (FULCIO, TSA, REKOR)}
    return {
        name: re.sub(r"@([A-Z]+)@", lambda match: shell.command(settings[match[1]]), read_script(name))
        for name in _FOR_OPERATORS
    }
