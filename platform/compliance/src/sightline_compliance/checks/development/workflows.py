"""Checks of the workflows of GitHub Actions."""

from __future__ import annotations

import re
from collections.abc import Sequence

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import Problem, conclude
from sightline_compliance.collectors.development.workflows import Workflow, read_workflows
from sightline_compliance.project.model import Project
from sightline_core.quantities import count_of
from sightline_core.typed_values import pick, pick_text

_PINNED = re.compile(r"[^@]+@(?:[0-9a-f]{40}|sha256:[0-9a-f]{64})")
_BY_TAG = re.compile(r"slsa-framework/slsa-github-generator/\.github/workflows/[^@]+@v[0-9]+\.[0-9]+\.[0-9]+")
"""Its provenance can be verified only if it is called by a tag."""
_EXPRESSION = re.compile(r"\$\{\{(.{0,2000}?)\}\}", re.DOTALL)
_UNTRUSTED = re.compile(
    r"github\.head_ref|github\.event\.[\w.*]*?\b(?:title|body|message|page_name|head_branch|display_title|head_ref"
    r"|head\.(?:ref|label|repo\.(?:default_branch|description|homepage))|head_repository\.description"
    r"|(?:author|committer)\.(?:name|email))\b"
    r"|tojson\(\s*github(?:\.event(?:\.(?:issue|pull_request|comment|review|discussion|commits|head_commit|workflow_run))?)?\s*\)"
)
"""Text that somebody without write access chooses."""
_TEST = re.compile(r"(?:contains|startswith|endswith)\([^()]*\)|[\w.*']+\s*[!=]=\s*[\w.*']+|![\w.*]+|[\w.*]+\s*&&")
"""Parts of an expression whose text does not reach the result."""
_PROPOSED = re.compile(
    r"pull_request\.(?:head\.|merge_commit_sha)|github\.head_ref|refs/pull/|workflow_run\.head_(?:sha|branch|commit)"
)
_SWITCH = re.compile(r"\bgit\s[^\n]{0,200}?\b(?:checkout|switch|merge|pull|reset)\s([^\n]*)")
_FETCHED = re.compile(r"\bpull/[^\n]{1,100}?/(?:head|merge)\b")
_PRIVILEGED = frozenset({"pull_request_target", "workflow_run", "issue_comment"})


def _summarise(workflows: Sequence[Workflow]) -> str:
    actions = sum(workflow.is_action for workflow in workflows)
    return f"{count_of(len(workflows) - actions, 'workflow')} and {count_of(actions, 'action')}"


@check(
    "pinned-actions",
    "Workflows use actions, other workflows and containers only by commit or digest",
    controls={
        "ssdf:PO.3.2": "The tools of the pipeline cannot be replaced by moving a tag.",
        "samm:I-SB-2-A": "The third-party code that the pipeline runs is fixed.",
        "iso27001:A.5.21": "A compromised publisher of an action cannot change what the pipeline runs.",
    },
    fix="Write `uses: OWNER/NAME@COMMIT`, with the whole hash of the commit.",
)
def check_pinned(project: Project) -> Result:
    """Read each `uses`, and the image of each job, service and Docker action."""
    workflows, invalid = project.once(read_workflows)
    problems, count = list(invalid), 0
    for workflow in workflows:
        used = [((*path, "uses"), pick(step, "uses")) for path, _, step in workflow.list_steps()]
        for path, job in workflow.list_jobs():
            used += [((*path, "uses"), pick(job, "uses"))]
            used += [((*path, "container"), pick(job, "container", "image") or pick_text(job, "container"))]
            services = pick(job, "services")
            for name, service in services.items() if isinstance(services, dict) else ():
                used += [((*path, "services", name), pick(service, "image") or pick_text(service))]
            used += [((*path, "image"), image)] if (image := pick_text(job, "image")).startswith("docker://") else []
        for path, name in ((path, str(value).strip()) for path, value in used if value):
            count += 1
            if not (name.startswith("./") or _PINNED.fullmatch(name) or _BY_TAG.fullmatch(name)):
                problems.append(Problem(workflow.locate(path), f"{name[:200]} is not pinned"))
    return conclude(project, "pinned-actions", f"{count_of(count, 'reference')} in {_summarise(workflows)}", problems)


