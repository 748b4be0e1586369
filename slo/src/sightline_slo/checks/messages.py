"""Checks of texts that become a part of the messages of Datadog's monitors."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_slo.model import Alert, Backend, Slo


@rule(
    "SLO040",
    "text that notifies somebody",
    "Datadog notifies every `@handle` in a monitor's message, also one in an annotation. A block such as "
    "`{{#is_alert}}` that is not closed there hides the handles after it.",
    fix="List the handles that should be notified in `notify:`, and write others without `@`.",
    severity=Severity.WARNING,
)
def check_message_texts(slo: Slo, _firsts: Mapping[str, Slo]) -> Iterator[Finding]:
    """Report handles that are not in `notify:`, and blocks that are not closed."""
    if Backend.DATADOG not in slo.sli:
        return
    found: dict[str, Finding] = {}
    for alert in slo.used_alerts:
        for name, text in _texts(slo, alert):
            for problem, fix in _problems(text, alert):
                found.setdefault(f"{name} {problem}", Finding(f"the {name} {problem}", slo.places.name, help=fix))
    yield from found.values()


def _texts(slo: Slo, alert: Alert) -> Iterator[tuple[str, str]]:
    yield from ((f"annotation `{name}`", text) for name, text in alert.annotations.items())
    yield "runbook", slo.runbook or ""
    if slo.traffic_alert is not None:
        yield "runbook of `expect_traffic`", slo.traffic_alert.runbook or ""
    if slo.guard.min_events is not None or slo.guard.min_failures is not None:
        yield "name of the alerts", slo.alert_name  # in the messages of the composite monitor's parts


def _problems(text: str, alert: Alert) -> Iterator[tuple[str, str]]:
    if "@" in text:
        # Loaded here, because few texts have handles or blocks.
        from sightline_datadog.evaluate.message_handles import handles

        known = {handle.text for handle in handles(" ".join(alert.notify))}
        for handle in handles(text):
            if handle.text not in known:
                yield f"notifies `{handle.text}`", f"add it to `notify:`, or write `{handle.text[1:]}`"
    if "{{" in text:
        from sightline_datadog.evaluate.message_template import parse

        for fault in parse(text)[1]:
            yield f"changes the message: {fault.message}", "open and close the block in the same text"
