"""Send notifications to a webhook, in order and with retries, in a separate thread."""

import contextlib
import json
import queue
import threading
import time
from collections.abc import Callable
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, find_origin, is_http_url
from sightline_core.http_client.retry_policy import RetryPolicy, no_jitter
from sightline_local.config.group_states import Event, GroupStates

if TYPE_CHECKING:
    from sightline_local.evaluator.webhook_payload import Notification

TIMEOUT_S = 5.0
RETRY = RetryPolicy(
    attempts=3,
    longest_s=4.0,
    statuses=frozenset(range(300, 600)),
    methods=frozenset({"POST"}),  # a duplicate notification is better than a lost one
    random=no_jitter,
)
MAX_QUEUED = 1000


class Webhook:
    """Sends notifications to one URL. A notification that cannot be delivered is recorded as an event.

    `address` is the backend's own, for links. With `only_addressed`, notifications without a recipient are left out.
    """

    def __init__(
        self,
        url: str,
        group_states: GroupStates,
        *,
        address: str = "",
        only_addressed: bool = False,
        pause: Callable[[float], None] = time.sleep,
    ) -> None:
        if not is_http_url(url):
            raise ValueError("it is not an http:// URL")
        self._url = url
        self._address = address
        self._only_addressed = only_addressed
        self._group_states = group_states
        # Some receivers respond with a redirect to a result page.
        self._http = HttpClient(timeout_s=TIMEOUT_S, retry=RETRY, redirects=5, environment_proxy=True, sleep=pause)
        self._queue: queue.Queue[Notification | None] = queue.Queue(MAX_QUEUED)
        self._thread = threading.Thread(target=self._deliver, name="webhook", daemon=True)
        self._thread.start()

    def __call__(self, notification: Notification) -> None:
        """Queue a notification. If the queue is full, record it as an event."""
        if self._only_addressed and not notification.recipients:
            return
        try:
            self._queue.put_nowait(notification)
        except queue.Full:
            self._record_failure(notification, f"{MAX_QUEUED} notifications are already queued")

    def stop(self) -> None:
        """Send the queued notifications, then stop."""
        with contextlib.suppress(queue.Full):
            self._queue.put(None, timeout=TIMEOUT_S)
        self._thread.join(timeout=RETRY.attempts * TIMEOUT_S)

    def _deliver(self) -> None:
        while (notification := self._queue.get()) is not None:
            error = self._post(notification)
            if error:
                self._record_failure(notification, error)

    def _post(self, notification: Notification) -> str:
        body = json.dumps(notification.as_data(self._address)).encode()
        try:
            response = self._http.request("POST", self._url, body=body, headers={"content-type": "application/json"})
        except SightlineError as error:
            return error.why or error.message
        return "" if response.ok else f"status {response.status}"

    def _record_failure(self, notification: Notification, why: str) -> None:
        # The path of a chat's webhook is its secret.
        title = f"Webhook failed: {find_origin(self._url)}"
        text = f"{notification.title}: {why}"
        self._group_states.add_event(Event(int(time.time() * 1000), title, text, "webhook", notification.monitor_id))
