"""Reads images, and the signatures and attestations beside them, from OCI registries."""
