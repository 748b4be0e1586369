"""The loop of `sightline investigate --watch`, and its health checks."""

import copy
import json
import signal
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import asdict, dataclass, field
from functools import partial
from http import HTTPStatus
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.folder_lock import lock_folder
from sightline_core.health_server import parse_address, serve
from sightline_core.http_client import without_credentials
from sightline_core.outputs.log import json_text
from sightline_core.project.choice import Choice
from sightline_core.quantities import count_of
from sightline_core.shutdown import handle_signals
from sightline_datadog.intake import Answer, SendResult
from sightline_datadog.monitor_groups import GroupState, has_tags
from sightline_datadog.names import normalize_tag, normalize_tag_value
from sightline_datadog.ownership import tag_value
from sightline_datadog.sync.responses import RefusedKeysError
from sightline_investigation.metrics.analysis import abridge
from sightline_investigation.sources.choice import choose_server
from sightline_investigation.watch.incidents import describe_error
from sightline_investigation.watch.messages import format_body
from sightline_investigation.watch.model import Message, State
from sightline_investigation.watch.monitors import Selection
from sightline_investigation.watch.outbox import Sender
from sightline_investigation.watch.receivers import Receiver, open_events, open_url
from sightline_investigation.watch.state_folder import SEARCHES, STATE, StateFolder
from sightline_investigation.watch.watcher import Watcher, connect

if TYPE_CHECKING:
    from sightline_investigation.watch.jaeger_watcher import PageSelection

NOTIFY_VARIABLE = "SIGHTLINE_NOTIFY_URL"
_INTERVALS_S = {"datadog": 30.0, "local": 5.0, "jaeger": 15.0}
_TICK_S = 0.25  # how soon the wait between polls notices a stop, or the end of a receiver's pause
_STALE_S = 300  # beyond the interval, without a successful poll
_STUCK_S = 1800  # beyond the interval, without any poll: several analyses may each wait for their timeouts


@dataclass(frozen=True, slots=True)
class WatchOptions:
    """The options that belong to `--watch`."""

    urls: tuple[str, ...]
    event: bool
    state: Path
    interval_s: float | None
    listen: str | None


