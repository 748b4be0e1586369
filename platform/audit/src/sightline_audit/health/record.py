"""Weighs findings against Datadog's own record of a monitor: its state and since when, its groups, its last trigger.

The rules rest on https://docs.datadoghq.com/monitors/guide/troubleshooting-no-data/ and
https://docs.datadoghq.com/monitors/configuration/#advanced-alert-conditions:

- A group without data is dropped after its retention, so a named group has had data within that time.
- Without data, a count is zero and other queries keep their last state, so OK with the group `*` shows nothing.
- A monitor only alerts on missing data once it has had some.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from sightline_audit.health.findings import ALERTING, FAILED_REQUEST, RECORD, UNREAD, Cause, Finding, Health
from sightline_audit.health.rarity import counts_records
from sightline_audit.health.reader import DAY_S, HOUR_S, RETENTION
from sightline_audit.health.recipients import reports_no_data
from sightline_core.outputs.times import format_date, format_elapsed
from sightline_core.quantities import count_of
from sightline_core.typed_values import mapping, pick
from sightline_datadog.document_fields import monitor_query, options
from sightline_datadog.documents import Document
from sightline_datadog.evaluate.monitor_options import longest_window, read_retention_s
from sightline_datadog.evaluate.windows import read_delay_s
from sightline_datadog.monitor_groups import WITH_DATA, list_states

FIELDS = ("overall_state", "overall_state_modified", "state", "created", "modified")
LONG_NO_DATA_S = 8 * DAY_S
"""Longer than the pause of a weekly job."""
LONG_FOR_AGENT_S = 3 * DAY_S
"""Longer than a weekend. The Agent reports checks and processes several times a minute."""
_AGENT_TYPES = frozenset({"service check", "process alert"})
_NO_DATA = "No Data"
_OF_DATA = frozenset({"data", "logs"})
_NOT_READ = frozenset({"type", "query", UNREAD})
_SETTLED_BY_LIFE = frozenset({*_NOT_READ, "delay", "full window"})
_UNSEEN_POINTS_FIX = (
    "lengthen its window or `evaluation_delay`, or set `require_full_window` to false; "
    "if it has several queries, check that they have groups in common"
)
_FIXES = {
    "service check": "run the check again, or correct its name, tags or groups",
    "synthetics alert": "if its test is paused, start it; otherwise check the test's locations",
}


def read_time(value: object) -> int:
    """Return a time of Datadog's API in Unix seconds; 0 if there is none."""
    if isinstance(value, int | float):
        return int(value)
    try:
        return int(datetime.fromisoformat(str(value)).timestamp())
    except ValueError:
        return 0


def list_last_triggers(monitor: Mapping[str, Any]) -> list[int]:
    """Return when each group of a monitor last passed a threshold, in Unix seconds."""
    groups = _get_groups(monitor).values()
    return [at for group in groups if (at := group.get("last_triggered_ts")) and at != group.get("last_nodata_ts")]


@dataclass(frozen=True, slots=True)
class Record:
    """What the list of monitors says about one of them at `now`. Times are Unix seconds, or 0 for never.

    Attributes:
        no_data_since: since when no group has had data.
        living_groups: the number of named groups with a value.
        is_alerting: a group alerts, warns, or is in a No Data that the monitor notifies of.
        alerts_on_silence: that is what a lack of data would do to it.
        is_without_groups: it is in No Data, and its groups have aged out or were never seen.
    """

    monitor: Document
    now: int
    modified: int = 0
    triggered: int = 0
    no_data_since: int = 0
    living_groups: int = 0
    is_alerting: bool = False
    alerting_since: int = 0
    alerts_on_silence: bool = False
    is_without_groups: bool = False

    @classmethod
    def of(cls, monitor: Document, now: int) -> Record:
        """Read a monitor that was listed with its states. One that is only declared has an empty record."""
        body = monitor.body
        if "overall_state" not in body:
            return cls(monitor, now)
        states = list(list_states(body))
        groups = _get_groups(body)
        changed = read_time(body.get("overall_state_modified"))
        triggered = max(list_last_triggers(body), default=0)
        alerting = {"Alert", "Warn", _NO_DATA} if reports_no_data(body) else {"Alert", "Warn"}
        alerts = [state for state in states if state.status in alerting]
        is_blind = all(state.status == _NO_DATA for state in states)
        is_for_low_values = getattr(monitor_query(monitor), "comparator", ">") in {"<", "<=", "=="}
        has_groups = any(name != "*" or group.get("last_nodata_ts") for name, group in groups.items())
        return cls(
            monitor,
            now,
            modified=read_time(body.get("modified")),
            triggered=triggered,
            no_data_since=max(changed or read_time(body.get("created")), triggered) if is_blind else 0,
            living_groups=sum(name != "*" and group.get("status") in WITH_DATA for name, group in groups.items()),
            is_alerting=bool(alerts),
            alerting_since=min((state.fired_at or changed for state in alerts), default=0),
            alerts_on_silence=is_for_low_values or any(state.status == _NO_DATA for state in alerts),
            is_without_groups=is_blind and not has_groups,
        )

    def ignores_points(self, seen_at: int) -> bool:
        """Whether it has been in No Data, unchanged, since well before the Unix second of a point."""
        unchanged_since = max(self.no_data_since, self.modified)
        return bool(self.no_data_since) and unchanged_since < seen_at - HOUR_S - read_delay_s(options(self.monitor))

    def describe_alert(self) -> str:
        """Say for how long it has alerted."""
        if not self.alerting_since:
            return "it is alerting now"
        return f"it has alerted for {format_elapsed(max(self.now - self.alerting_since, 0))}"

    def describe_life(self) -> str:
        """Say what shows that it has had data within the retention of groups; empty if nothing does."""
        retention_s = read_retention_s(self.monitor.body)
        if self.living_groups:
            return f"{count_of(self.living_groups, 'group')} had data in the last {format_elapsed(retention_s)}"
        if self.is_alerting and not self.is_without_groups:
            return self.describe_alert()
        if not self.no_data_since and self.triggered > max(self.now - retention_s, self.modified):
            return f"it triggered on {format_date(self.triggered)}"
        return ""


