"""Checks of the files that arrange for updates of dependencies and for reports of vulnerabilities."""

import re

from sightline_compliance.checking import NotConfiguredError, Result, check
from sightline_compliance.collectors.development.checkout import find_source
from sightline_compliance.collectors.development.input_files import parse_yaml, read_text
from sightline_compliance.project.model import Project
from sightline_core.typed_values import pick, pick_list, pick_text

_RENOVATE = re.compile(r"(\.git(hub|lab)/)?renovate\.json[c5]?|\.renovaterc(\.json[c5]?)?")
_DEPENDABOT = re.compile(r"\.github/dependabot\.ya?ml")
_POLICY = re.compile(r"(\.git(hub|lab)/|docs?/)?security\.(md|markdown|adoc|rst|txt)", re.IGNORECASE)
_ABOUT_REPORTS = re.compile(r"(?is)report.{0,80}(vulnerab|security)|vulnerab.{0,80}(report|disclos)")
_CONTACT = re.compile(r"(?i)\w(@| ?\Wat[\])] ?)\w|https?://\w|security\W+(tab|advisor)|confidential issue|private vuln")


@check(
    "dependency-updates",
    "Renovate or Dependabot is configured to propose new versions",
    controls={"ssdf:PW.4.1": "A tool is set up to propose updates; that it runs, and they are merged, is not shown."},
    fix="Correct the configuration of Renovate or Dependabot.",
    supplementary=True,
)
def check_updates(project: Project) -> Result:
    """Say what each tool is turned on for. Renovate's presets and rules for packages are not read."""
    import json5

    source, tools, problems = find_source(project), [], []
    for name in filter(_RENOVATE.fullmatch, source.files):
        try:
            settings = json5.loads(read_text(project, source.locate(name)))
        except ValueError, RecursionError:
            settings = None
        if not isinstance(settings, dict):
            problems.append(f"{name}: is not an object in JSON or JSON5")
        elif settings.get("enabled") is not False and ":disableRenovate" not in pick_list(settings, "extends"):
            managers = ", ".join(map(str, pick_list(settings, "enabledManagers")))
            tools.append(f"Renovate for {managers or 'its default managers'} in {name}")
    for name in filter(_DEPENDABOT.fullmatch, source.files):
        for document in parse_yaml(read_text(project, source.locate(name)), name):
            updates = [(pick_text(item, "package-ecosystem"), item) for item in pick_list(document.value, "updates")]
            if not updates or not all(kind for kind, _ in updates):
                problems.append(f"{name}: needs `updates`, each with a `package-ecosystem`")
            elif kinds := {kind for kind, update in updates if pick(update, "open-pull-requests-limit") != 0}:
                tools.append(f"Dependabot for {', '.join(sorted(kinds))} in {name}")
    if not tools and not problems:
        raise NotConfiguredError(source.describe_lack("file that turns on updates by Renovate or Dependabot"))
    return Result("; ".join(tools) or "no valid configuration", problems)


@check(
    "security-policy",
    "The repository has a security policy that says where to report",
    controls={"ssdf:RV.1.3": "A policy has an address or a link; that anybody answers is not shown."},
    fix="Say in SECURITY.md how to report a vulnerability, with an address or a link.",
    supplementary=True,
)
def check_policy(project: Project) -> Result:
    """Read SECURITY.md. A page of that name in the documentation counts only if it is about reports."""
    source = find_source(project)
    texts = {name: read_text(project, source.locate(name)) for name in filter(_POLICY.fullmatch, source.files)}
    names = [name for name, text in texts.items() if not name.startswith("doc") or _ABOUT_REPORTS.search(text)]
    if not names:
        raise NotConfiguredError(source.describe_lack("SECURITY.md (the organisation's default file is not checked)"))
    good = [name for name in names if _CONTACT.search(texts[name])]
    return Result(", ".join(good or names), [] if good else [f"{names[0]}: has no address or link for reports"])
