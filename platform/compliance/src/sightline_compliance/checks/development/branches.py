"""Checks of the released branch on GitHub: what its rules demand, and what really happened."""

from collections import Counter
from functools import cache, partial
from typing import Any
from urllib.parse import quote

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import Objection, OwnWord, Problem, shorten
from sightline_compliance.collectors.development.analysers import is_static
from sightline_compliance.collectors.development.branch_protection import read_protection
from sightline_compliance.collectors.development.commit_reviews import Pull, read_changes
from sightline_compliance.collectors.development.github import Repository
from sightline_compliance.collectors.development.github_batches import REVIEWS, RUNS
from sightline_compliance.collectors.development.input_files import parse_time
from sightline_compliance.project.model import Project, require
from sightline_core.durations import format_duration
from sightline_core.quantities import count_of
from sightline_core.typed_values import pick, pick_text

_RULES = {
    "pull_request": "changes can be pushed without a pull request",
    "non_fast_forward": "force pushes are allowed",
    "deletion": "it can be deleted",
}
_DECISIONS = frozenset({"APPROVED", "CHANGES_REQUESTED", "DISMISSED"})
_UNDATED = "passed at an unknown time"


def _require_names(project: Project) -> tuple[str, ...]:
    settings = require(project.development.github, "development.github")
    return require(settings.security_checks, "development.github.security_checks")


def _doubt_names(project: Project, names: tuple[str, ...]) -> list[Objection]:
    text = "only the project says that `security_checks` test security: name one after its scanner, such as CodeQL"
    return [] if any(is_static(project, name) for name in names) else [OwnWord(text)]


@check(
    "branch-protection",
    "The released branch changes only by pull request, and its history cannot be rewritten",
    controls={
        "ssdf:PS.1.1": "The current rules let nobody push to, rewrite or delete the released branch.",
        "iso27001:A.8.4": "Write access to the released code is restricted by the platform.",
        "iso27001:A.8.32": "Every change to the released branch has to pass through a pull request.",
    },
    fix="Add a ruleset without a bypass list that requires pull requests, and blocks force pushes and deletion.",
)
def check_protection(project: Project) -> Result:
    """Combine the classic protection and all rulesets."""
    repository = Repository(project)
    protection = read_protection(repository)
    problems = [
        problem
        for rule, missing in _RULES.items()
        for problem in protection.demand(lambda layer, rule=rule: rule in layer.rules, missing)  # type: ignore[misc]  # the default binds the variable
    ]
    rules = sorted({f"{layer.name}: {rule}" for layer in protection.layers for rule in layer.rules})
    return repository.conclude("branch-protection", f"{protection.branch} of {repository.label}", problems, rules=rules)


@check(
    "reviews-required",
    "A change needs approvals of its last commit before it can be merged",
    controls={
        "ssdf:PW.7.1": "The platform enforces the decision that people review every change.",
        "iso27001:A.5.3": "The author of a change cannot release it alone.",
        "iso27001:A.8.25": "Review is a mandatory step of development.",
    },
    fix="Require approvals in the branch's ruleset, and dismiss them when new commits are pushed.",
)
def check_review_rules(project: Project) -> Result:
    """Demand the number of approvals, and that later commits invalidate them."""
    repository = Repository(project)
    protection, least = read_protection(repository), repository.settings.approvals
    problems = [
        *protection.demand(lambda layer: layer.approvals >= least, f"no rule requires {count_of(least, 'approval')}"),
        *protection.demand(lambda layer: layer.fresh, "commits can be added after the approval"),
    ]
    most = max((layer.approvals for layer in protection.layers), default=0)
    summary = f"{protection.branch} of {repository.label} requires {count_of(most, 'approval')}"
    return repository.conclude("reviews-required", summary, problems)


@check(
    "reviews-given",
    "Every recent change was approved by other people before it was merged",
    controls={
        "ssdf:PW.7.2": "Each change of the period has a recorded approval. What the reviewer read is not shown.",
        "iso27001:A.8.32": "Each change of the period was approved before it was merged.",
        "iso27001:A.5.3": "No change of the period was approved only by its author.",
    },
    fix="Review the change now, record that in `development.accepted`, and remove the way around the rule.",
)
def check_reviews(project: Project) -> Result:
    """Examine all changes of the period, not a sample."""
    repository = Repository(project)
    changes, least = read_changes(repository), repository.settings.approvals
    problems = [Problem(sha[:12], "was pushed without a pull request") for sha in changes.direct]
    earlier = []
    # Read once, and only if it is needed: each reading is hashed for the evidence.
    list_writers = cache(partial(_list_writers, repository))
    repository.prefetch(REVIEWS, (pull.number for pull in changes.pulls))
    for pull in changes.pulls:
        approvals = _find_approvals(repository, pull)
        # Whoever can read can approve, also as `MEMBER` or `COLLABORATOR`.
        readers = sorted(
            login
            for login, review in approvals.items()
            if review.get("author_association") != "OWNER" and login not in list_writers()
        )
        approved = [pick_text(review, "commit_id") for login, review in approvals.items() if login not in readers]
        if len(approved) < least:
            why = f"; not counted, without write access now: {', '.join(readers)}" if readers else ""
            problems.append(Problem(f"#{pull.number}", f"was merged with {len(approved)} of {least} approvals{why}"))
        elif approved.count(pull.head) < least:
            earlier.append(f"#{pull.number}")
            # As under GitHub's rule for the most recent push, one approval of the last commit is enough.
            if pull.head not in approved:
                problems.append(Problem(f"#{pull.number}", "only an earlier commit than the merged one was approved"))
    summary = f"{count_of(len(changes.pulls), 'pull request')} and {count_of(len(changes.direct), 'direct commit')}"
    summary += f" on {changes.branch} of {repository.label}"
    summary += f"; {len(earlier)} changed after an approval" if earlier else ""
    facts = {"period": format_duration(repository.settings.period), "approved_before_last_commit": shorten(earlier)}
    return repository.conclude("reviews-given", summary, problems, **facts)


