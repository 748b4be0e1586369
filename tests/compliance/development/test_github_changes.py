"""What was known when a change was merged, and how many requests it takes to find out."""

import json
import subprocess
from contextlib import closing

import pytest

from sightline_compliance.collectors.development import github as collector
from sightline_core.errors import SightlineError
from sightline_datadog.forge.github import GitHub, RepositoryAccess
from tests.compliance.development import github
from tests.compliance.development.github import COMMITS, PAGE, RULES, ago, commit, person, sha
from tests.compliance.development.test_github import REVIEWS, connect, save
from tests.core.http_server import ScriptedServer

(NAME,) = github.SETTINGS["security_checks"]
LATE = "had not finished before the merge"


@pytest.mark.parametrize("number", [11, 1], ids=["head", "merge"])
@pytest.mark.parametrize(
    ("runs", "statuses", "problem"),
    [
        ({"success": 8}, {}, LATE),
        ({}, {"success": 8}, LATE),
        ({"success": 9}, {}, None),
        ({"success": 10, "failure": 8}, {}, None),
        ({"failure": 10, "success": 8}, {}, "failed"),
    ],
)
def test_only_what_ended_before_the_merge_counts(number, runs, statuses, problem, shop):
    """The merge was nine days ago."""
    empty = {"check_runs": [], "statuses": []}
    body = {
        "check_runs": [
            {"name": NAME, "conclusion": state, "completed_at": ago(shop.now, days)} for state, days in runs.items()
        ],
        "statuses": [
            {"context": NAME, "state": state, "updated_at": ago(shop.now, days)} for state, days in statuses.items()
        ],
    }
    changes = {
        f"/commits/{sha(at)}/{kind}?{PAGE}": body if at == number else empty
        for at in (1, 11)
        for kind in ("check-runs", "status")
    }
    assert save(shop, changes).problems("required-checks-passed") == ([f"#1: {NAME} {problem}"] if problem else [])


def test_checks_without_a_time_or_a_known_scanner_are_declared(shop):
    """Older files of saved responses have no times."""
    assert save(shop, {}).run("required-checks-passed").declared == []
    runs = {"check_runs": [{"name": NAME, "conclusion": "success"}]}
    result = save(shop, {f"/commits/{sha(11)}/check-runs?{PAGE}": runs}).run("required-checks-passed")
    assert (result.problems, result.declared) == ([], ["the responses lack the times of checks: save them again"])
    shop.section["github"]["security_checks"] = ["lint"]
    assert "only the project says" in shop.run("required-checks").declared[0]


def test_the_settings_of_another_repository_prove_nothing(shop):
    """The remotes of the source code say which is the product's."""
    save(shop, {}).write({}, source=".").commit()
    subprocess.run(["git", "-C", shop.root, "remote", "add", "origin", "https://example.test/a/b"], check=True)
    project = shop.open()
    for check in shop.checks.values():
        if check.run.__module__.endswith(("access", "alerts", "branches")):
            assert "example/shop is no remote of `development.source`" in check.run(project).declared, check.id


def test_a_direct_push_was_not_checked_before(shop):
    """GitHub does not say when the commit reached the branch."""
    assert "direct push" in save(shop, {f"/commits/{sha(1)}/pulls?{PAGE}": []}).problems("required-checks-passed")[0]


def test_an_approval_of_an_earlier_commit_is_not_enough(shop):
    """Anything may have been pushed after it."""
    review = github.describe_repository(shop.now)[REVIEWS][0] | {"commit_id": sha(5)}
    result = save(shop, {REVIEWS: [review]}).run("reviews-given")
    assert result.problems == ["#1: only an earlier commit than the merged one was approved"]
    assert result.summary.endswith("1 changed after an approval")


