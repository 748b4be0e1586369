"""What GitHub says about a well-kept repository, in the shapes of its OpenAPI description."""

from datetime import timedelta

NAME = "example/shop"
BASE = f"/repos/{NAME}"
PAGE = "per_page=100"
REF = "ref=refs%2Fheads%2Fmain"
RULES = f"/rules/branches/main?{PAGE}"
COMMITS = f"/commits?sha=main&{PAGE}"
SETTINGS = {
    "repository": NAME,
    "security_checks": ["CodeQL"],
    "environments": ["production"],
    "alerts": ["dependabot", "code-scanning", "secret-scanning"],
}


def ago(now, days):
    """Return a time as GitHub writes it."""
    return f"{now - timedelta(days=days):%Y-%m-%dT%H:%M:%SZ}"


def sha(number):
    """Return the hash of a commit."""
    return f"{number:02}" * 20


def commit(number, parents, time):
    """Return an entry of the list of commits."""
    return {
        "sha": sha(number),
        "parents": [{"sha": sha(parent)} for parent in parents],
        "commit": {"committer": {"date": time}},
    }


def person(number, *, admin=False):
    """Return a collaborator who can write."""
    return {"login": f"user-{number}", "type": "User", "permissions": {"admin": admin, "pull": True, "push": True}}


def describe_repository(now):
    """Return the bodies by path, which is below the repository unless it begins with `/orgs`."""
    reviews = {"required_approving_review_count": 1, "dismiss_stale_reviews_on_push": True}
    rules = [
        {"type": "pull_request", "parameters": reviews},
        {"type": "required_status_checks", "parameters": {"required_status_checks": [{"context": "CodeQL"}]}},
        {"type": "deletion"},
        {"type": "non_fast_forward"},
    ]
    features = {name: {"status": "enabled"} for name in ("secret_scanning", "secret_scanning_push_protection")}
    approval = {"type": "required_reviewers", "prevent_self_review": True, "reviewers": [{"type": "Team"}]}
    production = {
        "name": "production",
        "protection_rules": [approval],
        "deployment_branch_policy": {"protected_branches": True, "custom_branch_policies": False},
    }
    alert = {"number": 1, "state": "open", "created_at": ago(now, 3)}
    bodies = {
        "": {
            "default_branch": "main",
            "private": False,
            "owner": {"type": "Organization"},
            "security_and_analysis": features,
        },
        "/orgs/example": {"two_factor_requirement_enabled": True, "default_repository_permission": "read"},
        "/branches/main": {"name": "main", "protected": True},
        "/branches/main/protection": (404, "Branch not protected"),
        RULES: [rule | {"ruleset_id": 7} for rule in rules],
        "/rulesets/7": {"id": 7, "bypass_actors": []},
        COMMITS: [commit(2, [1], ago(now, 2)), commit(1, [0], ago(now, 9)), commit(0, [], ago(now, 200))],
        f"/collaborators?{PAGE}": [person(1, admin=True), person(2, admin=True), person(3)],
        f"/keys?{PAGE}": [{"id": 4, "read_only": True}],
        f"/environments?{PAGE}": {"environments": [production]},
        f"/dependabot/alerts?state=open&{PAGE}": [alert | {"security_advisory": {"severity": "high"}}],
        f"/code-scanning/analyses?{REF}&{PAGE}": [{"created_at": ago(now, 1), "error": "", "tool": {"name": "CodeQL"}}],
        f"/code-scanning/alerts?state=open&{REF}&{PAGE}": [alert | {"rule": {"security_severity_level": "medium"}}],
        f"/secret-scanning/alerts?state=open&hide_secret=true&{PAGE}": [],
        "/private-vulnerability-reporting": {"enabled": True},
        f"/security-advisories?state=triage&{PAGE}": [{"ghsa_id": "GHSA-2222-3333-4444", "created_at": ago(now, 1)}],
    }
    for number, days in ((1, 9), (2, 2)):
        head = sha(10 + number)
        pull = {"number": number, "user": person(3), "merged_at": ago(now, days), "merge_commit_sha": sha(number)}
        review = {"user": person(1), "state": "APPROVED", "submitted_at": ago(now, days + 1), "commit_id": head}
        bodies |= {
            f"/commits/{sha(number)}/pulls?{PAGE}": [pull | {"base": {"ref": "main"}, "head": {"sha": head}}],
            f"/pulls/{number}/reviews?{PAGE}": [review | {"author_association": "MEMBER"}],
            f"/commits/{head}/check-runs?{PAGE}": {
                "check_runs": [{"name": "CodeQL", "conclusion": "success", "completed_at": ago(now, days + 1)}]
            },
        }
    return bodies


def locate(path):
    """Return the whole path of a request."""
    return path if path.startswith("/orgs") else BASE + path


def save(bodies, now):
    """Return the file of saved responses. A body that is a tuple is a status and its message."""
    responses = {
        locate(path): {"status": body[0], "body": {"message": body[1]}}
        if isinstance(body, tuple)
        else {"status": 200, "body": body}
        for path, body in bodies.items()
    }
    return {
        "version": "sightline/github-responses/v1",
        "repository": NAME,
        "time": now.isoformat(),
        "responses": responses,
    }