def _find_approvals(repository: Repository, pull: Pull) -> dict[str, Any]:
    """Return, by login, each other person's last review before the merge, if it approved."""
    last = {}
    for review in repository.list_all(f"pulls/{pull.number}/reviews"):
        login, time = pick_text(review, "user", "login"), parse_time(review.get("submitted_at"))
        is_other = login not in {"", pull.author} and pick(review, "user", "type") != "Bot"
        if is_other and time and time <= pull.merged and pick_text(review, "state") in _DECISIONS:
            last[login] = review
    return {login: review for login, review in last.items() if review["state"] == "APPROVED"}


def _list_writers(repository: Repository) -> set[str]:
    people = repository.list_all("collaborators")
    return {pick_text(person, "login") for person in people if pick(person, "permissions", "push") is True}


@check(
    "required-checks",
    "A change cannot be merged unless the security checks pass",
    controls={
        "ssdf:PO.3.1": "The security tools that the pipeline must run are named, and the platform demands them.",
        "ssdf:PO.4.1": "Passing the security checks is a criterion for every change.",
        "samm:I-SB-3-A": "A change that fails a security check is stopped.",
        "iso27001:A.8.25": "Security checks are a mandatory step of development.",
    },
    fix="Add the check to the required status checks of the branch's ruleset, or require its code scanning results.",
)
def check_required(project: Project) -> Result:
    """Look for each named check in the rules."""
    names, repository = _require_names(project), Repository(project)
    protection = read_protection(repository)
    problems = [
        problem
        for name in names
        for problem in protection.demand(lambda layer, name=name: name in layer.checks, f"{name} is not required")  # type: ignore[misc]  # the default binds the variable
    ]
    required = sorted({name for layer in protection.layers for name in layer.checks})
    summary = f"{count_of(len(names), 'security check')} on {protection.branch} of {repository.label}"
    doubts = _doubt_names(project, names)
    return repository.conclude("required-checks", summary, [*problems, *doubts], required=required)


@check(
    "required-checks-passed",
    "The security checks passed on every recent change before it was merged",
    controls={
        "ssdf:PO.4.2": "The pipeline records the result of each security check for each change.",
        "samm:V-ST-3-A": "The named security checks passed, or were skipped, on each change of the period.",
        "iso27001:A.8.29": "The named security checks passed, or were skipped, before each merge.",
    },
    fix="Require the check in the branch's ruleset; test past changes now, and record that in `development.accepted`.",
)
def check_passed(project: Project) -> Result:
    """Read check runs and statuses. As on GitHub, a skipped check passes; but it must have run at least once."""
    names, repository = _require_names(project), Repository(project)
    changes = read_changes(repository)
    repository.prefetch(RUNS, (pull.head for pull in changes.pulls))
    problems = _doubt_names(project, names)
    counts: Counter[str] = Counter()
    for name in names:
        outcomes = {f"#{pull.number}": _find_outcome(repository, pull, name) for pull in changes.pulls}
        outcomes |= {sha[:12]: "is not known to have passed before this direct push" for sha in changes.direct}
        counts.update(outcomes.values())
        good = {"passed", "skipped", _UNDATED}
        problems += [Problem(where, f"{name} {state}") for where, state in outcomes.items() if state not in good]
        problems += [f"{name} was skipped on every change"] if set(outcomes.values()) == {"skipped"} else []
    problems += [OwnWord("the responses lack the times of checks: save them again")] if counts[_UNDATED] else []
    total = count_of(len(changes.pulls) + len(changes.direct), "change")
    summary = f"{count_of(len(names), 'check')} on {total} of {repository.label}"
    summary += "".join(f"; {counts[state]} {state}" for state in ("skipped", _UNDATED) if counts[state])
    return repository.conclude("required-checks-passed", summary, problems, outcomes=dict(counts))


def _find_outcome(repository: Repository, pull: Pull, name: str) -> str:
    """Return what was known of a check when the change was merged."""
    outcome = "did not run"
    # A merge queue runs the checks on the commit that it makes.
    for sha in (quote(commit, safe="") for commit in (pull.head, pull.merge) if commit):
        runs = repository.list_all(f"commits/{sha}/check-runs", "check_runs")
        runs = [run for run in runs if run.get("name") == name]
        ends = [(pick_text(run, "conclusion"), parse_time(run.get("completed_at"))) for run in runs] or [
            (pick_text(status, "state"), parse_time(status.get("updated_at") or status.get("created_at")))
            for status in repository.list_all(f"commits/{sha}/status", "statuses")
            if status.get("context") == name
        ]
        states = {state.lower() for state, time in ends if state and (time is None or time <= pull.merged)}
        # A run is cancelled when a later one replaces it.
        if (states - {"cancelled"} or states) - {"success", "skipped", "neutral"}:
            return "failed"
        if "success" in states:
            return "passed" if all(time for state, time in ends if state) else _UNDATED
        if ends and outcome == "did not run":
            outcome = "skipped" if states else "had not finished before the merge"
    return outcome