@pytest.mark.parametrize(
    ("tool", "threshold", "count"), [(NAME, "critical", 0), (NAME, "none", 1), ("other", "all", 1)]
)
def test_required_results_of_code_scanning_count_if_alerts_block(tool, threshold, count, shop):
    """That rule is no status check."""
    tools = [{"tool": tool, "alerts_threshold": "none", "security_alerts_threshold": threshold}]
    rule = {"type": "code_scanning", "ruleset_id": 7, "parameters": {"code_scanning_tools": tools}}
    assert len(save(shop, {RULES: [rule]}).problems("required-checks")) == count


def test_a_rate_limit_is_waited_for_as_github_asks():
    """Not for long, and not for ever. A missing permission is no limit."""
    now, secondary = 2_000_000_000, (403, {}, b'{"message": "You have exceeded a secondary rate limit."}')
    soon, late = ({"X-RateLimit-Remaining": "0", "X-RateLimit-Reset": str(now + wait)} for wait in (9, 3000))
    with ScriptedServer() as server:
        for answers, expected, status in [
            (
                [(403, {"Retry-After": "1"}, b""), (429, late | {"Retry-After": "2"}, b""), (403, soon, b"")],
                [1, 2, 10],
                200,
            ),
            ([secondary] * 4, [60, 120, 240], 403),
            ([(403, late, b"")], [], 403),
            ([(403, {}, b"")], [], 403),
        ]:
            server.answers, waits = [*answers, (200, {}, b"")], []
            with closing(
                GitHub(RepositoryAccess(server.url, "a/b", "t"), sleep=waits.append, clock=lambda: now)
            ) as client:
                assert (client.send("GET", "/").status, waits) == (status, expected)


def test_no_check_asks_again_after_a_limit_that_lasts(shop, monkeypatch):
    """GitHub may ban a client that does."""
    with ScriptedServer((403, {"Retry-After": "3000"}, b"")) as server:
        project = connect(shop, server, monkeypatch).open()
        for name in ("two-factor", "repository-access"):
            with pytest.raises(SightlineError, match="rate limit"):
                shop.checks[name].run(project)
    assert len(server.asked) == 1


def wrap(*nodes, more=0):
    return {"list": {"totalCount": len(nodes) + more, "nodes": nodes}}


def batch(values):
    return {"data": {"repository": {f"k{index}": value for index, value in enumerate(values)}}}


@pytest.mark.parametrize("works", [True, False])
def test_changes_are_read_in_batches_and_what_is_incomplete_singly(works, shop, monkeypatch):
    """The reviews of #6 are too many for a batch, and a batch with an error is not used."""
    numbers, time = range(1, 7), ago(shop.now, 1)
    pull = {"merged_at": time, "user": None, "base": "main", "mergeCommit": None}
    review = {"state": "APPROVED", "submitted_at": time, "user": person(1), "author_association": "OWNER"}
    runs = [
        {"name": NAME, "conclusion": "FAILURE" if number == 2 else "SUCCESS", "completed_at": time}
        for number in numbers
    ]
    bodies = [
        {"default_branch": "main"},
        [commit(number, [number + 1], time) for number in numbers],
        batch(wrap(pull | {"number": number, "head": sha(10 + number)}) for number in numbers),
        batch(wrap(review | {"commit_id": {"oid": sha(10 + number)}}, more=number == 6) for number in numbers),
        [],
        batch(wrap(wrap(run)) for run in runs) | ({} if works else {"errors": [{"type": "FORBIDDEN"}]}),
        *([] if works else [{"check_runs": [run | {"conclusion": run["conclusion"].lower()}]} for run in runs]),
    ]
    with ScriptedServer(*((200, {}, json.dumps(body).encode()) for body in bodies)) as server:
        project = connect(shop, server, monkeypatch).open()
        with closing(project.once(collector.connect)):
            assert shop.checks["reviews-given"].run(project).problems == ["#6: was merged with 0 of 1 approvals"]
            assert shop.checks["required-checks-passed"].run(project).problems == [f"#2: {NAME} failed"]
    paths = [request[1].removeprefix(github.BASE) for request in server.asked]
    assert paths[1:6] == [COMMITS, "/graphql", "/graphql", f"/pulls/6/reviews?{PAGE}", "/graphql"]
    assert len(paths) == len(bodies)