@check(
    "workflow-permissions",
    "Every job states the permissions of its token, and write access is given job by job",
    controls={
        "ssdf:PO.3.2": "The pipeline's jobs run with stated, limited permissions.",
        "ssdf:PS.1.1": "Only the jobs that say so can write to the repository.",
        "samm:I-SB-2-A": "The credentials of the pipeline are limited.",
        "iso27001:A.8.4": "Automation has write access to the code only where that is stated.",
    },
    fix="Begin the workflow with `permissions: {contents: read}`, and give `write` to the jobs that need it.",
)
def check_permissions(project: Project) -> Result:
    """Find the permissions that each job gets."""
    everything, invalid = project.once(read_workflows)
    workflows = [workflow for workflow in everything if not workflow.is_action]
    problems, count = list(invalid), 0
    for workflow in workflows:
        jobs, shared = list(workflow.list_jobs()), pick(workflow.document.value, "permissions")
        inheriting = [path for path, job in jobs if pick(job, "permissions") is None]
        count += len(jobs)
        for path, job in jobs:
            granted = shared if path in inheriting else pick(job, "permissions")
            # A workflow that is only called gets the permissions of its caller, which is checked too.
            if granted is None and workflow.triggers != {"workflow_call"}:
                problems.append(Problem(workflow.locate(path), f"the job {path[-1]} has the default permissions"))
            elif not (granted is None or granted == "read-all" or isinstance(granted, dict)):
                problems.append(Problem(workflow.locate(path), f"the job {path[-1]} has {str(granted)[:40]}"))
        writes = [name for name, level in shared.items() if level == "write"] if isinstance(shared, dict) else []
        if writes and len(inheriting) > 1:
            text = f"{len(inheriting)} jobs inherit write access to {', '.join(writes)}"
            problems.append(Problem(workflow.locate(("permissions",)), text))
    summary = f"{count_of(count, 'job')} in {count_of(len(workflows), 'workflow')}"
    return conclude(project, "workflow-permissions", summary, problems)


@check(
    "workflow-injection",
    "No workflow puts outsiders' text into a script, or checks out their code with its secrets",
    controls={
        "ssdf:PO.5.1": "Titles, branch names and forks cannot run code in the build environment.",
        "ssdf:PO.3.2": "The pipeline is free of the known ways to inject commands.",
        "samm:I-SB-2-A": "The pipeline is hardened against untrusted input.",
    },
    fix='Pass the value in `env:` and use "$NAME"; build pull requests on `pull_request`, which has no secrets.',
)
def check_injection(project: Project) -> Result:
    """Read each script, following variables of `env`, and each checkout."""
    workflows, invalid = project.once(read_workflows)
    problems, count = list(invalid), 0
    for workflow in workflows:
        for path, job, step in workflow.list_steps():
            count += 1
            action, tainted = pick_text(step, "uses").lower(), set[str]()
            for owner in (workflow.document.value, job, step):
                variables = pick(owner, "env")
                for name, value in variables.items() if isinstance(variables, dict) else ():
                    change = tainted.add if _find_untrusted(str(value), tainted) else tainted.discard
                    change(f"env.{name.lower()}")
            script = pick_text(step, "with", "script") if action.startswith("actions/github-script@") else ""
            untrusted = _find_untrusted(pick_text(step, "run") or script, tainted)
            problems += [Problem(workflow.locate(path), f"{text} is expanded in a script") for text in untrusted]
            target = f"{pick(step, 'with', 'ref')} {pick(step, 'with', 'repository')}"
            fetches = action.startswith("actions/checkout@") and _PROPOSED.search(target)
            events = sorted(workflow.triggers & _PRIVILEGED)
            if events and (fetches or _checks_out_proposal(pick_text(step, "run"))):
                problems.append(Problem(workflow.locate(path), f"proposed code is checked out on {events[0]}"))
    return conclude(project, "workflow-injection", f"{count_of(count, 'step')} in {_summarise(workflows)}", problems)


def _checks_out_proposal(script: str) -> bool:
    """Whether a script puts the code of a pull request into the work tree. Fetching it alone runs nothing."""
    targets = _SWITCH.findall(script)
    is_fetched = bool(targets and _FETCHED.search(script))
    return "gh pr checkout" in script or is_fetched or any(map(_PROPOSED.search, targets))


def _find_untrusted(text: str, tainted: set[str]) -> list[str]:
    untrusted = []
    for expression in _EXPRESSION.findall(text):
        dotted = re.sub(r"\[\s*'?([\w*-]+)'?\s*\]", r".\1", expression.lower())
        used = _TEST.sub("", re.sub(r"'[^']*'", "''", dotted))
        untrusted += _UNTRUSTED.findall(used) + sorted(tainted.intersection(re.findall(r"env\.[\w-]+", used)))
    return untrusted
