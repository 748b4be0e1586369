"""Sloth's default plugins."""

from typing import Any

from sightline_slo.sloth.model import Process, Request, Rules
from sightline_slo.sloth.plugins.validation import build_validator
from sightline_slo.sloth.rules import build_alert_rules, build_metadata_rules, build_sli_rules
from sightline_slo.sloth.specs.decoder import Config


def validate(_config: Any) -> Process:
    """Validate the SLO."""
    return build_validator()


def sli_rules(config: Any) -> Process:
    """Add the error ratios; with `disableOptimized`, that of the period is computed from events instead of averaged."""
    optimized = not Config(config, known=frozenset({"disableOptimized"})).flag("disableOptimized")

    def process(request: Request, rules: Rules) -> None:
        rules.sli.rules = build_sli_rules(request.slo, request.windows, optimized=optimized)

    return process


def metadata_rules(_config: Any) -> Process:
    """Add the rules for the SLO's metadata."""
    return _metadata_rules


def _metadata_rules(request: Request, rules: Rules) -> None:
    rules.metadata.rules = build_metadata_rules(request.info, request.slo, request.windows)


def alert_rules(_config: Any) -> Process:
    """Add the burn-rate alerts."""
    return _alert_rules


def _alert_rules(request: Request, rules: Rules) -> None:
    rules.alerts.rules = build_alert_rules(request.slo, request.windows)


def noop(_config: Any) -> Process:
    """Do nothing."""
    return _nothing


def debug(config: Any) -> Process:
    """Only check the configuration; in Sloth, this plugin writes to the log."""
    settings = Config(config, known=frozenset({"msg", "result", "request"}))
    settings.text("msg")
    settings.flag("result")
    settings.flag("request")
    return _nothing


def _nothing(_request: Request, _rules: Rules) -> None:
    """Leave the rules as they are."""
