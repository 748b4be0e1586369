"""Readers of clusters, Vault and monitoring. They record what they read as inputs of the check."""
