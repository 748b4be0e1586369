"""How the logs spell the values of a rule. Sigma ignores case, and Datadog does not."""

import re
from functools import cache

from sightline_secops.knowledge.tables import load_table

_LOWER_CASE = re.compile(
    r"eventSource|awsRegion|userIdentity\.invokedBy|verb|request\.operation"
    r"|objectRef\.(apiGroup|apiVersion|namespace|resource|subresource)"
)
_VALUES = {
    "additionalEventData.MFAUsed": ("Yes", "No"),
    "eventType": ("AwsApiCall", "AwsConsoleSignIn", "AwsServiceEvent"),
    "responseElements.ConsoleLogin": ("Success", "Failure"),
    "stage": ("RequestReceived", "ResponseStarted", "ResponseComplete", "Panic"),
    "userIdentity.sessionContext.attributes.mfaAuthenticated": ("true", "false"),
    "userIdentity.type": ("Root", "IAMUser", "AssumedRole", "AWSAccount", "AWSService", "IdentityCenterUser"),
}


def find_spellings(path: str, text: str) -> list[str]:
    """Return how a field's value, or a part of it between wildcards, is spelt; nothing if that is unknown."""
    if _LOWER_CASE.fullmatch(path) or text.lower() == text.upper():
        return [text.lower()]
    known = _list_event_names() if path == "eventName" else _VALUES.get(path, ())
    return sorted(set(re.findall(re.escape(text), "\n".join(known), re.IGNORECASE)))


@cache
def _list_event_names() -> tuple[str, ...]:
    return tuple(action.partition(":")[2] for action in load_table("cloudtrail"))
