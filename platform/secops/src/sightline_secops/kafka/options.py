"""The options of a worker, and the syntax of scopes and of the client's properties."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from sightline_core.errors import SightlineError

_OWN_PROPERTIES = re.compile(
    r"bootstrap\.servers|metadata\.broker\.list|group\.(id|protocol)|transactional\.id|isolation\.level|acks"
    r"|auto\.offset\.reset|enable\.(auto\..*|partition\.eof)|allow\.auto\.create\.topics|partition\.assignment\..*"
)


@dataclass(frozen=True, slots=True)
class KafkaOptions:
    """What the workers of a `group` have in common. `members` has the scope of each account, cluster or topic."""

    brokers: str
    group: str
    members: Mapping[str, str]
    idle_s: float
    properties: Mapping[str, str] = field(default_factory=dict, repr=False)

    @property
    def scopes(self) -> list[str]:
        """The names, in the order of their partitions."""
        return sorted(set(self.members.values()))

    def find_scope(self, owner: str, topic: str) -> str | None:
        """Return the scope of an account, or of a cluster's `NAME` or `ACCOUNT/NAME`. The narrowest member decides.

        None means that only `*` can take it.
        """
        account, _, cluster = owner.partition("/")
        return next(filter(None, map(self.members.get, (owner, cluster, account, f"topic:{topic}"))), None)


def parse_scopes(texts: Sequence[str], topics: Sequence[str]) -> dict[str, str]:
    """Return the scope of each member; raise a `SightlineError` for an invalid `--scope`."""
    members: dict[str, str] = {}
    for text in texts:
        name, _, rest = text.partition("=")
        for member in map(str.strip, rest.split(",")):
            if not re.fullmatch(r"[a-z][a-z0-9-]{0,62}=(\*|(topic:)?[\w./-]+)", f"{name}={member}"):
                help_text = "give a lower-case name, then accounts, clusters, topic:TOPIC or *: prod=111122223333,web"
            elif member.startswith("topic:") and member.removeprefix("topic:") not in topics:
                help_text = f"`{member}` is not read; also give it as an input"
            elif members.setdefault(member, name) != name:
                help_text = f"`{member}` is also in the scope `{members[member]}`; keep it in one"
            else:
                continue
            raise SightlineError("invalid scope", where=f"--scope {text}", help=help_text)
    return members or {"*": "default"}


def parse_properties(text: str, path: str) -> tuple[dict[str, str], list[str]]:
    """Return librdkafka's properties, and the names of those that a worker sets itself. Errors quote no value."""
    given = {}
    for number, line in enumerate(map(str.strip, text.split("\n")), 1):
        if match := re.fullmatch(r"([a-z0-9._]+)\s*=\s*([^\0]*)", line):
            given[match[1]] = match[2]
        elif line and not line.startswith(("#", "!")):
            raise SightlineError("invalid property", where=f"{path}:{number}", help="write NAME=VALUE on one line")
    ignored = list(filter(_OWN_PROPERTIES.fullmatch, given))
    return {name: value for name, value in given.items() if name not in ignored}, ignored
