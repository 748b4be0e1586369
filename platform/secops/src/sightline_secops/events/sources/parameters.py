"""The parameters of a risky request that an analyst asks for first: who gets which access, to what, and what runs.

Only listed names are taken, because the others, such as commands, environments and user data, may hold secrets.
"""

from collections.abc import Iterator
from functools import lru_cache
from itertools import islice

from sightline_core.typed_values import pick
from sightline_secops.knowledge.actions import describe_action
from sightline_secops.knowledge.policies import parse_policy
from sightline_secops.model.events import MAX_TEXT, Source

_MIN_RISK = 0.2
_MAX_VALUES, _MAX_DEPTH = 40, 10
_NAMES = {
    "cloudtrail": (
        "effect principal notprincipal action notaction resource policyarn rolearn role username rolename groupname "
        "userid accountid accountids valuestoadd group cidrip cidripv6 fromport toport documentname instanceids "
        "instancetype imageid imageuri image kmskeyid dbsnapshotidentifier publiclyaccessible destination expiration "
        "principalarn"
    ),
    "kubernetes": (
        "roleref subjects verbs resources image serviceaccountname hostpath expirationseconds signername service"
    ),
    "vault": "policies token_ttl",
}
_SHOWN = {source: frozenset(names.split()) for source, names in _NAMES.items()}
_POLICIES = frozenset({"policy", "policydocument", "policytext", "resourcepolicy", "bucketpolicy"})
_SKIPPED = frozenset(
    {
        "data",
        "stringdata",
        "env",
        "environment",
        "parameters",
        "metadata",
        "tags",
        "apigroup",
        "type",
        "limits",
        "requests",
    }
)
"""Below these, users choose the names, or there is nothing of interest."""
_PATHS = {"cloudtrail": ("requestParameters",), "kubernetes": ("requestObject",), "vault": ("response", "auth")}


def list_parameters(source: Source, action: str, marks: tuple[str, ...], record: object) -> str:
    """Return `name: value, value; name: value`; empty for a request that is neither marked nor risky."""
    if not (marks or _is_risky(source, action)):
        return ""
    values = _walk(pick(record, *_PATHS[source]), _SHOWN[source], "", _MAX_DEPTH)
    by_name: dict[str, dict[str, None]] = {}
    for name, value in islice(values, _MAX_VALUES):
        by_name.setdefault(name, {})[value] = None
    text = "; ".join(f"{name}: {', '.join(values)}" for name, values in by_name.items())
    return text if len(text) <= 2 * MAX_TEXT else text[: 2 * MAX_TEXT - 1] + "…"


@lru_cache(maxsize=8192)
def _is_risky(source: Source, action: str) -> bool:
    return describe_action(source, action, writes=True).risk >= _MIN_RISK


def _walk(value: object, shown: frozenset[str], name: str, depth: int) -> Iterator[tuple[str, str]]:
    """Yield the plain values below the listed names; `name` is the one that `value` is below, if any."""
    if isinstance(value, dict) and depth:
        for key, inner in value.items():
            lower = str(key).lower()
            if lower not in _SKIPPED:
                below = name or (key if lower in shown else "")
                yield from _walk(parse_policy(inner) if lower in _POLICIES else inner, shown, below, depth - 1)
    elif isinstance(value, list) and depth:
        for inner in value[:_MAX_VALUES]:
            yield from _walk(inner, shown, name, depth - 1)
    elif name and isinstance(value, str | int) and value != "":
        yield name, str(value)[:MAX_TEXT]
