"""Checks of a repository on GitHub, from saved responses and from a server."""

import json
import os

import pytest

from sightline_compliance.commands import _options
from sightline_core import cli
from sightline_core.errors import SightlineError
from sightline_signing.key_files import generate
from tests.compliance.development import github
from tests.compliance.development.github import COMMITS, PAGE, RULES, ago, commit, person, sha
from tests.core.http_server import ScriptedServer

CLASSIC = {
    "required_pull_request_reviews": {"required_approving_review_count": 1, "require_last_push_approval": True},
    "required_status_checks": {"contexts": ["CodeQL"]},
    "enforce_admins": {"enabled": True},
    "allow_force_pushes": {"enabled": False},
    "allow_deletions": {"enabled": False},
}
PROTECTION, REVIEWS = "/branches/main/protection", f"/pulls/1/reviews?{PAGE}"
PEOPLE = f"/collaborators?{PAGE}"
RULE_CHECKS = ("branch-protection", "reviews-required", "required-checks")
HIDDEN = (403, "Resource not accessible by integration")


def save(shop, changes, days=0):
    saved = github.save(github.describe_repository(shop.now) | changes, shop.now) | {"time": ago(shop.now, days)}
    return shop.write({"github.json": saved}, github=github.SETTINGS | {"responses": "github.json"})


@pytest.mark.parametrize(
    ("changes", "problem"),
    [
        ({RULES: [], PROTECTION: CLASSIC}, None),
        ({PROTECTION: HIDDEN}, None),
        ({PROTECTION: CLASSIC | {"enforce_admins": {"enabled": False}}}, None),
        ({RULES: [], PROTECTION: CLASSIC | {"enforce_admins": {"enabled": False}}}, "administrators: can bypass"),
        ({"/rulesets/7": {"bypass_actors": [{"actor_type": "Team", "actor_id": 5}]}}, "Team 5: can bypass ruleset 7"),
        ({"/rulesets/7": {"id": 7}}, "may not see who can bypass"),
        ({RULES: [], PROTECTION: HIDDEN}, "classic protection cannot be read (status 403)"),
        ({RULES: HIDDEN}, "rulesets cannot be read (status 403)"),
    ],
)
def test_classic_protection_and_rulesets_add_up(changes, problem, shop):
    """A rule that can be bypassed, or cannot be seen, does not count."""
    for name in RULE_CHECKS:
        problems = save(shop, changes).problems(name)
        assert problem in problems[0] if problem else problems == [], name


@pytest.mark.parametrize(
    ("changes", "counts"),
    [
        ([{}, {"state": "COMMENTED"}], True),
        ([{"author_association": "CONTRIBUTOR"}], True),
        ([{}, {"state": "CHANGES_REQUESTED"}], False),
        ([{"state": "DISMISSED"}], False),
        ([{"user": person(3)}], False),
        ([{"user": None}], False),
        ([{"user": {"login": "robot[bot]", "type": "Bot"}}], False),
        ([{"submitted_at": "2026-06-15T00:00:00Z"}], False),
    ],
)
def test_only_another_persons_approval_before_the_merge_counts(changes, counts, shop):
    """Not that of the author or a bot."""
    review = github.describe_repository(shop.now)[REVIEWS][0]
    problems = save(shop, {REVIEWS: [review | change for change in changes]}).problems("reviews-given")
    assert problems == ([] if counts else ["#1: was merged with 0 of 1 approvals"])


@pytest.mark.parametrize("association", ["MEMBER", "COLLABORATOR", "NONE"])
@pytest.mark.parametrize("listed", [[], [person(1) | {"permissions": {"pull": True, "push": False}}]])
def test_an_approval_needs_write_access(association, listed, shop):
    """Whoever can read a repository can approve, and membership says nothing about access."""
    first, second = (github.describe_repository(shop.now)[f"/pulls/{each}/reviews?{PAGE}"][0] for each in (1, 2))
    changes = {
        REVIEWS: [first | {"author_association": association}],
        f"/pulls/2/reviews?{PAGE}": [second, second | {"user": person(2)}],
        PEOPLE: [*listed, person(2)],
    }
    expected = "#1: was merged with 0 of 1 approvals; not counted, without write access now: user-1"
    assert save(shop, changes).problems("reviews-given") == [expected]


