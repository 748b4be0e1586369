"""Creates an object exactly once, even if an answer is lost: before each retry, the object is searched by its mark."""

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError
from sightline_core.http_client.responses import NoAnswerError
from sightline_core.http_client.retry_policy import BROKEN, IDEMPOTENT, RetryPolicy
from sightline_datadog.documents import NATURAL
from sightline_datadog.ownership import Mark, read_mark
from sightline_datadog.sync.endpoints import ENDPOINTS, Call
from sightline_datadog.sync.listing import list_entries
from sightline_datadog.sync.responses import describe_refusal, extract, require_available, require_object_answer

if TYPE_CHECKING:
    from sightline_datadog.transport_protocol import Answer, Transport

MAX_ATTEMPTS = 4
"""The most attempts to create an object."""
_DUPLICATE = ("duplicate", "already exists")


class Writer:
    """Creates, updates and deletes objects; `pause` waits some seconds."""

    def __init__(self, transport: Transport, pause: Callable[[float], None], retry: RetryPolicy | None = None) -> None:
        self._transport = transport
        self._pause = pause
        self._retry = retry or RetryPolicy()

    def create(self, mark: Mark, body: Mapping[str, Any]) -> tuple[str, str]:
        """Create an object with an ownership mark.

        After a server error or a lost answer, the object may exist. The same is true if Datadog refuses a duplicate.
        Then it is searched by its mark first.

        Returns:
            The ID and ""; or "" and why Datadog refused the object.

        Raises:
            SightlineError: Datadog did not answer, or refuses all requests.
        """
        endpoint, what = ENDPOINTS[mark.kind], f"create {mark.kind} {mark.key}"
        title = endpoint.titled(body)
        call = endpoint.create(body)
        for attempt in range(1, MAX_ATTEMPTS + 1):
            answer, failure = self._try(call)
            if answer is not None and not _inconclusive(answer):
                if answer.ok:
                    return extract(answer, lambda body: str(endpoint.unwrap(body)["id"]), what), ""
                existing_id = self._find(mark, title) if _duplicate(answer) else None
                return (existing_id, "") if existing_id else ("", describe_refusal(require_object_answer(answer, what)))
            self._pause(self._retry.backoff(attempt))
            existing_id = self._find(mark, title)
            if existing_id:
                return existing_id, ""
            if attempt == MAX_ATTEMPTS:
                if failure is not None:
                    raise failure
                if answer is not None:
                    require_available(answer, what)
        raise SightlineError(f"cannot {what}", help="push again; finished changes are detected")

    def send(self, call: Call, what: str) -> Answer:
        """Send an update or a deletion, and repeat it after a server error or a lost answer.

        The transport already repeats requests with idempotent methods. The others, such as PATCH, are repeated here,
        because updates and deletions have the same effect if they are sent twice.

        Raises:
            SightlineError: Datadog did not answer, or refuses all requests.
        """
        attempts = 1 if call.method in IDEMPOTENT else MAX_ATTEMPTS
        for attempt in range(1, attempts + 1):
            answer, failure = self._try(call)
            if answer is not None and (not _inconclusive(answer) or attempt == attempts):
                return require_object_answer(answer, what)
            if failure is not None and attempt == attempts:
                raise failure
            self._pause(self._retry.backoff(attempt))
        raise SightlineError(f"cannot {what}", help="push again; finished changes are detected")

    def _try(self, call: Call) -> tuple[Answer | None, NoAnswerError | None]:
        try:
            return self._transport.request(call.method, call.path, query=call.query, body=call.body), None
        except NoAnswerError as error:
            if not error.maybe_done:
                raise
            return None, error

    def _find(self, mark: Mark, title: str) -> str:
        """Return the ID of the object with this mark, or with this name if its kind has no marks; "" if there is none.

        This reads the whole list, because Datadog's search does not find new objects at once.
        """
        endpoint = ENDPOINTS[mark.kind]
        for entry in list_entries(self._transport, mark.kind):
            if "id" not in entry or endpoint.dead(entry):
                continue
            if endpoint.titled(entry) == title if mark.kind in NATURAL else read_mark(mark.kind, entry) == mark:
                return str(entry["id"])
        return ""


def _inconclusive(answer: Answer) -> bool:
    """Whether the request may have been processed although it failed."""
    return answer.status in BROKEN or answer.status >= 500


def _duplicate(answer: Answer) -> bool:
    errors = answer.errors.lower()
    return answer.status == 409 or any(word in errors for word in _DUPLICATE)
