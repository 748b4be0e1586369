"""What an IAM policy document in a request grants. It need not be valid, and may be URL-encoded."""

import json
import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import unquote

from sightline_core.typed_values import pick
from sightline_secops.knowledge.typed_values import as_list, as_texts

_ACCOUNT = re.compile(r"(?:arn:[a-z-]+:[a-z0-9-]+:[a-z0-9-]*:)?([0-9]{12})(?::|\Z)")
_MAX_DOCUMENT = 200_000
_ALL_ACTIONS = {"*", "*:*", "iam:*"}
# The keys that S3's Block Public Access accepts as limiting a policy, and their like in other services.
_LIMITING_KEYS = re.compile(
    r"aws:(?:principal(?:org|account|arn|servicename)|source(?:arn|account|owner|org|vpc|ip)|userid|vpce)"
    r"|s3:dataaccesspoint|kms:calleraccount|elasticfilesystem:accessedviamounttarget"
)
_ANYTHING = {"*", "0.0.0.0/0", "::/0"}


def is_foreign(name: str, account: str) -> bool:
    """Whether an ARN or account ID is of another account. False if either is unknown."""
    match = _ACCOUNT.match(name)
    return bool(account) and match is not None and match[1] != account


def find_policy_marks(document: object, account: str) -> Iterator[str]:
    """Yield the marks of a policy that is written in `account`."""
    for statement in as_list(pick(parse_policy(document), "Statement")):
        if pick(statement, "Effect") != "Allow":
            continue
        if "Principal" in statement or "NotPrincipal" in statement:
            yield from _mark_principals(statement, account)
        elif _allows_everything(statement):
            yield "admin-policy"


def parse_policy(document: object) -> object:
    """Return a policy that may be given as text; None if that is not JSON."""
    if not isinstance(document, str):
        return document
    if len(document) > _MAX_DOCUMENT:
        return None
    try:
        return json.loads(unquote(document) if document.startswith("%") else document)
    except ValueError, RecursionError:
        return None


def _allows_everything(statement: dict[str, Any]) -> bool:
    actions = {action.lower() for action in as_texts(statement.get("Action"))}
    excepted = {action.lower() for action in as_texts(statement.get("NotAction"))}
    broad = bool(actions & _ALL_ACTIONS) or ("NotAction" in statement and not excepted & _ALL_ACTIONS)
    return broad and ("*" in as_texts(statement.get("Resource")) or "NotResource" in statement)


def _mark_principals(statement: dict[str, Any], account: str) -> Iterator[str]:
    principal = statement.get("Principal", "*")
    names = as_texts(principal.get("AWS") if isinstance(principal, dict) else principal)
    if "*" in names:
        limits = list(_find_limits(statement.get("Condition")))
        if not limits:
            yield "public"
        names += limits
    if any(is_foreign(name, account) for name in names):
        yield "other-account"


def _find_limits(condition: object) -> Iterator[str]:
    """Yield the values to which a condition limits the caller."""
    for operator, tests in condition.items() if isinstance(condition, dict) else ():
        name = str(operator).lower()
        # These operators also match a caller who lacks the key.
        if not isinstance(tests, dict) or any(word in name for word in ("not", "null", "ifexists", "forallvalues")):
            continue
        for key, value in tests.items():
            values = as_texts(value)
            if _LIMITING_KEYS.match(str(key).lower()) and _ANYTHING.isdisjoint(values):
                yield from values
