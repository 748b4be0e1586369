"""EKS clusters from typed specs: CloudFormation, manifests, checks and operations."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
