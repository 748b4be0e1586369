"""What the outputs of a stack say about its cluster."""

import base64
import re
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.outputs import shell

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_OUTPUT_PATTERNS = {
    "ClusterEndpoint": r"https://\w[\w.-]*(:[0-9]+)?",
    "CertificateAuthorityData": r"([A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{2}([A-Za-z0-9+/]{2}|[A-Za-z0-9+/]=|==)",
    "AccessHostId": r"i-[0-9a-f]+",
}


@dataclass(frozen=True, slots=True)
class Endpoint:
    """An API server: its URL, and its CA's certificate in base64."""

    url: str
    authority: str

    @property
    def host(self) -> str:
        """The name in its certificate, in lower case."""
        return self.url.removeprefix("https://").partition(":")[0].lower()

    def has_authority(self, data: str) -> bool:
        """Return whether a certificate in base64 is that of its CA."""
        return base64.b64decode(data).split() == base64.b64decode(self.authority).split()


def read_endpoint(env: Environment, folder: Path) -> Endpoint:
    """Return the API server of an environment.

    Raises:
        SightlineError: The outputs of its stack are missing or invalid.
    """
    return Endpoint(read_output(env, folder, "ClusterEndpoint"), read_output(env, folder, "CertificateAuthorityData"))


def read_output(env: Environment, folder: Path, key: str) -> str:
    """Return an output of the stack.

    Raises:
        SightlineError: It is missing or invalid.
    """
    value, file = env.outputs.get(key), folder / "outputs" / f"{env.name}.json"
    if value is None or not re.fullmatch(_OUTPUT_PATTERNS[key], value, re.ASCII):
        describe = f"aws cloudformation describe-stacks --region {env.spec.region} --stack-name {env.prefix}"
        describe += " --query 'Stacks[0].Outputs' --output json"
        raise SightlineError(
            f"the output `{key}` of `{env.name}` is {'missing' if value is None else 'invalid'}",
            where=str(file),
            why="" if value is None else f"`{value[:80]}` is not what EKS returns",
            help=f"deploy the stack, then: {describe} > {shell.command(file)}",
        )
    return value
