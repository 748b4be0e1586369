"""Reads Terraform plans and states as `datadog import` does."""

from sightline_datadog.importer.resource_model import select_importable, with_distinct_keys
from sightline_datadog.importer.terraform import read_resources


def read_terraform(content):
    """Return the objects, and messages about the resources and attributes that are not imported."""
    return select_importable(with_distinct_keys(read_resources(content, hide=False)))
