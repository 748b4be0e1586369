"""Renders the required AWS resources: a CloudFormation template, and for other tools, policies with placeholders."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_aws import cloudformation
from sightline_aws.iam import role_policy, trust_policy
from sightline_aws.names import identifier
from sightline_aws.needs import render as as_json
from sightline_aws.policies import Arns, bucket_policy, key_policy
from sightline_core.envelope import dumps
from sightline_vault.aws import needs

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_vault.model.cluster import VaultClusterSpec


def render(spec: VaultClusterSpec) -> Mapping[str, str]:
    """Return the files below `aws/`."""
    asked = needs(spec)
    arns = Arns.unknown(asked, spec.region)
    files = {"aws/needs.json": as_json(asked), "aws/cloudformation.json": cloudformation.render(asked, spec.region)}
    for key in asked.keys:
        # An alias may have slashes, and be too long for a file.
        name = identifier(key.name) if "/" in key.name or len(key.name) > 200 else key.name
        files[f"aws/keys/{name}.json"] = dumps(key_policy(asked, key, arns))
    for bucket in asked.buckets:
        files[f"aws/buckets/{bucket.name}.json"] = dumps(bucket_policy(asked, bucket, arns))
    for role in asked.roles:
        files[f"aws/roles/{role.name}.json"] = dumps(role_policy(role, arns.resources))
        files[f"aws/roles/{role.name}.trust.json"] = dumps(trust_policy(role, "${account}", "${cluster}"))
    return files
