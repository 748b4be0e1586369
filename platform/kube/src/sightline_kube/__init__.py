"""Builds and checks Kubernetes manifests and network policies; checks Pod Security Standards and runbooks."""
