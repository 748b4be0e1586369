"""The report for an auditor: one HTML file without scripts and requests."""

import base64
import json
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_compliance.assessment.model import (
    ADVERSE,
    SILENT,
    Assessment,
    State,
    Status,
    Verdict,
    list_notices,
    spell,
)
from sightline_core.durations import format_duration
from sightline_core.outputs.html_pages import create_environment
from sightline_core.outputs.log import lines
from sightline_core.outputs.times import format_elapsed, format_time
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_compliance.project_loader import TrustedKey

VERIFY = """\
jq -r .payload "$FILE" | base64 -d > statement.json
jq -r '.signatures[0].sig' "$FILE" | base64 -d > signature
printf 'DSSEv1 28 application/vnd.in-toto+json %d ' $(wc -c < statement.json) | cat - statement.json > message
openssl pkeyutl -verify -rawin -pubin -inkey "$KEY" -in message -sigfile signature
sha256sum statement.json
"""
"""Verifies the signed `FILE` with the public `KEY`, without Sightline."""
HASH_FILES = "find . -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum -z | sha256sum"
"""Gives the digest of source code that no commit has."""


@dataclass(frozen=True, slots=True)
class Practice:
    """A practice of SAMM, with the activities of each level."""

    id: str
    title: str
    levels: tuple[tuple[Verdict, ...], ...]

    @property
    def proven_level(self) -> int:
        """The level up to which all applicable activities are proven; each level needs one."""
        for index, level in enumerate(self.levels):
            if {verdict.status for verdict in level} - {Status.NOT_APPLICABLE} != {Status.PROVEN}:
                return index
        return len(self.levels)


def render_page(assessment: Assessment, keys: Sequence[TrustedKey]) -> str:
    """Return the report. It contains the signed files that it relies on."""
    environment = create_environment("sightline_compliance.reports", clean=lines)
    environment.filters |= {
        "spell": spell,
        "adverse_first": lambda evidence: sorted(evidence, key=lambda item: item.state not in ADVERSE),
        "count_of": count_of,
        "duration": format_duration,
        "span": lambda seconds: format_elapsed(seconds, precise=True),
        "time": format_time,
        "anchor": lambda name: name.replace(":", "-"),
        "embed": lambda content: f"data:application/octet-stream;base64,{base64.b64encode(content).decode()}",
        "pretty": lambda value: json.dumps(value, indent=1, ensure_ascii=False),
    }
    environment.globals |= {
        "Status": Status,
        "State": State,
        "SILENT": SILENT,
        "notices": list(list_notices(assessment)),
    }
    environment.globals |= {"verify": VERIFY, "hash_files": HASH_FILES}
    template = environment.get_template("report.html")
    return template.render(a=assessment, keys=keys, practices=list(list_practices(assessment))) + "\n"


def list_practices(assessment: Assessment) -> Iterator[Practice]:
    """Yield the practices of SAMM, if that is in scope. An activity's ID ends with its level and its stream."""
    verdicts = sorted(assessment.select("samm"), key=lambda verdict: verdict.control.number)
    groups = next((framework.groups for framework in assessment.frameworks if framework.id == "samm"), {})
    for group, title in groups.items():
        own = [verdict for verdict in verdicts if verdict.control.group == group]
        levels = (
            tuple(verdict for verdict in own if verdict.control.number.split("-")[-2] == level) for level in "123"
        )
        yield Practice(group, title, tuple(levels))
