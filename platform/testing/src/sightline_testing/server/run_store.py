"""A store for the telemetry of tests, which gives it the env that the project's monitors read."""

import re
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sightline_core.errors import SightlineError
from sightline_datadog.names import normalize_tag
from sightline_local.hostname import HOSTNAME
from sightline_local.intake import log_records
from sightline_local.intake.log_files import read_line
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from sightline_local.store.series import Kind
from sightline_local.store.store import KeepingStore
from sightline_testing.addresses import PROBE
from sightline_testing.server.cardinality import Series, is_custom

_DEFAULT_ENVS = re.compile(r".*test.*|demo|dev|development|local.*|ci|default|unknown|undefined")
"""What applications call their env if no variable names one."""
_MAX_BATCH_LINES = 5000
_EVENTS = """
    SELECT series, sum(abs(value)) FROM counts GROUP BY ALL UNION ALL SELECT series, sum(n) FROM samples GROUP BY ALL
    UNION ALL SELECT DISTINCT series, NULL FROM gauges
"""


@dataclass(frozen=True, slots=True)
class EnvRule:
    """Which telemetry counts as that of `env`, because it would have had that tag if DD_ENV had named it.

    Attributes:
        own: the envs that the user's variables name.
        is_set: whether DD_ENV did name `env` from the start, so that the application had no use for a default.
    """

    env: str = ""
    own: frozenset[str] = frozenset()
    is_set: bool = False

    def apply(self, sent: str | None) -> str | None:
        """Return the env under which telemetry is stored."""
        name = (sent or "none").lower()
        is_default = not self.is_set and _DEFAULT_ENVS.fullmatch(name)
        if self.env and (is_default or name in map(str.lower, ("none", self.env, *self.own))):
            return self.env
        return sent


class RunStore(KeepingStore):
    """It discards probes, and keeps everything else, since a test may set its clock back by years.

    Attributes:
        sent_envs: the envs of the telemetry before `env_rule` was applied; `none` stands for none.
    """

    env_rule = EnvRule()

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.sent_envs: set[str] = set()
        self._gauge_reports: Counter[tuple[str, tuple[str, ...]]] = Counter()
        self.metrics.trusts_clocks = False
        self.index.retag = self._retag

    def offer_spans(self, columns: SpanColumns) -> bool:
        """Remove the probes from the spans, and queue the others."""
        if PROBE in columns.resource:
            columns.remove_named(PROBE)
        columns.env = self._apply_rule(columns.env)
        return not columns or super().offer_spans(columns)

    def offer_logs(self, columns: LogColumns, offsets: Mapping[str, tuple[str, int]] | None = None) -> bool:
        """Queue log records."""
        return self._queue_logs(columns, offsets)

    def add_lines(self, lines: Sequence[tuple[str, str]]) -> None:
        """Store lines, each after its default service, as the Agent does for a file.

        Raises:
            SightlineError: the database cannot take them.
        """
        for start in range(0, len(lines), _MAX_BATCH_LINES):
            columns = LogColumns()
            for service, line in lines[start : start + _MAX_BATCH_LINES]:
                record = read_line(line.encode(errors="replace"))
                log_records.append(columns, record, service=service, now_ns=time.time_ns(), tags=[f"host:{HOSTNAME}"])
            while not self._queue_logs(columns):
                self.flush()
                if self.health:
                    raise SightlineError(f"cannot store {len(columns)} log lines", why=self.health)

    def list_series(self) -> list[Series]:
        """Return the series of custom metrics that have a value."""
        events = dict(self.rows(_EVENTS))
        rows = [row for name in filter(is_custom, self.index.names()) for row in self.index.find(name)]
        return [
            Series(row.name, row.kind, row.tags, events[row.id] or self._gauge_reports[row.name, row.tags])
            for row in rows
            if row.id in events
        ]

    def _queue_logs(self, columns: LogColumns, offsets: Mapping[str, tuple[str, int]] | None = None) -> bool:
        columns.env = self._apply_rule(columns.env)
        return super().offer_logs(columns, offsets)

    def _apply_rule(self, envs: Sequence[str | None]) -> list[str | None]:
        stored = {env: self.env_rule.apply(env) for env in set(envs)}
        self.sent_envs.update(env or "none" for env in stored)
        return [stored[env] for env in envs]

    def _retag(self, name: str, kind: Kind, tags: tuple[str, ...]) -> tuple[str, ...]:
        sent = [tag.removeprefix("env:") for tag in tags if tag.startswith("env:")]
        if self.env_rule.env and self.env_rule.env not in sent:
            stored = {normalize_tag(f"env:{env}") for env in self._apply_rule(sent or ["none"])}
            tags = tuple(sorted(stored.union(tag for tag in tags if not tag.startswith("env:"))))
        if kind == "gauge":
            self._gauge_reports[name, tags] += 1
        return tags
