"""Which revisions of Git and versions of charts Argo CD takes for a range.

https://github.com/argoproj/argo-cd/blob/v3.4.7/util/versions/tags.go
"""

import re

from sightline_core.codes import Code

MOVING = Code(
    "EKS062",
    "revision that can move",
    "Argo CD deploys each new tag in a range such as `v1.2.x`, and follows a branch even if its name ends with a "
    "version. Production then changes without a pull request. So it does if a chart's version is a range.",
    fix="Write a full commit hash, or `refs/tags/NAME`, which only a tag matches. Give each chart one version.",
)
_OPERATOR = re.compile(r"[<>!~^*|, ]")
_VERSION = re.compile(r"=?v?(?P<numbers>[0-9xX]+(\.[0-9xX]+){0,2})([-+][0-9A-Za-z.+-]+)?")


def is_range(revision: str) -> bool:
    """Whether a revision has an operator or a wildcard. `v1.2` has none: Argo CD looks for exactly that name."""
    version = _VERSION.fullmatch(revision)
    return "x" in version["numbers"].lower().split(".") if version else bool(_OPERATOR.search(revision))
