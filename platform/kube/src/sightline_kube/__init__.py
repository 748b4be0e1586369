"""Builds and checks Kubernetes manifests and network policies; checks Pod Security Standards and runbooks."""

import sightline_core  # noqa: F401 - keeps the old names of moved modules importable
