"""Checks the services of interface endpoints against the CDK's list."""

import re
import tarfile
from collections.abc import Iterator
from functools import cache
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.suggestions import suggestion

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

UNKNOWN_ENDPOINT = Code(
    "EKS067",
    "unknown service of an endpoint",
    "The stack fails unless the region has the service `com.amazonaws.REGION.NAME`. It is a warning because AWS keeps "
    "adding services. Whether the region offers a known one is not checked.",
    fix="Correct the name, or confirm it with `aws ec2 describe-vpc-endpoint-services`.",
)
_MODULE = "package/aws-ec2/lib/vpc-endpoint.js"
# A second argument that is not empty replaces the prefix `com.amazonaws.REGION`, which the stack always uses.
_SERVICE = re.compile(r'new InterfaceVpcEndpointAwsService\("([^"]+)"(?:\)|,"")')


def check_endpoints(env: Environment) -> Iterator[Diagnostic]:
    """Check those of `network.endpoints` and of `addons.needs`."""
    services = [(("network", "endpoints", index), name) for index, name in enumerate(env.spec.network.endpoints)]
    for index, needs in enumerate(env.needs):
        services += [(("addons", "needs", index), endpoint.service) for endpoint in needs.endpoints]
    confirm = f"confirm it: aws ec2 describe-vpc-endpoint-services --region {env.spec.region} --query ServiceNames"
    for path, name in services:
        known = read_services()
        if name not in known:
            message = f"unknown service `{name}`" if known else f"`{name}` is not checked: the CDK's list is missing"
            fix = suggestion(name, sorted(known), confirm)
            yield Diagnostic.warning(UNKNOWN_ENDPOINT, message, env.document.span_of(path), fix)


@cache
def read_services() -> frozenset[str]:
    """Return the regional services; none without the CDK, whose archive is read to save starting Node.js.

    botocore's names would not do: it has `ecr` and `cloudwatch`, whose endpoints are `ecr.api` and `monitoring`.
    """
    package = find_spec("aws_cdk")
    if package is None or package.origin is None:
        return frozenset()
    for file in Path(package.origin).parent.glob("_jsii/aws-cdk-lib*.tgz"):
        with tarfile.open(file) as archive:
            for member in archive:
                if member.name == _MODULE and (source := archive.extractfile(member)):
                    return frozenset(_SERVICE.findall(source.read().decode()))
    return frozenset()
