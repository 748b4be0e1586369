"""Monitoring of the seal's KMS key, initialisation, and recovery keys."""
