"""Checks of the workflows of GitHub Actions, and of GitLab's pipelines."""

import re
from collections.abc import Sequence
from functools import partial

from sightline_compliance.checking import NotConfiguredError, Result, check
from sightline_compliance.collectors.development.accepted_problems import Problem, conclude
from sightline_compliance.collectors.development.gitlab_ci import list_gitlab_uses
from sightline_compliance.collectors.development.install_commands import find_unpinned
from sightline_compliance.collectors.development.lock_finder import is_locked
from sightline_compliance.collectors.development.workflow_flow import follow
from sightline_compliance.collectors.development.workflows import Workflow, read_workflows
from sightline_compliance.project.model import Project
from sightline_core.quantities import count_of
from sightline_core.typed_values import pick, pick_text

_PINNED = re.compile(r"[^@]+@(?:[0-9a-f]{40}|sha256:[0-9a-f]{64})")
_BY_TAG = re.compile(r"slsa-framework/slsa-github-generator/\.github/workflows/[^@]+@v[0-9]+\.[0-9]+\.[0-9]+")
"""Its provenance can be verified only if it is called by a tag."""
_INSTALLS = re.compile(r"\b(?:(?:pip3?|go|cargo) install|npm ci|uv sync|sha\d*sum)\b")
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
    r"pull_request\.(?:head\.|merge_commit_sha)|github\.head_ref|refs/pull/|workflow_run\.head_(?:sha|branch|commit|repo)"
    r"|pull_requests\.[\w*]+\.head\.|outputs\.head[_-](?:ref|sha)|\bheadref(?:oid|name)|\.head\.(?:sha|ref)\b"
)
_SWITCH = re.compile(r"\bgit\s[^\n]{0,200}?\b(?:checkout|clone|switch|merge|pull|reset)\s([^\n]*)")
_FETCHED = re.compile(r"\bpull/[^\n]{1,100}?/(?:head|merge)\b")
_PRIVILEGED = frozenset({"pull_request_target", "workflow_run", "issue_comment"})


def _summarise(workflows: Sequence[Workflow]) -> str:
    actions = sum(workflow.is_action for workflow in workflows)
    return f"{count_of(len(workflows) - actions, 'workflow')} and {count_of(actions, 'action')}"


@check(
    "pinned-actions",
    "Pipelines name actions, includes and images by commit or digest, and have no known unpinned install command",
    controls={
        "ssdf:PO.3.2": "The actions, includes and images of jobs cannot be replaced by moving a tag.",
        "samm:I-SB-2-A": "References and known install commands are pinned; others and called files are not read.",
        "iso27001:A.5.21": "A publisher cannot replace an action, an include or a job's image that the pipeline names.",
    },
    fix="Write `OWNER/NAME@COMMIT` and `IMAGE@sha256:…`; install from a lock file, and verify downloads by checksum.",
)
def check_pinned(project: Project) -> Result:
    """Read the references and scripts of GitHub's workflows and GitLab's pipeline."""
    uses = list(list_gitlab_uses(project))
    places, problems = ["GitLab's pipeline"] if uses else [], list[Problem]()
    try:
        workflows, invalid = project.once(read_workflows)
    except NotConfiguredError as error:
        if not uses:
            raise NotConfiguredError(f"{error.message} or GitLab pipeline", help=error.help) from None
    else:
        uses += [use for workflow in workflows for use in workflow.list_uses()]
        places.append(_summarise(workflows))
        problems += invalid
    downloads: dict[str, set[str]] = {}
    for use in uses:
        files = downloads.setdefault(use.where.partition(":")[0], set())
        if use.name and not (use.name.startswith("./") or _PINNED.fullmatch(use.name) or _BY_TAG.fullmatch(use.name)):
            problems.append(Problem(use.where, f"{use.name[:200]} is not pinned"))
        problems += [
            Problem(use.where, text) for text in find_unpinned(use.script, partial(is_locked, project, ""), files)
        ]
    references, scripts = sum(bool(use.name) for use in uses), sum(bool(use.script) for use in uses)
    if not (references or problems or any(_INSTALLS.search(use.script) for use in uses)):
        raise NotConfiguredError("the pipeline names no action, include or image, and installs nothing")
    summary = f"{count_of(references, 'reference')} and {count_of(scripts, 'script')} in {', '.join(places)}"
    return conclude(project, "pinned-actions", summary, problems)


