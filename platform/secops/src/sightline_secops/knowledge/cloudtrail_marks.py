"""The marks of CloudTrail records: from who calls, and from the rules of the action."""

from functools import lru_cache
from typing import Any

from sightline_core.typed_values import pick, pick_text
from sightline_secops.knowledge import cloudtrail_access, cloudtrail_settings
from sightline_secops.knowledge.actions import find_key
from sightline_secops.knowledge.cloudtrail_rules import Call, Rule
from sightline_secops.model.events import MAX_TEXT


def find_marks(action: str, record: dict[str, Any]) -> list[str]:
    """Return the marks of a record, possibly with repeats."""
    identity = record.get("userIdentity")
    # AWS logs some of its own work for an account as the root user. Older records name the console in that way, too.
    is_root = isinstance(identity, dict) and identity.get("type") == "Root"
    marks = ["root-user"] if is_root and pick_text(identity, "invokedBy") in {"", "signin.amazonaws.com"} else []
    if action == "signin:ConsoleLogin" and _lacks_mfa(record):
        marks.append("no-mfa")
    if rules := _choose_rules(action):
        account = pick_text(record, "recipientAccountId") or pick_text(identity, "accountId")
        call = Call(record.get("requestParameters"), identity, account)
        marks.extend(mark for rule in rules for mark in rule(call))
    return marks


def _lacks_mfa(record: dict[str, Any]) -> bool:
    # A federated sign-in always says "No", since MFA is the identity provider's job. A failed one may not get that far.
    return (
        pick_text(record, "userIdentity", "type") in {"IAMUser", "Root"}
        and pick(record, "additionalEventData", "MFAUsed") == "No"
        and pick(record, "responseElements", "ConsoleLogin") == "Success"
    )


@lru_cache(maxsize=16384)
def _choose_rules(action: str) -> tuple[Rule, ...]:
    key = find_key("cloudtrail", action[:MAX_TEXT])
    return (*cloudtrail_access.RULES.choose(key), *cloudtrail_settings.RULES.choose(key))
