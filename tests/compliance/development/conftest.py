"""A project in a temporary folder, on which single checks run."""

import json
import os
import subprocess
from datetime import UTC, datetime, timedelta

import pytest

from sightline_compliance.checks.development import (
    access,
    alerts,
    analysis,
    branches,
    components,
    dependencies,
    maintenance,
    releases,
    scorecard,
    source,
    testing,
    vulnerabilities,
    workflows,
)
from sightline_compliance.discovery import list_checks
from sightline_compliance.project.development_spec import Development
from sightline_compliance.project.model import Project
from sightline_core.spec import Codes, read_spec_text

_MODULES = (
    access,
    alerts,
    analysis,
    branches,
    components,
    dependencies,
    maintenance,
    releases,
    scorecard,
    source,
    testing,
    vulnerabilities,
    workflows,
)


class Shop:
    checks = {check.id: check for module in _MODULES for check in list_checks(module)}  # noqa: RUF012 - never changed

    def __init__(self, root):
        self.root, self.now, self.environ, self.section = root, datetime(2026, 6, 15, 12, tzinfo=UTC), {}, {}

    def write(self, files, **section):
        for name, content in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            text = content if isinstance(content, str | bytes) else json.dumps(content)
            (self.root / name).write_bytes(text if isinstance(text, bytes) else text.encode())
            os.utime(self.root / name, (self.now.timestamp(),) * 2)
        self.section |= section
        return self

    def open(self):
        spec, findings = read_spec_text(
            Development, json.dumps(self.section), "compliance.yaml", Codes("X"), version=""
        )
        assert spec, findings
        return Project(self.root, self.now, self.environ, spec.value)

    def run(self, name):
        return self.checks[name].run(self.open())

    def problems(self, name):
        return list(self.run(name).problems)

    def commit(self, days=2):
        """Commit all files that many days ago, and return the commit."""
        environ = os.environ | {"GIT_COMMITTER_DATE": (self.now - timedelta(days=days)).isoformat()}
        git = ["git", "-C", str(self.root), "-c", "user.name=user-1", "-c", "user.email=user-1@example.test"]
        for arguments in (["init", "-q"], ["add", "."], ["commit", "-qm", "First", "--no-gpg-sign", "--no-verify"]):
            subprocess.run([*git, *arguments], check=True, env=environ)
        return subprocess.check_output([*git, "rev-parse", "HEAD"], text=True).strip()


@pytest.fixture
def shop(tmp_path):
    return Shop(tmp_path)