def weigh(findings: Sequence[Finding], record: Record, *, seen_at: int = 0, is_rare: bool = False) -> list[Finding]:
    """Return the findings on a monitor's queries, after Datadog's record has refuted, settled or added to them.

    Args:
        findings: what its data and settings show.
        record: what Datadog says.
        seen_at: the Unix second up to which all of its queries are known to have had data.
        is_rare: it counts failures or events that may not happen for weeks.
    """
    weighed = [refute(finding, record) for finding in findings]
    if any(finding.health.is_fault or finding.check in {ALERTING, FAILED_REQUEST} for finding in weighed):
        return weighed
    life = record.describe_life()
    if life:
        weighed = [_settle(finding, life) for finding in weighed]
    doubts = {finding.check for finding in weighed if finding.health is Health.NOT_CHECKED}
    skips_bursts = is_rare and any(finding.check == "full window" for finding in weighed)
    if record.no_data_since and (doubts or (record.ignores_points(seen_at) and not skips_bursts)):
        return [_explain_no_data(record, seen_at, is_rare=is_rare), *weighed]
    if doubts & _NOT_READ and (state := record.monitor.body.get("overall_state")):
        evidence = f"Datadog's record shows nothing: it is {state}, and has no named group with data"
        return [*weighed, Finding(Health.NOT_CHECKED, RECORD, evidence)]
    return weighed


def refute(finding: Finding, record: Record) -> Finding:
    """Withdraw "cannot fire" if the monitor alerts, has triggered since the fault began, or sees late points."""
    is_about_silence = finding.check in _OF_DATA and finding.health is not Health.NO_FAULT
    if finding.health is not Health.CANNOT_FIRE and not (is_about_silence and record.is_alerting):
        return finding
    if record.is_alerting and not (finding.is_unseen and record.is_without_groups):
        works = is_about_silence and _reports_silence(record, finding.began)
        health = Health.NO_FAULT if works else Health.NOT_CHECKED
        return Finding(health, ALERTING, f"{record.describe_alert()}; {finding.evidence}", finding.fix)
    # Polled points are youngest just after each poll, which a single reading misses.
    if finding.check == "delay" and record.living_groups:
        evidence = f"by Datadog's record, {record.describe_life()}, but it may skip evaluations: {finding.evidence}"
        return Finding(Health.NO_FAULT, RECORD, evidence, finding.fix)
    # The last points stay in its window for a while.
    afterglow_s = longest_window(monitor_query(record.monitor)) + read_delay_s(options(record.monitor))
    began = max(record.modified, finding.began and finding.began + afterglow_s)
    if record.triggered <= began:
        return replace(finding, began=max(record.modified, finding.began))
    evidence = f"{finding.evidence}; but Datadog says that it triggered on {format_date(record.triggered)}"
    return Finding(Health.NOT_CHECKED, "trigger", evidence)


def _reports_silence(record: Record, began: int) -> bool:
    """Whether the alert came with the silence. An older one has only kept its last state, which a count never does."""
    is_count = counts_records(monitor_query(record.monitor))
    came_after = record.alerting_since >= began - RETENTION.step_s
    return record.alerts_on_silence and (is_count or came_after) and not record.is_without_groups


def _settle(finding: Finding, life: str) -> Finding:
    """A silence in the data is more exact than the record, so a doubt about that stays."""
    if finding.health is not Health.NOT_CHECKED or finding.check not in _SETTLED_BY_LIFE:
        return finding
    return Finding(Health.NO_FAULT, RECORD, f"by Datadog's record, {life}; {finding.evidence}")


def _explain_no_data(record: Record, seen_at: int, *, is_rare: bool) -> Finding:
    kind = record.monitor.body.get("type")
    length_s = max(record.now - record.no_data_since, 0)
    evidence = f"Datadog has kept it in No Data for {format_elapsed(length_s)}"
    fix = _FIXES.get(str(kind), "send the data again, or point the query at what replaced it")
    cause = Cause("have been in No Data for days")
    if record.ignores_points(seen_at):
        evidence += f", although its data arrives; the newest point is {format_elapsed(record.now - seen_at)} old"
        fix = _UNSEEN_POINTS_FIX
        cause = Cause("stay in No Data although the data arrives")
    if reports_no_data(record.monitor.body):
        return Finding(Health.NOT_CHECKED, RECORD, f"{evidence}; it notifies of that", fix)
    if is_rare:
        return Finding(Health.NOT_CHECKED, RECORD, f"{evidence}; that may be normal for what it counts")
    is_long = length_s >= (LONG_FOR_AGENT_S if kind in _AGENT_TYPES else LONG_NO_DATA_S)
    if not is_long or record.modified > record.now - DAY_S:
        return Finding(Health.NOT_CHECKED, RECORD, f"{evidence}; it is too early to tell")
    return Finding(Health.CANNOT_FIRE, RECORD, evidence, fix, began=record.no_data_since, cause=cause)


def _get_groups(body: Mapping[str, Any]) -> Mapping[str, Any]:
    return mapping(pick(body, "state", "groups"))
