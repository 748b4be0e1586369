"""Tags of incoming metrics as Datadog stores them: normalised, with the host that the Agent adds.

https://docs.datadoghq.com/getting_started/tagging/
"""

from collections.abc import Iterable

from sightline_datadog.names import normalize_tag
from sightline_local.hostname import HOSTNAME

_HOST = "host:"
_INTERNAL = "dd.internal."


def build_tags(tags: Iterable[str], host: str = "") -> tuple[str, ...]:
    """Return normalised tags, sorted and unique, with one for the host if it is not empty."""
    normalized = {normalize_tag(tag) for tag in tags}
    if host:
        normalized.add(normalize_tag(_HOST + host))
    normalized.discard("")
    return tuple(sorted(normalized))


def build_agent_tags(tags: Iterable[str]) -> tuple[str, ...]:
    """Return the tags of a metric that was sent to the Agent.

    A tag `host:NAME` replaces the Agent's host, and `host:` removes it. Tags for the Agent itself are not stored.
    """
    host, others = HOSTNAME, []
    for tag in tags:
        if tag.startswith(_HOST):
            host = tag.removeprefix(_HOST)
        elif not tag.startswith(_INTERNAL):
            others.append(tag)
    return build_tags(others, host)