@dataclass(slots=True)
class Loop:
    """Polls, saves and delivers, and knows whether that works. `clock` returns Unix seconds."""

    watcher: Watcher
    sender: Sender
    folder: StateFolder
    interval_s: float
    clock: Callable[[], float] = time.time
    _stepped_at: float | None = None
    _polled_at: float | None = None
    _was_answered: bool = False
    _problem: str = ""
    _blind: set[int] = field(default_factory=set)
    _is_polling: bool = False

    def step(self, is_stopped: Callable[[], bool]) -> None:
        """Poll once, and begin to deliver. An outage of the API is only a warning.

        Raises:
            RefusedKeysError: the keys have never been accepted.
        """
        now = self._stepped_at = self.clock()
        state = self.watcher.tracker.state
        try:
            watched = self._poll(int(now * 1000))
        except KeyboardInterrupt:
            if not is_stopped():
                raise
            return
        except SightlineError as error:
            if isinstance(error, RefusedKeysError) and not self._was_answered:
                raise
            self._report(f"{describe_error(error)}; trying again every {self.interval_s:g} s")
        else:
            self._was_answered |= bool(watched)
            unmuted = [group for group in watched if not group.muted]
            self._warn_of_blind(unmuted)
            self._report(self.watcher.monitors.problem or _find_problem(unmuted or watched))
            if not self._problem:
                self._polled_at = now
        self.folder.save(STATE, state)
        if self.watcher.transport and SEARCHES in self.folder.unsaved:
            self.folder.save(SEARCHES, self.watcher.transport.searches)
        self.sender.deliver(state.outbox, self.clock(), is_stopped)

    def run(self, stop: threading.Event) -> None:
        """Poll, and deliver between the polls. After a stop, await the answers, so that a restart repeats nothing."""
        outbox = self.watcher.tracker.state.outbox
        while not stop.is_set():
            self.step(stop.is_set)
            next_poll = time.monotonic() + self.interval_s
            while not stop.is_set() and time.monotonic() < next_poll:
                self.sender.wait(_TICK_S)
                self.sender.deliver(outbox, self.clock(), stop.is_set)
        self.sender.finish(outbox, self.clock(), stop.is_set)

    def interrupt(self, stop: threading.Event) -> None:
        """Handle a signal. A poll may wait for minutes on an API that hangs, so it is given up."""
        stop.set()
        if self._is_polling:
            self._is_polling = False
            raise KeyboardInterrupt

    def _poll(self, now_ms: int) -> list[GroupState]:
        """Update the state. An interrupted poll leaves it as it was, so that the next start repeats all of it."""
        state = self.watcher.tracker.state
        before = copy.deepcopy((state.polled_at, state.pending, state.incidents, state.seen))
        queued = len(state.outbox)
        try:
            self._is_polling = True
            return self.watcher.update(now_ms)
        except KeyboardInterrupt:
            state.polled_at, state.pending, state.incidents, state.seen = before
            del state.outbox[queued:]
            raise
        finally:
            self._is_polling = False

    def answer_check(self, path: str, _authorization: str) -> HTTPStatus:
        """Answer a check. `/livez` fails if a restart would help, and `/healthz` if a message may be missed."""
        now = self.clock() - self.interval_s
        if path == "/livez":
            is_well = self._stepped_at is None or now < self._stepped_at + _STUCK_S
        elif path == "/healthz":
            has_polled = self._polled_at is not None and now < self._polled_at + _STALE_S
            is_well = has_polled and not self.sender.failing and not self.folder.unsaved
        else:
            return HTTPStatus.NOT_FOUND
        return HTTPStatus.OK if is_well else HTTPStatus.SERVICE_UNAVAILABLE

    def _warn_of_blind(self, groups: Sequence[GroupState]) -> None:
        """Name the monitors that have lost their data since the last poll, in all their groups."""
        seeing = {group.monitor_id for group in groups if not group.is_blind}
        blind = {group.monitor_id: group for group in groups if group.monitor_id not in seeing}
        if new := [f"{group.monitor} ({group.status})" for number, group in blind.items() if number not in self._blind]:
            self.folder.warn(f"without data, these monitors cannot alert: {abridge(new)}")
        self._blind = set(blind)

    def _report(self, problem: str) -> None:
        if problem and problem != self._problem:
            self.folder.warn(problem)
        elif self._problem and not problem:
            self.watcher.note("the problem of the last warning has ended")
        self._problem = problem


def _find_problem(groups: Sequence[GroupState]) -> str:
    """Return why a quiet poll does not show that all is well; nothing if it does."""
    if not groups:
        return "no monitor is watched; push the project, or choose monitors with --tag"
    if all(group.is_blind for group in groups):
        return "no watched monitor has data; check that the telemetry arrives"
    return ""


