"""The policy that `sightline signing init` writes."""

from __future__ import annotations

from textwrap import indent
from typing import TYPE_CHECKING, Any

from sightline_core import yaml_text
from sightline_signing.policy.spec import VERSION

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

_POLICY = """\
# Who may sign what. `sightline sign`, `verify` and `signing render` read this file: review changes to it like code.
version: {version}
sigstore: {sigstore}

signers:
  release:
{signer}
rules:
  - name: release
{artifacts}\
    signers: [release]
    # Require these as soon as your builds attach them:
    # attestations: [{{type: provenance}}, {{type: sbom}}]

# To check the pods of a cluster, name namespaces and run `sightline signing render`. Begin with audit, then enforce.
# admission:
#   namespaces: {{default: audit}}
"""


def write_starter(signer: Mapping[str, Any], images: Sequence[str], files: Sequence[str], sigstore: str) -> str:
    """Return the text of a policy with one signer and one rule."""
    artifacts = {name: list(patterns) for name, patterns in (("images", images), ("files", files)) if patterns}
    return _POLICY.format(
        version=VERSION,
        sigstore=yaml_text.format_string(sigstore),
        signer=indent(yaml_text.dump(dict(signer)), "    "),
        artifacts=indent(yaml_text.dump(artifacts), "    "),
    )
