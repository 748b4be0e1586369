"""A small project whose only checks are three of a plug-in, with a clock that tests set."""

import json
from datetime import timedelta

import pytest

from sightline_compliance import project_loader
from sightline_compliance.assessment import assessor
from sightline_compliance.commands import _options
from sightline_core import cli
from sightline_core.yaml_writer import dump
from sightline_signing.key_files import generate
from tests.compliance.assessment.small import BACKUP, DECLARATION, PLUGIN, REVIEW, START
from tests.support.versions import require_build


class Small:
    def __init__(self, root, capsys):
        self.root, self.evidence, self.now, self._capsys = root, root / "evidence", START, capsys
        self.fields = {"version": "sightline/compliance/v1", "system": "shop"}
        generate(root / "key")
        (root / "own.py").write_text(PLUGIN)
        (root / "policy.txt").write_text("The policy.\n")
        self.configure(
            keys=[{"public": "key.pub", "private": "key"}],
            plugins=["own.py"],
            declarations=[DECLARATION],
            exclusions=[{"controls": ["iso27001:A.7.*"], "justification": "No premises."}],
        )
        self.set_problems(backup=[], restore=[], review=[])

    def configure(self, **fields):
        self.fields |= fields
        (self.root / "compliance.yaml").write_text(dump(self.fields))

    def set_problems(self, **problems):
        for name, found in problems.items():
            (self.root / f"{name}.json").write_text(json.dumps(found))

    def wait(self, **duration):
        self.now += timedelta(**duration)

    def call(self, *arguments):
        if arguments[:1] == ("report",):
            require_build("trestle")
        code = cli.run(["compliance", *arguments])
        self.out, self.err = self._capsys.readouterr()
        return code

    def ask(self, *arguments):
        self.code = self.call(*arguments, "--json")
        return json.loads(self.out)["data"]

    def run(self, *checks):
        """Run an hour later."""
        self.wait(hours=1)
        return self.ask("run", *checks)

    def record(self, *checks):
        """Run an hour later, without the cost of JSON."""
        self.wait(hours=1)
        self.code = self.call("run", *checks)
        assert self.code != 2, self.err

    def states(self, *arguments):
        return {name: each["state"] for name, each in self.ask("status", BACKUP, REVIEW, *arguments)["checks"].items()}

    def status(self, control, *arguments):
        return self.ask("status", control, *arguments)["controls"][control]["status"]


@pytest.fixture
def small(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SIGHTLINE_DEBUG", "1")
    for module in (project_loader, assessor):
        monkeypatch.setattr(module, "find_checks", dict)
    project = Small(tmp_path, capsys)
    monkeypatch.setattr(_options, "read_clock", lambda: project.now)
    return project
