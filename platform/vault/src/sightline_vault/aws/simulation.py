"""Keeps the former name of `sightline_aws.simulation`."""

from sightline_aws.simulation import Request, Verdict, statements, texts, verdict

__all__ = ["Request", "Verdict", "statements", "texts", "verdict"]
