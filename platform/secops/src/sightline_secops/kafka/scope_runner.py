"""Runs a scope's scorer, and keeps a state folder from which its incidents are explained and delivered.

The folder is a copy: the latest incidents and the outbox are in the store, and move with the scope.
"""

import time
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import asdict

import msgspec

from sightline_core.errors import SightlineError
from sightline_secops.kafka.scorer import Scorer
from sightline_secops.kafka.store import Store
from sightline_secops.model.incidents import Incident
from sightline_secops.runtime.finding_store import Channel, Outbox, delete_oldest, read_finding, save_finding
from sightline_secops.runtime.health import Health
from sightline_secops.runtime.input_warnings import explain_lateness, warn_of_limits
from sightline_secops.runtime.limits import DEFAULTS, count_dropped
from sightline_secops.runtime.state import State

_WORK_PER_SNAPSHOT = 20
"""A snapshot is taken when scoring has taken this many times the last one's CPU time. A successor repeats that."""
_WAIT_PER_SNAPSHOT, _MIN_WAIT_S = 200, 30
"""A quiet scope takes one by the clock, after this many times as long, so that `explain` knows its actors."""
_MAX_WAIT_S = 600
_SAVED_ROWS = {
    "notes": "SELECT * FROM notes WHERE name = 'created'",
    "outbox": "SELECT * FROM outbox WHERE instr(:channels, channel) ORDER BY rowid",
    "findings": "SELECT id, kind, revision, actor, start, urgency, shown, CAST(body AS TEXT) FROM findings WHERE id IN "
    "(SELECT id FROM findings ORDER BY start DESC LIMIT 1000) "
    "OR id IN (SELECT id FROM outbox WHERE instr(:channels, channel))",
}


class ScopeRunner:
    """Takes a scope over. Another thread may read `health`, and empty the outbox into the `channels`."""

    def __init__(
        self, name: str, store: Store, state: State, channels: Sequence[Channel], warn: Callable[[str], None]
    ) -> None:
        if state.read_note("newest") is not None:
            raise SightlineError("this is the state of a detector on files", where=str(state.folder), help="move it")
        self._store, self._state, self._channels, self._warn = store, state, channels, warn
        self.scorer = Scorer(store)
        self.name, self.health = name, Health()
        self._reported = self._count()
        self._warned: dict[str, int] = {}
        self._saved_version: object = None
        self._work_left_s = self._snapshot_due = self._warned_at = 0.0
        self._deleted = self._saved_events = 0
        with state.change():
            for table in _SAVED_ROWS:
                state.database.execute(f"DELETE FROM {table}")  # noqa: S608 - a constant
            state.write_note("created", time.time())
            state.write_note("scope", name)
            for table, row in msgspec.json.Decoder().decode_lines(store.read_snapshot(b"findings")):
                if table in _SAVED_ROWS:
                    state.database.execute(f"REPLACE INTO {table} VALUES ({','.join('?' * len(row))})", row)  # noqa: S608

    def score(self, max_s: float) -> tuple[list[Incident], bool]:
        """Score the journal, which must be committed. Return the new revisions, and whether time ran out."""
        began, scorer, head, latest = time.monotonic(), self.scorer, self._store.head, dict[str, Incident]()
        cpu_s = time.process_time()
        while (incidents := scorer.step()) is not None:
            latest |= {incident.id: incident for incident in incidents}
            if scorer.state.steps <= head.steps:
                self._reported = self._count()
            if time.monotonic() - began > max_s:
                break
        head.steps = max(head.steps, scorer.state.steps)
        self._work_left_s -= time.process_time() - cpu_s
        with self._state.change():
            new = [incident for incident in latest.values() if self._keep(incident)]
            if new:
                self._deleted += delete_oldest(self._state, (DEFAULTS | scorer.state.options)["max_findings"])
            if self._work_left_s <= 0 or (began >= self._snapshot_due and scorer.events.total() > self._saved_events):
                self._save_snapshot()
        self.save_findings()
        self._check_health(time.time())
        return new, incidents is not None

    def save_findings(self) -> None:
        """Put into the store what was reported, and what still has to be sent."""
        database, channels = self._state.database, {"channels": " ".join(self._channels)}
        version = database.total_changes, database.execute("PRAGMA data_version").fetchone()
        if version != self._saved_version:
            rows = ((table, row) for table, query in _SAVED_ROWS.items() for row in database.execute(query, channels))
            self._store.write_snapshot(b"findings", (msgspec.json.encode(row) + b"\n" for row in rows))
            self._saved_version = version
        self._store.save_head()

    def _save_snapshot(self) -> None:
        began = time.process_time()
        self._state.write_snapshot("detector", self.scorer.save())
        self._state.write_note("settings", asdict(self.scorer.settings))
        cost_s = time.process_time() - began
        self._work_left_s, self._saved_events = cost_s * _WORK_PER_SNAPSHOT, self.scorer.events.total()
        self._snapshot_due = time.monotonic() + max(_MIN_WAIT_S, cost_s * _WAIT_PER_SNAPSHOT)

    def _keep(self, incident: Incident) -> bool:
        known = read_finding(self._state, incident.id)
        # After an upgrade, the journal can give lower revisions than the earlier release has reported.
        if (
            isinstance(known, Incident)
            and known.revision >= incident.revision
            and len(known.grave) >= len(incident.grave)
        ):
            return False
        Outbox(self._state).add(incident, notify=save_finding(self._state, incident), datadog="logs" in self._channels)
        return True

    def _count(self) -> Counter[str]:
        counts = self.scorer.state.counts
        totals = self.scorer.detector.dropped | count_dropped(counts) | dict(self.scorer.events)
        return Counter(totals | {"rejected": counts.broken, "late": counts.late})

    def _check_health(self, now: float) -> None:
        state, settings, new = self.scorer.state, self.scorer.settings, self._count() - self._reported
        self.health = Health(
            now,
            events={source: new[source] for source in state.newest},
            rejected=new["rejected"],
            newest=dict(state.newest),
            in_shadow=max(state.newest.values(), default=0) - state.first < settings.shadow_s,
            dropped={limit: new[limit] for limit in DEFAULTS} | {"max_findings": self._deleted},
            profile_usage=self.scorer.detector.profile_bytes / settings.max_profile_bytes,
        )
        warn_of_limits(self.health.dropped, self._warned, self._warn)
        if new["late"] > 10 * self._warned.get("late", 0):
            self._warned["late"] = new["late"]
            self._warn(explain_lateness(new["late"], follow=True, was_full="max_buffer_bytes" in self._warned))
        first, awaited = state.merge.find_next()
        if first and awaited and now - max(first.waiting[0][1].read_at, self._warned_at) > _MAX_WAIT_S:
            self._warned_at = now
            self._warn(f"events are waiting for the partition {awaited}; check its lag, and the clock of its writer")
        if not state.newest and not state.counts.waiting and state.merge.find_times()[1] and not self._warned_at:
            self._warned_at = now
            self._warn("no event so far; check the members of its --scope, and --since")
