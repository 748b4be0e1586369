"""Keeps the former names of `sightline_aws`: `sightline_kube.aws.needs`, `.iam` and `.reading`."""

import sys

from sightline_aws import iam, needs
from sightline_aws import reader as reading

__all__ = ["iam", "needs", "reading"]

sys.modules.update({f"{__name__}.{name}": globals()[name] for name in __all__})
