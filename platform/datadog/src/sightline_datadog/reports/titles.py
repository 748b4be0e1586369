"""The title and the wording of a report: for a plan, or for drift."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from sightline_core.plan.changes import Action
from sightline_datadog.sync.printer import DRIFTED, PLANNED
from sightline_datadog.sync.risk import Risk


@dataclass(frozen=True, slots=True)
class Wording:
    """The words of a report.

    Args:
        noun: what it is, such as `plan`.
        counts: the label of each count.
        verbs: the word before an object, by action.
        headings: the headings of the changes, by risk and in this order.
        nothing: what it says if there are no changes.
        reasons: why an object is listed, by action, if the change has no reason.
        introduction: the line before the changes, in text.
    """

    noun: str
    counts: Mapping[Action, str]
    verbs: Mapping[Action, str]
    headings: Mapping[Risk, str]
    nothing: str
    reasons: Mapping[Action, str] = field(default_factory=dict)
    introduction: str = ""


_COMMON_HEADINGS = {
    Risk.PAGING: "Paging and notifications",
    Risk.BUDGET: "Objectives and what is measured",
}
PLAN = Wording(
    "plan",
    PLANNED,
    {Action.DELETE: "delete", Action.UPDATE: "update", Action.CREATE: "create"},
    {Risk.DELETE: "Deletes", **_COMMON_HEADINGS, Risk.CHANGE: "Other changes", Risk.NEW: "New"},
    "No change",
)
DRIFT = Wording(
    "drift",
    DRIFTED,
    {Action.DELETE: "not in the documents:", Action.UPDATE: "changed:", Action.CREATE: "missing in Datadog:"},
    {
        Risk.DELETE: "Not in the documents",
        **_COMMON_HEADINGS,
        Risk.CHANGE: "Changed by others",
        Risk.NEW: "Missing in Datadog",
    },
    "No drift",
    {Action.CREATE: "missing in Datadog"},
    "Differences (in Datadog → in your files):",
)


@dataclass(frozen=True, slots=True)
class ReportHeader:
    """The description of a report.

    Args:
        command: the command that made it, such as `sightline datadog plan`.
        title: its heading, in Markdown.
        marker: the HTML comment by which an earlier comment or issue is found and updated.
        against: what the documents were compared with, in Markdown.
        whole: a link to the complete output, in Markdown.
        wording: its words.
    """

    command: str
    title: str
    marker: str
    against: str = ""
    whole: str = ""
    wording: Wording = PLAN
