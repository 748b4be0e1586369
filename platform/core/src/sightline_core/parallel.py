"""Runs a function on several items in parallel."""

import threading
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future


def ordered[Item, Result](work: Callable[[Item], Result], items: Sequence[Item], workers: int) -> Iterator[Result]:
    """Yield the result of `work` for each item, in order, from up to `workers` threads.

    After an exception, no further items are started. Running ones are not waited for, so that Ctrl-C ends the
    process at once; a `ThreadPoolExecutor` would wait.
    """
    if workers < 2 or len(items) < 2:
        yield from map(work, items)
        return
    futures: list[Future[Result]] = [Future() for _ in items]
    left = iter(zip(items, futures, strict=True))
    lock, stopped = threading.Lock(), threading.Event()

    def run() -> None:
        while not stopped.is_set():
            with lock:
                item, future = next(left, (None, None))
            if future is None:
                return
            try:
                future.set_result(work(item))  # type: ignore[arg-type]  # both are set if the future is
            except BaseException as error:  # noqa: BLE001 - raised by `future.result()`
                stopped.set()
                future.set_exception(error)

    for _ in range(min(workers, len(items))):
        threading.Thread(target=run, daemon=True).start()
    try:
        for future in futures:
            yield future.result()
    finally:
        stopped.set()
