"""Policies for tests."""

from __future__ import annotations

import yaml

from sightline_signing.policy.loading import load_policy
from sightline_signing.policy.spec import VERSION


def write_policy(folder, **fields):
    """Write `signing.yaml` with the fields, and return its path."""
    file = folder / "signing.yaml"
    file.write_text(yaml.safe_dump({"version": VERSION, **fields}, sort_keys=False))
    return file


def make_policy(folder, **fields):
    """Write a valid policy, and return it as read."""
    reading = load_policy(write_policy(folder, **fields))
    assert reading.policy, reading.findings
    return reading.policy
