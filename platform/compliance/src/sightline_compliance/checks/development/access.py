"""Checks of who can reach the repository and production through GitHub."""

import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import quote

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.accepted_problems import shorten
from sightline_compliance.collectors.development.github import Repository
from sightline_compliance.project.model import Project, require
from sightline_core.quantities import count_of
from sightline_core.typed_values import pick, pick_list, pick_text

_WILDCARD = re.compile(r"[*?/]|\[[!^][^\]]*\]|\[[^\]]*a-z[^\]]*\]")
"""A part of a pattern that an ordinary name matches: also a set of all letters, or of all but some characters."""


def _read_organisation(repository: Repository) -> Any:
    """Return None for the repository of a person."""
    if pick(repository.get(), "owner", "type") == "User":
        return None
    return repository.get(f"/orgs/{repository.settings.repository.partition('/')[0]}") or {}


@check(
    "two-factor",
    "The organisation on GitHub requires two-factor authentication",
    controls={
        "ssdf:PO.5.1": "Access to the development platform needs a second factor.",
        "iso27001:A.8.5": "Members and collaborators need a second factor; tokens and keys are not examined.",
    },
    fix="Require two-factor authentication in the organisation's settings. Only an owner's token can read that.",
)
def check_two_factor(project: Project) -> Result:
    """Read the organisation's setting."""
    repository = Repository(project)
    organisation = _read_organisation(repository)
    required = pick(organisation, "two_factor_requirement_enabled")
    if organisation is None:
        problems = ["the repository belongs to a person, who cannot require it of collaborators"]
    elif required is None:
        problems = ["the token may not see whether it is required"]
    else:
        problems = [] if required is True else ["it is not required"]
    return repository.conclude("two-factor", f"the owner of {repository.label}", problems)


@check(
    "repository-access",
    "Few people administer the repository, and write access is not given by default or to a deploy key",
    controls={
        "ssdf:PS.1.1": "Few people administer the code, and no default or deploy key gives write access.",
        "iso27001:A.8.2": "The number of the repository's administrators is limited.",
        "iso27001:A.8.4": "Membership of the organisation alone gives no write access to the code.",
    },
    fix="Lower the roles of people, set the organisation's base permission to read or none, and use read-only keys.",
)
def check_access(project: Project) -> Result:
    """Count the administrators, including the organisation's owners."""
    repository = Repository(project)
    people, max_admins = repository.list_all("collaborators"), repository.settings.max_admins
    admins = sorted(pick_text(person, "login") for person in people if pick(person, "permissions", "admin"))
    problems = [] if admins else ["the token sees no administrator, so it does not see everybody"]
    problems += [f"{len(admins)} administrators; the limit is {max_admins}"] if len(admins) > max_admins else []
    keys = [key for key in repository.list_all("keys") if key.get("enabled") is not False]
    problems += [f"the deploy key {key.get('id')} can write" for key in keys if key.get("read_only") is not True]
    if (organisation := _read_organisation(repository)) is not None:
        base = pick_text(organisation, "default_repository_permission")
        if base not in {"read", "none"}:
            problems.append(f"every member has {base} access" if base else "the token may not see the base permission")
    writers = sum(bool(pick(person, "permissions", "push")) for person in people)
    summary = f"{count_of(len(admins), 'administrator')} among {count_of(writers, 'writer')} of {repository.label}"
    return repository.conclude(
        "repository-access", summary, problems, administrators=shorten(admins), deploy_keys=len(keys)
    )


@check(
    "deployment-environments",
    "A deployment to a named environment needs another person's approval, and comes only from chosen branches",
    controls={
        "ssdf:PO.5.1": "Other branches and unapproved jobs cannot reach the secrets of the named environments.",
        "samm:I-SD-1-A": "Only named people can approve a job that uses these environments.",
        "iso27001:A.8.31": "The environments that the project names as production take only chosen branches.",
        "iso27001:A.8.19": "A deployment through these environments needs authorisation.",
    },
    fix="Require reviewers for the environment, prevent self-review and bypassing, and name its branches or tags.",
)
def check_environments(project: Project) -> Result:
    """Read the protection rules of each named environment."""
    settings = require(project.development.github, "development.github")
    names, repository = require(settings.environments, "development.github.environments"), Repository(project)
    known = {pick_text(env, "name").lower(): env for env in repository.list_all("environments", "environments")}
    problems = [
        f"{name}: {problem}" for name in names for problem in _check_environment(repository, known.get(name.lower()))
    ]
    summary = f"{count_of(len(names), 'environment')} of {repository.label}"
    return repository.conclude("deployment-environments", summary, problems)


def _check_environment(repository: Repository, environment: Any) -> Iterator[str]:
    if environment is None:
        yield "there is no such environment"
        return
    rules = [rule for rule in pick_list(environment, "protection_rules") if pick_list(rule, "reviewers")]
    if not rules:
        yield "no reviewer is required"
    elif not any(rule.get("prevent_self_review") is True for rule in rules):
        yield "whoever starts a deployment can approve it"
    if environment.get("can_admins_bypass") is True:
        yield "administrators can deploy without approval"
    if pick(environment, "deployment_branch_policy", "custom_branch_policies") is True:
        path = f"environments/{quote(environment['name'], safe='')}/deployment-branch-policies"
        for policy in repository.list_all(path, "branch_policies"):
            pattern, kind = pick_text(policy, "name"), "tag" if policy.get("type") == "tag" else "branch"
            if not _WILDCARD.sub("", pattern):
                yield f"the pattern {pattern} lets any {kind} deploy"
    elif pick(environment, "deployment_branch_policy", "protected_branches") is not True:
        yield "any branch can deploy"
    elif not pick(repository.get(f"branches/{quote(repository.find_branch(), safe='')}"), "protected"):
        yield "it takes protected branches, but the released branch is not protected"
