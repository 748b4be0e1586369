"""A policy with an instance, and its rendered files."""

import os
from pathlib import Path

import pytest

from sightline_signing.instance.issuers import derive_issuers
from sightline_signing.instance.renderer import render_instance
from sightline_signing.instance.servers import PUBLISHED
from tests.signing.policies import make_policy
from tests.support.servers.moto import REGION

INSTANCE = {
    "domain": "sigstore.acme.test",
    "region": REGION,
    "bucket": "acme-sigstore",
    "aws_cli_image": "registry.acme.test/aws-cli@sha256:" + "0" * 64,
    "load_balancer_cidrs": ["10.0.0.0/24"],
    "endpoint_cidrs": ["10.0.1.0/28"],
}
RELEASE = {"github": {"repository": "acme/shop", "workflow": "release.yml", "ref": "refs/heads/main"}}
POLICY = {
    "signers": {"release": RELEASE},
    "rules": [{"name": "shop", "images": ["ghcr.io/acme/shop"], "files": ["*.whl"], "signers": ["release"]}],
}
ADMINISTRATOR, PUBLISHER = (f"arn:aws:iam::123456789012:role/{name}" for name in ("admin", "publisher"))
PARAMETERS = {"ClusterName": "hub", "KeyAdministrators": ADMINISTRATOR, "TufPublisher": PUBLISHER, "VpcId": "vpc-1"}


def render(folder, **fields):
    """Return the files of the instance with these fields."""
    policy = make_policy(folder, **POLICY, instance=INSTANCE | fields)
    return render_instance(policy.spec.instance, derive_issuers(policy)[0])


def need_charts():
    """Return the folder SIGHTLINE_CHARTS, or skip. Fulcio's chart needs its dependency in `fulcio/charts`."""
    folder, names = Path(os.environ.get("SIGHTLINE_CHARTS", "")), [each.chart for each in PUBLISHED]
    if not all((folder / name / "templates").is_dir() for name in names):
        pytest.skip(f"optional: SIGHTLINE_CHARTS names no folder with {', '.join(names)} of sigstore/helm-charts")
    return folder.resolve()