@check(
    "workflow-permissions",
    "Every job states the permissions of its token, and write access is given job by job",
    controls={
        "ssdf:PO.3.2": "The jobs of GitHub Actions run with stated, limited permissions.",
        "ssdf:PS.1.1": "Only the jobs that say so can write to the repository with GITHUB_TOKEN.",
        "samm:I-SB-2-A": "The workflows' GITHUB_TOKEN is limited; other credentials are not examined.",
        "iso27001:A.8.4": "GITHUB_TOKEN has write access to the code only where that is stated.",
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
        count += len(jobs) - (len(inheriting) if shared is None and workflow.triggers == {"workflow_call"} else 0)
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
    if not count and not problems:
        raise NotConfiguredError("all jobs get their permissions from callers in other repositories")
    summary = f"{count_of(count, 'job')} in {count_of(len(workflows), 'workflow')}"
    return conclude(project, "workflow-permissions", summary, problems)


@check(
    "workflow-injection",
    "No workflow puts outsiders' text into a script, or checks out their code with its secrets",
    controls={
        "ssdf:PO.5.1": "GitHub's workflows show no known way to run outsiders' text, or a fork's code with secrets.",
        "ssdf:PO.3.2": "Neither way to inject commands was found in GitHub's workflows; called files are not read.",
        "samm:I-SB-2-A": "No expression puts a known field of outsiders' text into the repository's own scripts.",
    },
    fix='Pass the value in `env:` and use "$NAME"; build pull requests on `pull_request`, which has no secrets.',
)
def check_injection(project: Project) -> Result:
    """Read each script and each checkout, following values through variables, outputs and inputs."""
    workflows, invalid = project.once(read_workflows)
    problems, count = list(invalid), sum(1 for workflow in workflows for _ in workflow.list_steps())
    if not count and not problems:
        raise NotConfiguredError("the workflows have no steps of their own")
    for workflow in workflows:
        for where, step, names in follow(workflow, workflows, _find_untrusted):
            is_script = pick_text(step, "uses").lower().startswith("actions/github-script@")
            script = pick_text(step, "with", "script") if is_script else pick_text(step, "run")
            problems += [Problem(where, f"{text} is expanded in a script") for text in _find_untrusted(script, names)]
        if events := sorted(workflow.triggers & _PRIVILEGED):
            for where, step, names in follow(workflow, workflows, _names_proposal):
                if _checks_out_proposal(step, names):
                    problems.append(Problem(where, f"proposed code is checked out on {events[0]}"))
    return conclude(project, "workflow-injection", f"{count_of(count, 'step')} in {_summarise(workflows)}", problems)


def _checks_out_proposal(step: object, names: set[str]) -> bool:
    """Whether a step puts the code of a pull request into the work tree. Fetching it alone runs nothing."""
    if "checkout" in pick_text(step, "uses").lower():
        return _names_proposal(f"{pick(step, 'with', 'ref')} {pick(step, 'with', 'repository')}", names)
    script = pick_text(step, "run").replace("\\\n", " ")
    targets = " ".join(_SWITCH.findall(script))
    targets += " ".join(re.findall(r" fetch .*", script)) if "FETCH_HEAD" in targets else ""
    return "gh pr checkout" in script or bool(targets and _FETCHED.search(script)) or _names_proposal(targets, names)


def _names_proposal(text: str, names: set[str]) -> bool:
    dotted = re.sub(r"\$\{?(?:env:)?(?=\w)", " env.", _normalise(text))
    return bool(_PROPOSED.search(dotted) or {*names, "env.github_head_ref"} & set(re.findall(r"[\w.-]+", dotted)))


def _normalise(expression: str) -> str:
    return re.sub(r"\[\s*'?([\w*-]+)'?\s*\]", r".\1", expression.lower())


def _find_untrusted(text: str, names: set[str]) -> list[str]:
    untrusted = []
    for expression in _EXPRESSION.findall(text):
        used = _TEST.sub("", re.sub(r"'[^']*'", "''", _normalise(expression)))
        untrusted += _UNTRUSTED.findall(used) + sorted(names.intersection(re.findall(r"[\w.-]+", used)))
    return untrusted
