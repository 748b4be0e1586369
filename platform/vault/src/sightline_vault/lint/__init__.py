"""Checks a cluster against a hardening checklist.

It checks cluster specs, rendered manifests of any chart (also with the rules of `sightline_kube`), server
configurations, and AWS policies. Each rule belongs to one of the twenty points of the checklist, and the score has the
state of each point.
"""

from sightline_vault.lint.runner import LintResult, lint

__all__ = ["LintResult", "lint"]
