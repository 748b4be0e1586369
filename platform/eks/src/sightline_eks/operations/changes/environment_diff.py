"""Compares two environments, leaving out what must differ: their names, accounts, regions and networks."""

from __future__ import annotations

import json
import re
from dataclasses import fields, replace
from typing import TYPE_CHECKING

from sightline_core.plan.changes import Action, Plan
from sightline_eks.infrastructure.names import name_resource
from sightline_eks.operations.changes.file_diff import compare_files
from sightline_eks.render.digests import strip_digests
from sightline_eks.render.files import SUMMARY

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_eks.model.fleet import Environment
    from sightline_eks.operations.changes.template_diff import ObjectChange

_OF_THE_FLEET = {"accounts", "regions", "networks"}
"""The fields of the summary that list all environments."""


def compare_environments(
    first: Environment, second: Environment, files: Mapping[str, Mapping[str, str]]
) -> Plan[ObjectChange]:
    """Return what the second environment has, lacks or has otherwise; `files` are the rendered ones by environment."""
    plan = compare_files(_normalise(first, second, files[first.name]), _normalise(second, first, files[second.name]))
    # Nothing is deployed here, so nothing is replaced or lost.
    return Plan(
        tuple(
            replace(change, action=Action.UPDATE if change.fields else change.action, reason="", stateful=False)
            for change in plan.changes
        )
    )


def _normalise(env: Environment, other: Environment, files: Mapping[str, str]) -> dict[str, str]:
    words = {env.spec.account: "ACCOUNT", str(env.spec.network.cidr): "VPC"}
    for purpose in fields(env.addresses):
        for index, subnet in enumerate(getattr(env.addresses, purpose.name), 1):
            words[str(subnet)] = f"SUBNET_{purpose.name.upper()}_{index}"
    words |= {zone: f"ZONE_{index}" for index, zone in enumerate(env.spec.zones, 1)}
    # Both names are replaced on both sides, because a name can also be an ordinary word, as in `sightline.dev`.
    for side in (env, other):
        words |= {side.name: "ENV", side.spec.region: "REGION"}
    choices = "|".join(map(re.escape, sorted(words, key=len, reverse=True)))
    pattern = re.compile(f"(?<![A-Za-z0-9])({choices})(?![A-Za-z0-9])")

    # Logical IDs have names in camel case, and those of buckets the start of the account with a hash.
    camel = "|".join(name_resource(side.name) for side in sorted((env, other), key=lambda side: -len(side.name)))
    in_ids = re.compile(f"({camel})(?=[A-Z])")
    hashes = re.compile("[0-9]*[0-9a-f]{8}(?=Bucket|Key|Alias)")

    def replace_words(text: str) -> str:
        return hashes.sub("", in_ids.sub("Env", pattern.sub(lambda match: words[match[0]], text)))

    summary = json.loads(strip_digests(files[f"{env.name}/{SUMMARY}"]))
    own = {f"{env.name}/{SUMMARY}": json.dumps({key: summary[key] for key in summary if key not in _OF_THE_FLEET})}
    return {replace_words(path): replace_words(text) for path, text in {**files, **own}.items()}
