"""Where regions differ."""

import json
from functools import cache
from importlib.util import find_spec
from pathlib import Path

WITHOUT_BUDGETS = frozenset(
    {
        *("af-south-1", "ap-east-1", "ap-east-2", "ap-northeast-3", "ap-south-2", "ap-southeast-3", "ap-southeast-4"),
        *("ap-southeast-5", "ap-southeast-6", "ap-southeast-7", "ca-west-1", "eu-central-2", "eu-north-1"),
        *("eu-south-1", "eu-south-2", "il-central-1", "me-central-1", "mx-central-1"),
    }
)
"""The regions in which CloudFormation lacks the type AWS::Budgets::Budget, according to cfn-lint."""
ODD_ZONES = {"ap-northeast-1": "acd", "ca-central-1": "abd", "us-west-1": "ac"}
"""The letters of the zones that a new account has, where they do not begin with a, b and c."""


@cache
def read_instance_offerings() -> dict[str, frozenset[str]]:
    """Return the instance types of each region; nothing without cfn-lint, whose file is read to save its import."""
    package = find_spec("cfnlint")
    if package is None or package.origin is None:
        return {}
    file = Path(package.origin).parent / "data/schemas/extensions/aws_ec2_instance/instancetype_enum.json"
    entries = json.loads(file.read_text("utf-8")) if file.is_file() else {}
    return {region: frozenset(entry["enum"]) for region, entry in entries.items() if region[-1].isdigit()}
