"""Dangerous changes to the rendered samples, which YAML files describe.

    change: what it does
    caught: the code of the finding; for a stock tool, also its own ID: `EKS101 CKV_AWS_79`
    file: the path below the rendered folder; `prod/aws/template.json` unless given
    in: a pattern for a logical ID, or `Kind/name`; the whole document unless given
    set: {PATH: value}      delete: [PATH]      add: an object      replace: [old, new]      write: a text or null

A PATH has spaces between its steps. In a list, a step is an index, `key=value`, or `+` for a new item.
"""

import datetime as dt
import json
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import cache, cached_property
from pathlib import Path

import yaml

from sightline_core import yaml_writer
from sightline_core.rules import rules_in
from sightline_eks.checks.manual_edits import check_edits
from sightline_eks.checks.programs import find_tool
from sightline_eks.checks.readers.files import read_files
from sightline_eks.checks.readers.rendered_env import read_rendered
from sightline_eks.checks.runner import Options, check_budget, check_by_rules
from sightline_eks.checks.tools import sightline
from tests.eks.fleets import RENDERED
from tests.support import fast_yaml
from tests.support.check_pages import EXAMPLES, examples

TODAY = dt.date(2026, 12, 26)
RULES = {rule.code: rule for name in ("templates", "manifests") for rule in rules_in(f"sightline_eks.checks.{name}")}
PROGRAMS = {"EKS100": "cfn-lint", "EKS101": "checkov", "EKS204": "kubeconform"}


@dataclass(frozen=True, eq=False)
class Change:
    fields: dict

    def __str__(self):
        return self.fields["change"]

    @property
    def code(self):
        return self.fields["caught"].split()[0]

    @property
    def file(self):
        return self.fields.get("file", "prod/aws/template.json")

    @property
    def environment(self):
        return self.file.partition("/")[0].replace("bases", "prod")

    @cached_property
    def files(self):
        clean = sample_files(self.environment)
        if "without" in self.fields:
            return clean
        text = self.fields["write"] if "write" in self.fields else self._edit(clean.texts[self.file])
        assert text != clean.texts.get(self.file), "the change changes nothing"
        return replace(clean, texts={path: each for path, each in (clean.texts | {self.file: text}).items() if each})

    def select(self, findings):
        """Return the findings that are recorded as catching it."""
        code, _, own = self.fields["caught"].partition(" ")
        return [finding for finding in findings if finding.code.startswith(code) and finding.message.startswith(own)]

    def _edit(self, text):
        if "replace" in self.fields:
            return text.replace(*self.fields["replace"])
        documents = load(self.file, text)
        holder, key = _find(documents, self.fields.get("in"))
        for path, value in self.fields.get("set", {}).items():
            parent, last = _descend(holder, key, path)
            parent[last] = value
        for path in self.fields.get("delete", ()):
            parent, last = _descend(holder, key, path)
            del parent[last]
        documents += [self.fields["add"]] if "add" in self.fields else []
        return json.dumps(documents[0], indent=1) if self.file.endswith(".json") else yaml_writer.dump(*documents)


def load(path, text):
    return [json.loads(text)] if path.endswith(".json") else list(filter(None, fast_yaml.safe_load_all(text)))


def _find(documents, name):
    if name is None:
        return documents, 0
    if "/" not in name:
        resources = documents[0]["Resources"]
        return resources, next(resource for resource in resources if fnmatchcase(resource, name))
    return documents, [f"{document['kind']}/{document['metadata']['name']}" for document in documents].index(name)


def _descend(parent, key, path):
    for step in path.split():
        parent = parent.setdefault(key, [] if step == "+" else {}) if isinstance(parent, dict) else parent[key]
        key = step
        if step == "+":
            key = len(parent)
            parent.append({})
        elif isinstance(parent, list):
            name, equals, value = step.partition("=")
            key = [str(each.get(name)) for each in parent].index(value) if equals else int(step)
    return parent, key


@cache
def sample_files(name):
    return replace(read_files(RENDERED / name, name), folder=Path(name))


def read(files, *, programs=False):
    """Parse files; with `programs`, by kubectl and helm."""
    return read_rendered(files, *(find_tool(each) if programs else None for each in ("kubectl", "helm")))


def find_own(change, files):
    """Run just the rule or the checker of this project that is recorded for a change."""
    env, findings = read(files)
    code = change.code
    if rule := RULES.get(code):
        return list(map(rule.report, rule.check(env.template, env) if code < "EKS200" else rule.check(env)))
    checkers = {
        ("FLOW",): lambda: sightline.check_flows(env),
        ("KUBE", "PSS"): lambda: sightline.check_objects(env, TODAY),
        ("VLT", "EKS202"): lambda: sightline.check_vault(env, TODAY),
        ("EKS208", "EKS209"): lambda: check_edits(env),
        ("EKS060",): lambda: check_budget(env, Options(TODAY)),
        ("EKS210", "EKS3"): lambda: check_by_rules(env, TODAY),
    }
    return next((list(check()) for codes, check in checkers.items() if code.startswith(codes)), findings)


def subtract(findings, earlier):
    """Return the findings that a change adds; it moves the places of the others."""
    known = {(each.code, each.message) for each in earlier}
    return [finding for finding in findings if (finding.code, finding.message) not in known]


EXAMPLE_CHANGES = [Change(yaml.safe_load((EXAMPLES / name).read_text())) for name in examples("EKS", 100, 249)]
"""One for each code. If the code is a rule's, no stock tool finds the change."""
CHANGES = [
    *EXAMPLE_CHANGES,
    *(
        Change(each)
        for file in sorted((Path(__file__).parent / "changes").glob("*.yaml"))
        for each in fast_yaml.safe_load(file.read_text())
    ),
]
