"""What protects a branch on GitHub: its classic protection, and each active ruleset."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

from sightline_compliance.collectors.development.accepted_problems import Problem
from sightline_compliance.collectors.development.github import RefusedError, Repository
from sightline_core.typed_values import pick, pick_list, pick_text


@dataclass(frozen=True, slots=True)
class Layer:
    """One set of rules. The sets add up.

    Attributes:
        name: What it is called in results.
        rules: The types of its rules, as rulesets name them.
        approvals: How many approvals it requires.
        fresh: Whether a new commit needs a new approval.
        checks: The status checks that must pass, and the tools of code scanning whose alerts block a merge.
        bypass: Who is exempt; None if the token may not see that.
    """

    name: str
    rules: frozenset[str]
    approvals: int
    fresh: bool
    checks: frozenset[str]
    bypass: tuple[str, ...] | None


@dataclass(frozen=True, slots=True)
class Protection:
    """The rules of a branch, and the parts that the token may not read."""

    branch: str
    layers: tuple[Layer, ...]
    unread: tuple[str, ...]

    def demand(self, holds: Callable[[Layer], bool], missing: str) -> Iterator[Problem | str]:
        """Yield `missing` if no set has a rule, or else who can bypass the strictest set that has it."""
        layers = [layer for layer in self.layers if holds(layer)]
        if not layers:
            yield "; ".join([f"{self.branch}: {missing}", *self.unread])
            return
        best = min(layers, key=lambda layer: (layer.bypass is None, len(layer.bypass or ())))
        if best.bypass is None:
            yield f"the token may not see who can bypass {best.name}; that needs write access to it"
        for actor in best.bypass or ():
            yield Problem(actor, f"can bypass {best.name}")


def read_protection(repository: Repository) -> Protection:
    """Return the protection of the released branch.

    Raises:
        SightlineError: The branch cannot be read.
    """
    branch = repository.find_branch()
    name = quote(branch, safe="")
    layers: list[Layer] = []
    unread = []
    if pick(repository.get(f"branches/{name}"), "protected"):
        try:
            layers += _read_classic(repository.get(f"branches/{name}/protection"))
        except RefusedError as error:
            if error.why != "Branch not protected":
                unread.append(f"its classic protection cannot be read (status {error.status})")
    try:
        rules = repository.list_all(f"rules/branches/{name}")
    except RefusedError as error:
        rules = []
        unread.append(f"its rulesets cannot be read (status {error.status})")
    for number in sorted({_count(rule, "ruleset_id") for rule in rules}):
        layers.append(_read_ruleset(repository, number, [rule for rule in rules if rule.get("ruleset_id") == number]))
    return Protection(branch, tuple(layers), tuple(unread))


def _count(value: Any, *path: str) -> int:
    number = pick(value, *path)
    return number if isinstance(number, int) else 0


def _read_classic(body: Any) -> list[Layer]:
    name, reviews = "the classic protection", pick(body, "required_pull_request_reviews")
    forbidden = {"non_fast_forward": "allow_force_pushes", "deletion": "allow_deletions"}
    rules = frozenset(rule for rule, field in forbidden.items() if pick(body, field, "enabled") is False)
    status = pick(body, "required_status_checks")
    checks = {*map(pick_text, pick_list(status, "contexts"))}
    checks |= {pick_text(check, "context") for check in pick_list(status, "checks")}
    admins = () if pick(body, "enforce_admins", "enabled") is True else ("administrators",)
    allowed = tuple(
        f"{kind[:-1]} {pick_text(actor, 'login') or pick_text(actor, 'slug')}"
        for kind in ("users", "teams", "apps")
        for actor in pick_list(reviews, "bypass_pull_request_allowances", kind)
    )
    return [
        Layer(name, rules, 0, fresh=False, checks=frozenset(checks), bypass=admins),
        Layer(
            name,
            frozenset({"pull_request"} if isinstance(reviews, dict) else ()),
            _count(reviews, "required_approving_review_count"),
            any(pick(reviews, field) is True for field in ("dismiss_stale_reviews", "require_last_push_approval")),
            frozenset(),
            (*admins, *allowed),
        ),
    ]


def _read_ruleset(repository: Repository, number: int, rules: list[Any]) -> Layer:
    try:
        actors = pick(repository.get(f"rulesets/{number}"), "bypass_actors")
    except RefusedError:
        actors = None
    parameters = {pick_text(rule, "type"): rule.get("parameters") for rule in rules}
    reviews, checks = parameters.get("pull_request"), pick_list(parameters, *["required_status_checks"] * 2)
    tools = {
        pick_text(tool, "tool")
        for tool in pick_list(parameters, "code_scanning", "code_scanning_tools")
        if {pick_text(tool, "security_alerts_threshold"), pick_text(tool, "alerts_threshold")} - {"", "none"}
    }
    return Layer(
        f"ruleset {number}",
        frozenset(parameters),
        _count(reviews, "required_approving_review_count"),
        any(pick(reviews, field) is True for field in ("dismiss_stale_reviews_on_push", "require_last_push_approval")),
        frozenset(pick_text(check, "context") for check in checks) | tools,
        tuple(f"{pick_text(actor, 'actor_type')} {_count(actor, 'actor_id') or ''}".strip() for actor in actors)
        if isinstance(actors, list)
        else None,
    )