def watch(
    options: WatchOptions,
    source: str | None,
    selection: Selection | PageSelection,
    environ: Mapping[str, str],
    console: Console,
    *,
    as_json: bool,
) -> None:
    """Watch until SIGTERM or Ctrl-C.

    Raises:
        SightlineError: an option, the keys or the state cannot be used.
    """
    open_watcher: Callable[..., Watcher]
    if isinstance(selection, Selection):
        kind, target = choose_server(source, environ)
        host = without_credentials(target.host)
        open_watcher = partial(connect, environ, source=kind, select=selection)
    else:
        kind = "jaeger"
        host = selection.host
        open_watcher = selection.connect
    receivers = open_receivers(options.urls, source, environ, event=options.event)
    printer = partial(_print, console, as_json=as_json, is_only_receiver=not receivers)
    receivers.insert(0, Receiver("stdout", "stdout", printer))
    with ExitStack() as stack:
        stack.enter_context(lock_folder(options.state, [STATE, SEARCHES]))
        folder = StateFolder(options.state, console.warn)
        state = _load_state(folder, host)
        everyone = {receiver.id for receiver in receivers}
        if dropped := sum(queued.delivered >= everyone for queued in state.outbox):
            console.warn(f"dropped {dropped} of the messages, which waited for a receiver that is no longer given")
        watcher = open_watcher(state=state, warn=console.warn, note=console.note)
        if watcher.transport:
            watcher.transport.searches = folder.load(SEARCHES, list[float])
            watcher.transport.save = partial(folder.save, SEARCHES)
        sender = Sender(receivers, partial(folder.save, STATE, state), console.warn)
        loop = Loop(watcher, sender, folder, options.interval_s or _INTERVALS_S[kind])
        if options.listen:
            url = stack.enter_context(serve(parse_address(options.listen), loop.answer_check))
            console.note(f"the health check is at {url}/healthz")
        stop = threading.Event()
        stack.enter_context(handle_signals((signal.SIGTERM, signal.SIGINT), lambda _: loop.interrupt(stop)))
        names = ", ".join(receiver.name for receiver in receivers)
        console.note(f"watching {selection.description} at {state.host} (source {kind}); messages go to {names}")
        if state.incidents:
            console.note(f"resuming {count_of(len(state.incidents), 'open incident')}")
        loop.run(stop)


def open_receivers(
    urls: Sequence[str], source: str | None, environ: Mapping[str, str], *, event: bool
) -> list[Receiver]:
    """Return the receivers other than standard output.

    Raises:
        SightlineError: a URL is invalid, or the variables describe no server for events.
    """
    origin = "--notify" if urls else NOTIFY_VARIABLE
    urls = urls or environ.get(NOTIFY_VARIABLE, "").split()
    receivers = [open_url(url, f"URL {number} of {origin}") for number, url in enumerate(dict.fromkeys(urls), 1)]
    if event:
        _, target = choose_server(source, environ)
        receivers.append(open_events(target))
    return receivers


def select_monitors(tags: Sequence[str], choice: Choice, env: str) -> Selection:
    """Return the monitors with all `tags`; else the paging ones of the project, or outside one all that page.

    Raises:
        SightlineError: the project does not have the environment.
    """
    env = normalize_tag_value(env)
    if tags:
        description = f"the monitors with {', '.join(tags)}"
        return Selection(
            (normalize_tag(tags[0]),), lambda body: has_tags(body.get("tags") or (), tags), env, description
        )
    if choice.project and not choice.environments:
        choice.project.select(env)  # raises with the names of its environments
    owners = [owner for environment in choice.environments for owner in environment.owners if owner]
    if not owners:
        return Selection(env=env)
    project_tags = tuple(f"sightline_project:{tag_value(owner)}" for owner in owners)
    return Selection(project_tags, description=f"the paging monitors of {', '.join(owners)}")


def _load_state(folder: StateFolder, host: str) -> State:
    state = folder.load(STATE, State)
    if state.host == host:
        return state
    if state.pending or state.incidents or state.outbox:
        why = f"it has open incidents of {state.host}"
        raise SightlineError(
            "the state is that of another server", where=str(folder.path), why=why, help="change --state"
        )
    return State(host=host)


def _print(console: Console, message: Message, *, as_json: bool, is_only_receiver: bool) -> Answer:
    try:
        if as_json:
            console.out(json_text(json.dumps(asdict(message), ensure_ascii=False)) + "\n", end="")
        else:
            console.out_lines(f"{message.title}\n{format_body(message)}\n")
    except OSError as error:
        if is_only_receiver:
            raise
        return Answer(SendResult.REFUSED, str(error.strerror))
    return Answer(SendResult.TAKEN)
