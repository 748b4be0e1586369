"""Finds the name of a cluster in what AWS, shippers and log stores write beside a record."""

import re
from collections.abc import Mapping
from typing import Any

from sightline_secops.events.sources.aws_identity import CLUSTER_ARN

NAME_FIELDS = ("cluster", "cluster_name", "clusterName", "kube_cluster_name", "k8s.cluster.name", "k8s_cluster_name")
_GROUP_FIELDS = ("logGroup", "log_group", "@log", "cloudwatch.log.group.name")
_ACCOUNT_FIELDS = ("owner", "account_id", "cloud.account.id")
_SECTIONS = ("aws", "awslogs", "aws.cloudwatch", "cloudwatch", "fields", "labels", "orchestrator")
_FIELDS = frozenset({*NAME_FIELDS, *_GROUP_FIELDS, *_SECTIONS, "tags", "ddtags"})
_GROUP = re.compile(r"(?:(\d{12}):(?:log-group:)?)?/aws/(?:eks|containerinsights)/([\w-]{1,100})/")


def find_cluster(value: Mapping[str, Any], outer: str = "") -> str:
    """Return `ACCOUNT/NAME`, or `NAME` if no account is given; else `outer`, the name from the envelopes around it.

    An outer name with an account is kept, because AWS wrote it.
    """
    if "/" in outer or _FIELDS.isdisjoint(value):
        return outer
    fields = dict(value)
    for key in _SECTIONS:
        if isinstance(fields.get(key), dict):
            fields = fields[key] | fields
    if isinstance(fields.get("cluster"), dict):
        fields["cluster"] = fields["cluster"].get("name")
    tags = fields["tags"] if isinstance(fields.get("tags"), list) else _find_text(fields, "ddtags").split(",")
    fields = dict(tag.split(":", 1) for tag in tags if isinstance(tag, str) and ":" in tag) | fields
    group = _GROUP.search(_find_text(fields, *_GROUP_FIELDS))
    name = group[2] if group else _find_text(fields, *NAME_FIELDS)
    account = (group and group[1]) or _find_text(fields, *_ACCOUNT_FIELDS)
    if arn := CLUSTER_ARN.fullmatch(name):
        account, name = arn.groups()
    name = re.sub(r"[^\w./-]", "_", name[:115])
    return f"{account}/{name}" if name and "/" not in name and re.fullmatch(r"\d{12}", account) else name or outer


def _find_text(fields: Mapping[str, Any], *keys: str) -> str:
    return next((text for key in keys if (text := fields.get(key)) and isinstance(text, str)), "")
