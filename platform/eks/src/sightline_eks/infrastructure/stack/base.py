"""The stack of an environment, and what its parts have in common."""

import re
from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING

import aws_cdk as cdk
from aws_cdk import aws_iam

from sightline_aws import iam
from sightline_eks.infrastructure.names import name_resource
from sightline_eks.model.component import Json

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


class Stack(cdk.Stack):
    """The stack of `source`. It needs no `cdk bootstrap`."""

    def __init__(self, app: cdk.App, source: Environment) -> None:
        """Create the empty stack."""
        super().__init__(
            app,
            source.prefix,
            env=cdk.Environment(account=source.spec.account, region=source.spec.region),
            synthesizer=cdk.BootstraplessSynthesizer(),
            analytics_reporting=False,
        )
        self.source = source

    def add_output(self, name: str, value: str, description: str) -> None:
        """Add an output. It is no export, which would lock its value."""
        cdk.CfnOutput(self, f"{name}.output", key=name, value=value, description=description)

    def add_role(
        self,
        name: str,
        description: str,
        trust: Json,
        *,
        managed: Sequence[str] = (),
        statements: Sequence[Json] = (),
    ) -> aws_iam.CfnRole:
        """Add a role with a trust policy, policies of AWS by their names, and statements of its own."""
        own = aws_iam.CfnRole.PolicyProperty(policy_name="sightline", policy_document=iam.document(list(statements)))
        return aws_iam.CfnRole(
            self,
            name,
            description=description,
            assume_role_policy_document=trust,
            managed_policy_arns=[f"arn:aws:iam::aws:policy/{policy}" for policy in managed] or None,
            policies=[own] if statements else None,
        )

    def tag_name(self, *words: str) -> list[cdk.CfnTag]:
        """Return the tag `Name`, with the environment's prefix."""
        return make_tags({"Name": "-".join((self.source.prefix, *words)).replace("_", "-")})


def make_tags(tags: dict[str, str]) -> list[cdk.CfnTag]:
    """Return tags as most resources take them."""
    return [cdk.CfnTag(key=key, value=value) for key, value in tags.items()]


def as_arguments(properties: Json) -> Json:
    """Return CloudFormation properties as keyword arguments of the CDK: `HttpTokens` becomes `http_tokens`."""
    return {re.sub("(?<=[a-z])(?=[A-Z])", "_", name).lower(): value for name, value in properties.items()}


def name_role(name: str) -> str:
    """Return the logical ID of one of `names.OWN_ROLES`."""
    return name_resource(name, "role")


def wait_for(resource: cdk.CfnResource, others: Iterable[cdk.CfnResource]) -> None:
    """Create and update a resource after others that it does not refer to, and delete it before them."""
    resource.node.add_dependency(*others)


def retain(resource: cdk.CfnResource) -> None:
    """Keep a resource when the stack is deleted, unless its first deployment fails: that would block the next one."""
    resource.apply_removal_policy(cdk.RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE)
