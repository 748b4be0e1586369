"""Sends the messages of the outbox to every receiver, in their order, until each has arrived."""

import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import Future
from dataclasses import dataclass, field, replace

from sightline_datadog.intake import Answer, SendResult
from sightline_investigation.watch.model import QueuedMessage
from sightline_investigation.watch.receivers import Receiver
from sightline_investigation.watch.webhooks import TIMEOUT_S

MAX_MESSAGES = 1000
"""A receiver that never answers must not fill the memory; the oldest messages are then dropped."""
_FIRST_PAUSE_S = 5
_UNANSWERED_PAUSE_S = 60
_MAX_PAUSE_S = 300
_MAX_ASKED_PAUSE_S = 3600
_MAX_SENDING_S = 300  # an answer that comes byte by byte evades the client's time-out
_NO_PAUSE = (0.0, -1.0)  # its length, and its start

_Answers = list[tuple[QueuedMessage, Answer]]


@dataclass(frozen=True, slots=True)
class _Sending:
    queued: QueuedMessage
    began_s: float
    answers: Future[_Answers] = field(default_factory=Future)


@dataclass(slots=True)
class Sender:
    """Delivers messages. A receiver that fails is tried less and less often.

    Each receiver gets one message at a time, in a thread, so it holds up nothing else. Only the caller's thread
    changes and saves the outbox, so the state is never saved in the middle of a poll.

    Attributes:
        save: stores the outbox; it is called after each delivery, so that a crash repeats only one.
        failing: the names of the receivers whose last delivery failed.
    """

    receivers: Sequence[Receiver]
    save: Callable[[], None]
    warn: Callable[[str], None]
    failing: set[str] = field(default_factory=set)
    _pauses: dict[str, tuple[float, float]] = field(default_factory=dict)
    _sendings: dict[Receiver, _Sending] = field(default_factory=dict)
    _answered: threading.Event = field(default_factory=threading.Event)

    def deliver(self, outbox: list[QueuedMessage], now_s: float, is_stopped: Callable[[], bool]) -> None:
        """Take the answers that have come, remove what all receivers have, and begin to send more. It never waits."""
        self._answered.clear()
        everyone = {receiver.id for receiver in self.receivers}
        answers = [(receiver, *pair) for receiver in list(self._sendings) for pair in self._collect(receiver, now_s)]
        for receiver, queued, answer in answers:
            self._record(receiver, queued, answer, now_s)
        waiting = [queued for queued in outbox if not queued.delivered >= everyone]
        if len(waiting) > MAX_MESSAGES:
            self.warn(f"dropped the oldest {len(waiting) - MAX_MESSAGES} of the messages that are not delivered")
        outbox[:] = waiting[-MAX_MESSAGES:]
        if answers:
            self.save()
        for receiver in self.receivers:
            if receiver not in self._sendings and not is_stopped():
                self._begin(receiver, outbox, now_s)

    def wait(self, timeout_s: float) -> None:
        """Wait until `deliver` has an answer to take."""
        self._answered.wait(timeout_s)

    def finish(self, outbox: list[QueuedMessage], now_s: float, is_stopped: Callable[[], bool]) -> None:
        """Deliver until no message is on its way, or a receiver's time-out has passed."""
        end = time.monotonic() + TIMEOUT_S
        self.deliver(outbox, now_s, is_stopped)
        while self._sendings and (left_s := end - time.monotonic()) > 0:
            self.wait(left_s)
            self.deliver(outbox, now_s, is_stopped)

    def _begin(self, receiver: Receiver, outbox: Sequence[QueuedMessage], now_s: float) -> None:
        pause_s, paused_at = self._pauses.get(receiver.id, _NO_PAUSE)
        lacking = [queued for queued in outbox if receiver.id not in queued.delivered]
        # A clock that is set back ends the pause.
        if not lacking or paused_at <= now_s < paused_at + max(pause_s, receiver.gap_s):
            return
        following = lacking[1] if len(lacking) > 1 and pause_s >= _MAX_PAUSE_S else None
        sending = _Sending(lacking[0], now_s)
        self._sendings[receiver] = sending
        threading.Thread(target=self._run, args=(receiver, sending, following), daemon=True).start()

    def _run(self, receiver: Receiver, sending: _Sending, following: QueuedMessage | None) -> None:
        try:
            sending.answers.set_result(_send(receiver, sending.queued, following))
        except Exception as error:  # noqa: BLE001 - `deliver` raises it
            sending.answers.set_exception(error)
        self._answered.set()

    def _collect(self, receiver: Receiver, now_s: float) -> _Answers:
        sending = self._sendings[receiver]
        if sending.answers.done():
            return self._sendings.pop(receiver).answers.result()
        if now_s < sending.began_s + _MAX_SENDING_S:
            return []
        del self._sendings[receiver]
        return [(sending.queued, Answer(SendResult.UNKNOWN, f"no response: timeout after {_MAX_SENDING_S} s"))]

    def _record(self, receiver: Receiver, queued: QueuedMessage, answer: Answer, now_s: float) -> None:
        """Note that the receiver is done with a message, or when to send it again."""
        if answer.outcome is SendResult.TAKEN:
            self.failing.discard(receiver.name)
        else:
            self.failing.add(receiver.name)
            if plan := self._plan_repeat(receiver, queued, answer, now_s):
                self.warn(f"{receiver.name}: {answer.why}; {plan}")
                return
            self.warn(f"{receiver.name}: {answer.why}; message {queued.message.id} is not sent there again")
        queued.delivered.add(receiver.id)
        self._pauses[receiver.id] = (0, now_s)

    def _plan_repeat(self, receiver: Receiver, queued: QueuedMessage, answer: Answer, now_s: float) -> str:
        """Return when a message is sent again; nothing if it would only be refused again, or be another duplicate."""
        if answer.outcome is SendResult.REFUSED:
            return ""
        if answer.outcome is SendResult.AWAY or answer.status:
            return f"the message is kept, and sent again in {self._pause(receiver, answer.wait_s, now_s):.0f} s"
        if receiver.id in queued.unanswered:
            return ""
        queued.unanswered.add(receiver.id)
        pause_s = self._pause(receiver, _UNANSWERED_PAUSE_S, now_s)
        return f"the message may have arrived, and is sent once more in {pause_s:.0f} s"

    def _pause(self, receiver: Receiver, asked_s: float, now_s: float) -> float:
        """Leave a receiver alone for twice as long as the last time, or as long as it asks. Return the seconds."""
        last_s, _ = self._pauses.get(receiver.id, _NO_PAUSE)
        pause_s = max(min(2 * last_s, _MAX_PAUSE_S), _FIRST_PAUSE_S, min(asked_s, _MAX_ASKED_PAUSE_S))
        self._pauses[receiver.id] = (pause_s, now_s)
        return pause_s


def _send(receiver: Receiver, queued: QueuedMessage, following: QueuedMessage | None) -> _Answers:
    """Send a message. If it fails, `following` shows whether the receiver is down, or refuses only that message."""
    answer = receiver.send(queued.message)
    if following is None or answer.outcome is not SendResult.AWAY or answer.wait_s:
        return [(queued, answer)]
    other = receiver.send(following.message)
    if other.outcome is not SendResult.TAKEN:
        return [(following, other)]
    answer = receiver.send(queued.message)
    if answer.outcome is SendResult.AWAY and not answer.wait_s:
        answer = replace(answer, outcome=SendResult.REFUSED)
    return [(following, other), (queued, answer)]