def test_approvals_are_not_counted_without_the_collaborators(shop):
    """Only a repository's owner is known to have write access."""
    with pytest.raises(SightlineError, match="status 403"):
        save(shop, {PEOPLE: HIDDEN}).run("reviews-given")
    bodies = github.describe_repository(shop.now)
    owned = {path: [body[0] | {"author_association": "OWNER"}] for path, body in bodies.items() if "/reviews" in path}
    assert save(shop, owned | {PEOPLE: HIDDEN}).problems("reviews-given") == []


@pytest.mark.parametrize("kind", ["branch", "tag", None])
@pytest.mark.parametrize(
    ("pattern", "restricts"),
    [
        *((each, False) for each in ("*", "**/*", "*/*", "?*", "[a-z]*", "[0-9A-Za-z]*", "[!_]*", "[^_]*")),
        *((each, True) for each in ("main", "v*", "release/*", "*.*.*", "[0-9]*", "[vV]*")),
    ],
)
def test_a_pattern_of_wildcards_restricts_no_deployment(kind, pattern, restricts, shop):
    """It does not help that another pattern is strict. A pattern without a type is for branches."""
    listed = github.describe_repository(shop.now)[f"/environments?{PAGE}"]
    listed["environments"][0]["deployment_branch_policy"] = {"custom_branch_policies": True}
    patterns = [{"name": "main", "type": "branch"}, {"name": pattern} | ({"type": kind} if kind else {})]
    path = f"/environments/production/deployment-branch-policies?{PAGE}"
    save(shop, {f"/environments?{PAGE}": listed, path: {"branch_policies": patterns}})
    expected = [] if restricts else [f"production: the pattern {pattern} lets any {kind or 'branch'} deploy"]
    assert shop.problems("deployment-environments") == expected


def test_a_direct_push_is_found_although_it_is_backdated(shop):
    """The commits that a merge brought along are not direct."""
    listed = [commit(2, [5, 6], ago(shop.now, 1)), commit(6, [1], ago(shop.now, 2)), commit(5, [1], ago(shop.now, 400))]
    opened = {"number": 8, "merged_at": None, "base": {"ref": "main"}}
    save(shop, {COMMITS: [*listed, commit(1, [0], ago(shop.now, 9))], f"/commits/{sha(5)}/pulls?{PAGE}": [opened]})
    assert shop.problems("reviews-given") == [f"{sha(5)[:12]}: was pushed without a pull request"]


@pytest.mark.parametrize(
    ("runs", "statuses", "queued", "problem"),
    [
        (["cancelled", "success"], [], [], None),
        (["skipped"], [], [], None),
        ([], ["success"], [], None),
        ([], [], ["success"], None),
        (["success", "failure"], [], [], "#1: CodeQL failed"),
        ([], ["pending"], [], "#1: CodeQL failed"),
        ([], [], [], "#1: CodeQL did not run"),
    ],
)
def test_a_check_may_be_a_run_or_a_status_of_the_head_or_the_merge(runs, statuses, queued, problem, shop):
    """A merge queue tests the commit that it makes."""
    changes = {}
    for number, conclusions, states in ((11, runs, statuses), (1, queued, [])):
        listed = [{"name": "CodeQL", "conclusion": conclusion} for conclusion in conclusions]
        changes[f"/commits/{sha(number)}/check-runs?{PAGE}"] = {
            "check_runs": [*listed, {"name": "lint", "conclusion": "success"}]
        }
        changes[f"/commits/{sha(number)}/status?{PAGE}"] = {
            "statuses": [{"context": "CodeQL", "state": state} for state in states]
        }
    assert save(shop, changes).problems("required-checks-passed") == ([problem] if problem else [])


