"""Readers and clients that checks share."""
