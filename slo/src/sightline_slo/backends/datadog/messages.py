"""The texts of a monitor: its name, its message and its tags."""

import re
from collections.abc import Sequence

from sightline_core.outputs.markdown import flat
from sightline_core.outputs.plain_text import to_plain_text
from sightline_datadog.evaluate.message_handles import handles
from sightline_datadog.names import normalize_tag
from sightline_slo.backends.impact import describe_impact, find_own_impact
from sightline_slo.backends.output import describe_silence, number
from sightline_slo.backends.support import combined_windows
from sightline_slo.kpi_tags import KPI_TAG
from sightline_slo.model import BudgetAlert, Severity, Slo, TrafficAlert, Window
from sightline_slo.windows.notation import format_datadog_window

_MAX_TEXT_LENGTH = 500


def slo_title(slo: Slo) -> str:
    """Return the name of the SLO: `payments: success`, or `payments: success (prod)` beside other environments."""
    suffix = f" ({slo.name_suffix})" if slo.name_suffix else ""
    return slo.title or f"{slo.service}: {slo.name}{suffix}"


def prefix(slo: Slo, name: str) -> str:
    """Return how the name of a monitor begins: with that of its alert, the environment if it lacks it, and the key."""
    if slo.name_suffix and not re.search(rf"(?<![\w-]){re.escape(slo.name_suffix)}(?![\w-])", name):
        name = f"{name} in {slo.name_suffix}"
    return f"{name}: {slo.key}"


def title(slo: Slo, window: Window) -> str:
    """Return the monitor's name: `PaymentFailures: payments burns its budget (page, 1h/5m)`."""
    return f"{prefix(slo, slo.alert_name)} burns its budget ({window.severity}, {pair(window)})"


def pair(window: Window) -> str:
    """Return both windows: `1h/5m`."""
    return f"{format_datadog_window(window.long_s)}/{format_datadog_window(window.short_s)}"


def page_title(slo: Slo) -> str:
    """Return the name of the combined page: `PaymentFailures: payments burns its budget (page)`."""
    return f"{prefix(slo, slo.alert_name)} burns its budget ({Severity.PAGE})"


def message(slo: Slo, window: Window) -> str:
    """Return the monitor's message, with Datadog's template variables."""
    long = format_datadog_window(window.long_s)
    if not slo.guard.is_set:
        burns = f"{slo.key} burns its error budget {{{{long_window_burn_rate}}}} times too fast over {long}"
        short = f"and {{{{short_window_burn_rate}}}} times over {format_datadog_window(window.short_s)}"
    else:  # composite monitors do not have these variables
        burns = f"{slo.key} burns its error budget too fast over {long}"
        short = f"and over {format_datadog_window(window.short_s)}"
    gone = f"At the threshold, {window.budget_percent:g} % of the budget of {slo.period} is gone within {long}."
    return _burn_message(slo, window.severity, f"{burns} {short} (threshold {window.burn_rate:g}).\n{gone}")


def page_message(slo: Slo, windows: Sequence[Window]) -> str:
    """Return the message of the combined page. A composite monitor has no variables for its parts' burn rates."""
    rates = ", or ".join(
        f"{window.burn_rate:g} times too fast over {format_datadog_window(window.long_s)}" for window in windows
    )
    return _burn_message(slo, Severity.PAGE, f"{slo.key} burns its error budget at least {rates}.")


def _burn_message(slo: Slo, severity: Severity, burns: str) -> str:
    objective = f"The objective is {slo.objective:g} %"
    lines = [
        "{{#is_alert}}",
        _as_text(slo.impact or describe_impact(slo)),
        burns,
        f"{objective}: {_as_text(slo.description)}" if slo.description else f"{objective}.",
        _investigate(slo),
        "{{/is_alert}}",
        f"{{{{#is_recovery}}}}{slo.key} is back below the threshold.{{{{/is_recovery}}}}",
    ]
    return "\n".join(lines + _end(slo, severity))


def _as_text(text: str) -> str:
    # With a closing brace that has no partner, Datadog may send no notification.
    return to_plain_text(flat(text, _MAX_TEXT_LENGTH)).replace("}", "\N{FULLWIDTH RIGHT CURLY BRACKET}")


def _investigate(slo: Slo) -> str:
    """Return the command on a line of its own. Environments share the SLO's key, so it names the ID."""
    return f"To find the cause, run:\nsightline investigate --slo ${{slo:{slo.key}}}"


def part_message(slo: Slo, window: Window) -> str:
    """Return the message of a monitor that is a part of a composite monitor."""
    whole = page_title(slo) if window in combined_windows(slo) else title(slo, window)
    return f"A part of the monitor `{_as_text(whole)}`, which notifies. This one notifies nobody."


def own_message(text: str, notify: tuple[str, ...]) -> str:
    """Return a message from the spec, with the handles that it lacks."""
    named = {handle.text for handle in handles(text)}
    missing = [handle for handle in notify if not any(found.text in named for found in handles(handle))]
    return f"{text}\n{' '.join(missing)}".strip()


def budget_message(slo: Slo, alert: BudgetAlert) -> str:
    """Return the message of the monitor on the error budget; a page also has the impact and the command."""
    used = f"{slo.key} has used {{{{value}}}} % of its error budget of {slo.period}"
    text = f"{used} (threshold {number(alert.used_percent)}); the objective is {slo.objective:g} %."
    if alert.severity is Severity.PAGE:
        text = f"\n{_as_text(slo.impact or describe_impact(slo))}\n{text}\n{_investigate(slo)}\n"
    return "\n".join([f"{{{{#is_alert}}}}{text}{{{{/is_alert}}}}", *_end(slo, alert.severity)])


def traffic_message(slo: Slo, alert: TrafficAlert) -> str:
    """Return the message of the monitor on missing events, which begins with the impact if the user wrote one."""
    text = describe_silence(slo, alert)
    if impact := find_own_impact(slo):
        text = f"\n{_as_text(impact)}\n{text}"
    lines = [
        f"{{{{#is_alert}}}}{text}",
        _investigate(slo),
        "{{/is_alert}}",
        f"{{{{#is_recovery}}}}{slo.key} has traffic again.{{{{/is_recovery}}}}",
    ]
    return "\n".join(lines + _end(slo, alert.severity, alert.runbook))


def _end(slo: Slo, severity: Severity, own_runbook: str | None = None) -> list[str]:
    alert = slo.alerts[severity]
    known = {**({"runbook": slo.runbook} if slo.runbook else {}), **alert.annotations}
    known |= {"runbook": own_runbook} if own_runbook else {}
    lines = [f"{key}: {value}" for key, value in sorted(known.items())]
    # Relative, as in Datadog's own monitor templates, because the documents are the same for every site.
    lines.append(f"[Open the SLO](/slo?slo_id=${{slo:{slo.key}}})")
    return [*lines, " ".join(alert.notify)] if alert.notify else lines


def tags(slo: Slo, *more: str) -> list[str]:
    """Return the tags of an SLO's objects, sorted as Datadog's API returns them."""
    labels = {f"{key}:{value}" for key, value in slo.labels.items()}
    owner = {normalize_tag(f"owner:{slo.owner}")} if slo.owner else set()
    services = {f"service:{name}" for name in slo.service_tags}
    kpis = {KPI_TAG + kpi for kpi in slo.kpis}
    return sorted({*labels, *owner, *services, *kpis, f"slo:{slo.key}", *more})
