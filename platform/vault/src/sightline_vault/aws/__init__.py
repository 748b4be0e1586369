"""The AWS resources that a cluster requires."""

from sightline_vault.aws.needs import needs

__all__ = ["needs"]
