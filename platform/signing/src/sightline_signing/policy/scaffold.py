"""The policy that `sightline signing init` writes."""

import json
from collections.abc import Mapping, Sequence
from textwrap import indent
from typing import Any

from sightline_core import yaml_writer
from sightline_signing.policy.spec import VERSION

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

# `sightline slsa level` gives more than Build L1 only to the builders that you name here.
# builders:
#   - {{id: {builder}, signers: [release], max_level: 2}}

# To check the pods of a cluster, name namespaces and run `sightline signing render`. Begin with audit, then enforce.
admission:
  kind: ImageValidatingPolicy
  kyverno: 1.19.1
  strict: true
  # namespaces: {{default: audit}}
"""


def write_starter(signer: Mapping[str, Any], images: Sequence[str], files: Sequence[str], sigstore: str) -> str:
    """Return the text of a policy with one signer and one rule."""
    artifacts = {name: list(patterns) for name, patterns in (("images", images), ("files", files)) if patterns}
    builder = (
        "https://github.com/{repository}/.github/workflows/{workflow}@{ref}".format(**signer["github"])
        if "github" in signer
        else "URI"
    )
    return _POLICY.format(
        builder=json.dumps(builder),
        version=VERSION,
        sigstore=yaml_writer.format_string(sigstore),
        signer=indent(yaml_writer.dump(dict(signer)), "    "),
        artifacts=indent(yaml_writer.dump(artifacts), "    "),
    )