@pytest.mark.parametrize("name", ["two-factor", "repository-access", "secret-scanning", "vulnerability-reporting"])
def test_a_field_that_github_hides_is_no_pass(name, shop):
    """It leaves out what the token may not see, with status 200."""
    save(shop, {"": {"owner": {"type": "Organization"}, "private": False}, "/orgs/example": {"login": "example"}})
    assert "the token may not see" in shop.problems(name)[0]


def test_refused_stale_and_foreign_responses_are_errors(shop):
    """None of them is an empty list of alerts."""
    with pytest.raises(SightlineError, match="status 403"):
        save(shop, {f"/dependabot/alerts?state=open&{PAGE}": HIDDEN}).run("dependabot-alerts")
    with pytest.raises(SightlineError, match="not current"):
        save(shop, {}, days=8).run("dependabot-alerts")
    save(shop, {}).section["github"]["repository"] = "example/other"
    with pytest.raises(SightlineError, match="another repository"):
        shop.run("dependabot-alerts")


def connect(shop, server, monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    shop.environ = {"GITHUB_API_URL": server.url, "GITHUB_TOKEN": "test-token"}
    return shop.write({}, github=github.SETTINGS)


def test_pages_are_followed_on_the_same_server(shop, monkeypatch):
    """Of a link, only the query is used. A rate limit is distinguished from a missing permission."""
    late = json.dumps([{"number": 2, "created_at": ago(shop.now, 31)}]).encode()
    with ScriptedServer() as server:
        link = {"Link": f'<{server.url}/elsewhere?per_page=100&after=abc>; rel="next"'}
        server.answers += [(200, link, b"[]"), (200, {}, late), (403, {"X-RateLimit-Remaining": "0"}, b"{}")]
        problems = connect(shop, server, monkeypatch).problems("dependabot-alerts")
        assert problems == ["alert 2 (unknown) has been open for 31 days; the limit is 30d"]
        with pytest.raises(SightlineError) as caught:
            shop.run("dependabot-alerts")
    assert caught.value.help == "try again later"
    assert server.asked[1][1] == f"{github.BASE}/dependabot/alerts?per_page=100&after=abc"
    assert server.asked[1][2]["authorization"] == "Bearer test-token"


class ByPath(list):
    """Answers for a `ScriptedServer` that depend on the path of the request."""

    def __init__(self, server, responses):
        self.server, self.responses = server, responses

    def __getitem__(self, _index):
        response = self.responses[self.server.asked[-1][1]]
        return response["status"], {}, json.dumps(response["body"]).encode()


@pytest.mark.slow
def test_saved_responses_give_the_same_results_and_have_no_secrets(shop, monkeypatch, capsys):
    """So no field that a check reads is dropped."""
    bodies = github.describe_repository(shop.now)
    bodies[""]["temp_clone_token"] = "planted"
    bodies[f"/secret-scanning/alerts?state=open&hide_secret=true&{PAGE}"] = [{"number": 1, "secret": "planted"}]
    bodies[COMMITS][0]["commit"]["committer"] |= {"name": "planted", "email": "planted"}
    bodies[PROTECTION] = CLASSIC
    names = [
        name for name, check in shop.checks.items() if check.run.__module__.endswith(("access", "alerts", "branches"))
    ]
    expected = {name: save(shop, bodies).run(name) for name in names}
    generate(shop.root / "key")
    head = {"version": "sightline/compliance/v1", "system": "shop", "keys": [{"public": "key.pub"}]}
    shop.write({"compliance.yaml": head | {"development": shop.section | {"source": "not-checked-out"}}})
    (shop.root / "github.json").unlink()
    monkeypatch.chdir(shop.root)
    monkeypatch.setattr(_options, "read_clock", lambda: shop.now)
    with ScriptedServer() as server:
        server.answers = ByPath(server, github.save(bodies, shop.now)["responses"])
        monkeypatch.setattr(os, "environ", {"GITHUB_API_URL": server.url, "GITHUB_TOKEN": "planted-token"})
        assert cli.run(["compliance", "github", "--out", "github.json"]) == 0
    assert capsys.readouterr().out == f"wrote {len(server.asked)} responses to github.json\n"
    assert "planted" not in (shop.root / "github.json").read_text()
    assert {name: shop.run(name) for name in names} == expected
