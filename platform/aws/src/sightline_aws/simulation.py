"""Evaluates one policy document for a request, by the rules of IAM.

https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic.html. The caller combines
documents: access to a KMS key requires its key policy; access to an object in S3 requires that the role's policy allows
it and the bucket policy does not deny it. An unknown condition operator counts as access: it is met in `Allow`
statements, and not met in `Deny` statements.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from fnmatch import fnmatchcase
from typing import Any

from sightline_core.typed_values import mapping


class Verdict(StrEnum):
    """The result for one document; `SILENT` if no statement matches."""

    ALLOWED = "allowed"
    DENIED = "denied"
    SILENT = "silent"


@dataclass(frozen=True, slots=True)
class Request:
    """A request to AWS; `context` has the condition keys."""

    principal: str
    action: str
    resource: str = "*"
    context: Mapping[str, str] = field(default_factory=dict)


def verdict(document: Any, request: Request) -> Verdict:
    """Return whether a policy allows or denies a request."""
    effects = {str(statement.get("Effect")) for statement in statements(document) if _matches(statement, request)}
    return Verdict.DENIED if "Deny" in effects else Verdict.ALLOWED if "Allow" in effects else Verdict.SILENT


def statements(document: Any) -> Iterator[Mapping[str, Any]]:
    """Yield the statements of a policy, which may be a list or a single one."""
    for statement in _listed(mapping(document).get("Statement")):
        if isinstance(statement, dict):
            yield statement


def texts(value: Any) -> list[str]:
    """Return a string or a list of strings as a list."""
    return [item for item in _listed(value) if isinstance(item, str)]


def _listed(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]


def _matches(statement: Mapping[str, Any], request: Request) -> bool:
    return (
        _matches_principal(statement, request.principal)
        and _matches_key(statement, "Action", request.action.lower(), str.lower)
        and (request.resource == "*" or _matches_key(statement, "Resource", request.resource, str))
        and _are_conditions_met(statement, request)
    )


def _matches_principal(statement: Mapping[str, Any], arn: str) -> bool:
    if "NotPrincipal" in statement:
        return arn not in _principals(statement["NotPrincipal"])
    # The policy of a role has no principal.
    return "Principal" not in statement or bool({"*", arn} & set(_principals(statement["Principal"])))


def _principals(value: Any) -> list[str]:
    return texts(value) + [principal for kind in mapping(value).values() for principal in texts(kind)]


def _matches_key(statement: Mapping[str, Any], key: str, wanted: str, fold: Callable[[str], str]) -> bool:
    if f"Not{key}" in statement:
        return not _matches_any(texts(statement[f"Not{key}"]), wanted, fold)
    return _matches_any(texts(statement.get(key)), wanted, fold)


def _matches_any(patterns: Iterable[str], wanted: str, fold: Callable[[str], str]) -> bool:
    # IAM supports * and ?, but no character classes.
    return any(fnmatchcase(wanted, fold(pattern).replace("[", "[[]")) for pattern in patterns)


def _are_conditions_met(statement: Mapping[str, Any], request: Request) -> bool:
    denies = statement.get("Effect") == "Deny"
    context = {key.lower(): value for key, value in {"aws:PrincipalArn": request.principal, **request.context}.items()}
    for operator, wanted in mapping(statement.get("Condition")).items():
        for key, values in mapping(wanted).items():
            if not _is_met(operator, context.get(key.lower()), texts(values), unknown=not denies):
                return False
    return True


def _is_met(operator: str, actual: str | None, wanted: list[str], *, unknown: bool) -> bool:
    name = operator.removesuffix("IfExists")
    if name == "Null":
        return (actual is None) == (wanted == ["true"])
    if actual is None:
        return name != operator or "Not" in name or (name not in _OPERATORS and unknown)
    compare = _OPERATORS.get(name.replace("Not", ""))
    if compare is None:
        return unknown
    met = any(compare(actual, value) for value in wanted)
    return not met if "Not" in name else met


def _like(actual: str, wanted: str) -> bool:
    return _matches_any([wanted], actual, str)


def _less(actual: str, wanted: str) -> bool:
    try:
        return float(actual) < float(wanted)
    except ValueError:
        return False


_OPERATORS: dict[str, Callable[[str, str], bool]] = {
    **dict.fromkeys(("StringEquals", "Bool"), str.__eq__),
    **dict.fromkeys(("StringLike", "ArnEquals", "ArnLike"), _like),
    "NumericLessThan": _less,
}
