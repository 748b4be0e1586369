"""Formats rule files and Kubernetes objects byte for byte as Sloth does."""
