"""Lists the statements of a template's IAM policies, and tells what their conditions bind."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_eks.checks.readers.template import Template
    from sightline_eks.checks.readers.yaml_node import Node

_BINDING = frozenset({"StringEquals", "StringLike", "ArnEquals", "ArnLike"})
"""The operators that fail if the key is missing, and that hold for the named values only."""


def list_allowing(document: Node) -> Iterator[Node]:
    """Yield the statements of a policy that do not deny."""
    return (statement for statement in document["Statement"] if statement["Effect"].text != "Deny")


def list_permissions(template: Template) -> Iterator[Node]:
    """Yield the allowing statements of the policies of roles."""
    inline = (policy for role in template.properties("IAM::Role") for policy in role["Policies"])
    for policy in (*inline, *template.properties("IAM::Policy", "IAM::ManagedPolicy", "IAM::RolePolicy")):
        yield from list_allowing(policy["PolicyDocument"])


def list_grants(template: Template) -> Iterator[Node]:
    """Yield the allowing statements of the policies of keys, buckets and queues."""
    for key in template.properties("KMS::Key"):
        yield from list_allowing(key["KeyPolicy"])
    for policy in template.properties("S3::BucketPolicy", "SQS::QueuePolicy"):
        yield from list_allowing(policy["PolicyDocument"])


def read_bindings(statement: Node) -> dict[str, list[str]]:
    """Return the values that a statement's conditions limit each key to, by the key in lower case.

    A key that only has to exist has no values. One that may be anything is left out.
    """
    bound: dict[str, list[str]] = {}
    for operator in statement["Condition"].entries():
        for entry in operator.entries():
            if operator.key in _BINDING and entry and all(text.strip("*?:") for text in entry.texts):
                bound[entry.key.lower()] = entry.texts
            elif operator.key == "Null" and entry.texts == ["false"]:
                bound.setdefault(entry.key.lower(), [])
    return bound


def has_wildcard(text: str) -> bool:
    """Whether a text is a pattern."""
    return "*" in text or "?" in text
