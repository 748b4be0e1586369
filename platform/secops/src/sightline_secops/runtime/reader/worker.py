"""The second process: `python -m sightline_secops.runtime.reader.worker DESCRIPTOR`. It writes no file."""

import os
import pickle
import queue
import signal
import socket
import sys
import threading
import traceback
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace
from io import BufferedIOBase
from typing import Any

from sightline_core.garbage_collector import collect_rarely
from sightline_secops.events.counts import Rejected
from sightline_secops.events.stream import EventStream
from sightline_secops.runtime.reader.messages import MAX_REJECTED_RECORDS, Report, Request, receive, send


def main() -> None:
    """Reply to requests until the first process ends."""
    # Ctrl-C and service managers signal both processes. The first decides when to stop, and still needs a snapshot.
    # Unlike a blocked or ignored signal, a handler is not passed on to a `credential_process` of AWS.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: None)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, (signal.SIGINT, signal.SIGTERM))
    channel = socket.socket(fileno=int(sys.argv[1]))
    channel.set_inheritable(False)
    requests: queue.SimpleQueue[Any] = queue.SimpleQueue()
    threading.Thread(target=_listen, args=(channel.makefile("rb"), requests.put)).start()
    replies: queue.Queue[object] = queue.Queue()
    threading.Thread(target=_answer, args=(channel.makefile("wb"), replies)).start()
    try:
        with collect_rarely():
            for reply in _guard(_reply(requests.get)):
                replies.put(reply)
        replies.join()
    finally:
        os._exit(1)  # a normal exit would wait for the threads, and the first process for this one


def _answer(pipe: BufferedIOBase, replies: queue.Queue[object]) -> None:
    """Send replies. A batch is larger than the socket's buffer, and reading must not wait until it is taken."""
    try:
        with suppress(OSError):
            while True:
                send(pipe, replies.get())
                replies.task_done()
    finally:
        os._exit(1)


def _listen(pipe: BufferedIOBase, put: Callable[[object], None]) -> None:
    """Pass requests on. The socket closes however the first process ends, and this one may then be waiting for logs."""
    try:
        with suppress(EOFError):
            while True:
                put(receive(pipe))
    finally:
        os._exit(0)


def _reply(take: Callable[[], Any]) -> Iterator[Report | bytes]:
    rejected: deque[Rejected] = deque(maxlen=MAX_REJECTED_RECORDS)
    stream = EventStream(**take()._asdict(), reject=rejected.append)
    batches, events = stream.read_packed(), None
    while True:
        counts = replace(stream.counts)  # the next batch may be read before this one is sent
        empty = stream.list_empty()
        yield Report(events, counts, stream.watermark, stream.problem, stream.without_events, empty, list(rejected))
        rejected.clear()
        while take() is Request.SNAPSHOT:
            yield stream.snapshot()
        events = next(batches, None)


def _guard(replies: Iterator[object]) -> Iterator[object]:
    """Yield the replies, and an exception as the last one."""
    try:
        yield from replies
    except Exception as error:  # noqa: BLE001 - the first process raises it
        try:
            failure = pickle.loads(pickle.dumps(error))  # noqa: S301 - it was just written
        except Exception:  # noqa: BLE001 - its class decides what pickle raises
            failure = RuntimeError(f"{type(error).__name__}: {error}")
        failure.add_note("In the process that reads the logs:\n" + "".join(traceback.format_exception(error)))
        yield failure


if __name__ == "__main__":
    main()
