"""Sends the messages of the outbox to every receiver, in their order, until each has arrived."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from itertools import zip_longest

from sightline_datadog.intake import Answer, SendResult
from sightline_investigation.watch.model import QueuedMessage
from sightline_investigation.watch.receivers import Receiver

MAX_MESSAGES = 1000
"""A receiver that never answers must not fill the memory; the oldest messages are then dropped."""
_FIRST_PAUSE_S = 5
_MAX_PAUSE_S = 300


@dataclass(slots=True)
class Sender:
    """Delivers messages. A receiver that fails is tried less and less often, and does not hold up the others.

    Attributes:
        save: stores the outbox; it is called after each delivery, so that a crash repeats only one.
        failing: the names of the receivers whose last delivery failed.
    """

    receivers: Sequence[Receiver]
    save: Callable[[], None]
    warn: Callable[[str], None]
    failing: set[str] = field(default_factory=set)
    _pauses: dict[str, tuple[float, float]] = field(default_factory=dict)

    def deliver(self, outbox: list[QueuedMessage], now_s: float, is_stopped: Callable[[], bool]) -> None:
        """Send what can be sent, and remove the messages that all receivers have."""
        everyone = {receiver.id for receiver in self.receivers}
        for receiver in self.receivers:
            lacking = [queued for queued in outbox if receiver.id not in queued.delivered]
            for queued, following in zip_longest(lacking, lacking[1:]):
                if receiver.id in queued.delivered:
                    continue
                if is_stopped() or not self._send(receiver, queued, following, now_s):
                    break
                queued.delivered.add(receiver.id)
                outbox[:] = [waiting for waiting in outbox if not waiting.delivered >= everyone]
                self.save()
        waiting = [queued for queued in outbox if not queued.delivered >= everyone]
        if len(waiting) > MAX_MESSAGES:
            self.warn(f"dropped the oldest {len(waiting) - MAX_MESSAGES} of the messages that are not delivered")
        outbox[:] = waiting[-MAX_MESSAGES:]

    def _send(self, receiver: Receiver, queued: QueuedMessage, following: QueuedMessage | None, now_s: float) -> bool:
        """Return whether the receiver is done with the message."""
        pause_s, retry_at = self._pauses.get(receiver.id, (0, 0))
        if now_s < retry_at:
            return False
        answer = receiver.send(queued.message)
        if following and pause_s >= _MAX_PAUSE_S and answer.outcome is SendResult.AWAY and not answer.wait_s:
            answer = self._try_following(receiver, queued, following) or answer
        if answer.outcome is SendResult.TAKEN:
            self.failing.discard(receiver.name)
        else:
            self.failing.add(receiver.name)
            if answer.outcome is not SendResult.REFUSED:
                pause_s = min(max(2 * pause_s, _FIRST_PAUSE_S, answer.wait_s), _MAX_PAUSE_S)
                self._pauses[receiver.id] = (pause_s, now_s + pause_s)
                self.warn(f"{receiver.name}: {answer.why}; the message is kept, and sent again in {pause_s:.0f} s")
                return False
            # It would be refused again, and hold up all later ones.
            self.warn(f"{receiver.name}: {answer.why}; message {queued.message.id} is not sent there again")
        self._pauses.pop(receiver.id, None)
        return True

    def _try_following(self, receiver: Receiver, queued: QueuedMessage, following: QueuedMessage) -> Answer | None:
        """Return the last answer to a message that keeps failing, if the receiver takes the next one.

        Apprise does not say whether a service is down or refuses the message.
        """
        if receiver.send(following.message).outcome is not SendResult.TAKEN:
            return None
        following.delivered.add(receiver.id)
        self.save()
        answer = receiver.send(queued.message)
        return answer if answer.outcome is SendResult.TAKEN else replace(answer, outcome=SendResult.REFUSED)
