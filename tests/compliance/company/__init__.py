"""An invented company that passes every check, and for each check a change that makes only it fail."""

from datetime import UTC, datetime
from pathlib import Path

from sightline_core.yaml_writer import dump
from sightline_signing.key_files import generate
from tests.compliance.company import development, operations

NOW = datetime(2026, 6, 15, 12, tzinfo=UTC)
VIOLATIONS = {**development.VIOLATIONS, **operations.VIOLATIONS}


def build(root: Path, now: datetime = NOW, *, eks: bool = True) -> Path:
    """Write the company to a folder; return its `compliance.yaml`."""
    root.mkdir(parents=True, exist_ok=True)
    sections = {"development": development.build(root, now), "operations": operations.build(root, now, eks=eks)}
    generate(root / "compliance.key")
    keys = [{"public": "compliance.key.pub", "private": "compliance.key"}]
    file = root / "compliance.yaml"
    file.write_text(dump({"version": "sightline/compliance/v1", "system": "Example Shop", "keys": keys, **sections}))
    return file
