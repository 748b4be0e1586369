"""The meaning of an action: from the tables, or else from its verb and the class of its service."""

import re
from collections.abc import Mapping
from dataclasses import replace
from functools import cache, lru_cache
from typing import TYPE_CHECKING

from sightline_secops.knowledge.tables import load_table, read_data
from sightline_secops.model.techniques import Meaning

if TYPE_CHECKING:
    from sightline_secops.model.events import Source

# Lambda logs `UpdateFunctionCode20150331v2`, CloudFront `CreateDistribution2020_05_31`.
_API_VERSION = re.compile(r"20\d\d_?\d\d_?\d\d(?:v\d)?\Z")
_WORD = re.compile(r"[A-Z]{2,}s(?![a-z])|[A-Z][A-Z0-9]+(?![a-z])|[A-Z]?[a-z0-9]+")
_VERB_PREFIXES = ("Batch", "Admin")
_BUILT_IN_GROUP = re.compile(r"\.(?:apps|batch|policy|autoscaling|extensions|[a-z.]+\.k8s\.io)(?=/|\Z)")

CONSOLE_PAGE = ":ConsolePage"
"""After a service, the action that stands for the reads of its pages in AWS's console."""
FINISH = "finish command"
"""The action that stands for all that Kubernetes' controllers did on an actor's commands."""
OWN = "/own"
"""After a removal in AWS: a federated workload removes only what it has just created."""
NO_LESS = "/no-less"
"""After a change of a trail: it logs at least as much as before."""
_HARMLESS = {OWN: "removes what it has recently created", NO_LESS: "changes a trail without logging less"}
_MAX_PAGE_RISK = 0.25
_CONTENT = re.compile(
    r"Credential|Token|Password(?!Policy)|Object(?!Lock)|Item|Records|Results|Content|Image$|Download"
)
_LISTS_OF_CONTENT = ("ListObject", "ListApiKeys", "DescribeUserPoolClient")


@lru_cache(maxsize=8192)
def name_console_page(action: str) -> str:
    """Return the page for a read in AWS that only lists or describes; nothing if it is risky, or gets data or keys."""
    service, _, name = action.partition(":")
    meaning = describe_action("cloudtrail", action, writes=False)
    discovers = meaning.technique is None or meaning.technique.tactic == "discovery"
    gets = name.startswith(("Get", "BatchGet", "Head")) and discovers and not _CONTENT.search(name)
    lists = name.startswith(("List", "Describe", "Lookup", "Search")) and not name.startswith(_LISTS_OF_CONTENT)
    return service + CONSOLE_PAGE if (lists or gets) and meaning.risk <= _MAX_PAGE_RISK else ""


def name_cloudtrail_action(event_source: str, event_name: str) -> str:
    """Return the action of a CloudTrail record, such as `lambda:AddPermission`."""
    return f"{event_source.partition('.')[0]}:{_API_VERSION.sub('', event_name)}"


def find_key(source: Source, action: str) -> str:
    """Return an action as the tables spell it."""
    if source == "cloudtrail":
        return _API_VERSION.sub("", action)
    if source == "kubernetes":
        return _BUILT_IN_GROUP.sub("", action[:256])
    verb, _, path = action.partition(" ")
    # Whether Vault logs `create` or `update` depends on the engine as much as on the request.
    return f"write {path}" if verb in {"create", "update", "patch"} else action


@lru_cache(maxsize=16384)
def describe_action(source: Source, action: str, writes: bool) -> Meaning:  # noqa: FBT001 - the fields of an event
    """Return the meaning of any action. `writes` decides only if the verb is unknown too."""
    key = find_key(source, action)
    if known := load_table(source).get(key):
        return known
    if key.endswith(CONSOLE_PAGE):
        return replace(load_table("unknown")["other list"], does=f"views {key.partition(':')[0]} in AWS's console")
    for suffix, does in _HARMLESS.items():
        if source == "cloudtrail" and key.endswith(suffix):
            return replace(load_table("unknown")["other change"], does=does)
    if key == FINISH:
        return replace(load_table("unknown")["other use"], does="has controllers finish its command")
    subject, verb, thing = _split(source, key)
    does, effect = _load_verbs().get(verb.lower(), (f"calls {verb} on", "change" if writes else "read"))
    rules = load_table("unknown")
    rule = rules.get(f"{_classify(source, subject)} {effect}") or rules[f"other {effect}"]
    return replace(rule, does=f"{does} {thing}" if verb and thing else f"calls {action or 'an action without a name'}")


def _split(source: Source, key: str) -> tuple[str, str, str]:
    """Return what decides the class, the verb, and words for the object."""
    if source != "cloudtrail":
        verb, _, thing = key.partition(" ")
        return thing, verb, thing
    service, _, name = key.partition(":")
    words = _WORD.findall(name)
    if words and words[0] in _VERB_PREFIXES:
        del words[0]
    thing = " ".join(word if word[:2].isupper() else word.lower() for word in words[1:])
    return service, "".join(words[:1]), f"{thing or 'something'} in {service}"


def _classify(source: Source, subject: str) -> str:
    """Return the class of a service, resource or path: that of its longest listed prefix, or of its API group."""
    classes = _load_classes(source)
    parts = subject.split("/", 4)
    candidates = ["/".join(parts[:count]) for count in range(len(parts), 0, -1)] + [parts[0].partition(".")[2]]
    return next((classes[candidate] for candidate in candidates if candidate in classes), "other")


@cache
def _load_verbs() -> Mapping[str, tuple[str, str]]:
    verbs = read_data("classes")["verbs"]
    return {verb: (does, effect) for effect, words in verbs.items() for verb, does in words.items()}


@cache
def _load_classes(source: Source) -> Mapping[str, str]:
    return {name: kind for kind, names in read_data("classes").get(source, {}).items() for name in names.split()}
