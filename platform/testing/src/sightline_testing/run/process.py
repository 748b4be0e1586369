"""Runs the user's command as if nothing stood between them, and reads its output on the way."""

import os
import queue
import re
import select
import signal
import subprocess
import termios
import threading
import tty
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, suppress

from sightline_testing.children import start_guard

MAX_LINE_BYTES = 1_000_000
"""Datadog cuts a longer log too."""
_FORWARDED = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2)
_FROM_KEYBOARD = (signal.SIGINT, signal.SIGQUIT)
_ESCAPE_CODE = re.compile(r"\x1b\[[0-?]*[ -/]*[@-~]")
_TAP_COMMENT = re.compile(r"^\s*# (?=\{)")
"""What `node --test` puts before a log in JSON."""
_TEST_NAME = re.compile(
    r"\s*(=== (RUN|PAUSE|CONT|NAME)|--- (PASS|FAIL|SKIP):) "  # go test
    r"|\s*((not )?ok \d+|# Subtest:|[✓✔✕✖▶○]) "  # TAP, node --test, Jest, Mocha and Vitest
    r"|(\[gw\d+\] .*)?[\w./-]+\.py(::| [.sFExX]+ +\[)"  # pytest
    r"|test\w* \([\w.]+\) \.\.\. (ok|FAIL|ERROR|skipped .*)?$"  # unittest and Django
)
"""The lines in which test runners name a test. `TestDeclined` would otherwise feed a monitor of the word `declined`."""
_CHUNK_BYTES = 65536
_LAST_READS = 256
_POLL_S = 0.02


def run_command(words: Sequence[str], environ: Mapping[str, str], take_lines: Callable[[list[str]], None]) -> int:
    """Return the command's exit code, or 128 plus the signal that ended it. Two threads call `take_lines`.

    Raises:
        OSError: it cannot be started.
    """
    has_ended = threading.Event()
    with ExitStack() as cleanup:
        signals = _catch_signals(cleanup)
        # Only our own process group may read the terminal. Without one, a signal can go to the command's whole group.
        group = None
        if not os.isatty(0):
            guard = cleanup.enter_context(start_guard())
            cleanup.callback(guard.kill)  # a daemon that the command leaves behind, such as Gradle's, keeps running
            group = guard.pid
        with ExitStack() as child_ends:
            outputs = []
            # One channel keeps the order of two streams that lead to the same place.
            for stream in (1,) if os.path.sameopenfile(1, 2) else (1, 2):
                own_end, child_end = _open_channel(stream)
                child_ends.callback(os.close, child_end)
                outputs.append(child_end)
                reader = threading.Thread(target=_copy, args=(own_end, stream, take_lines, has_ended), daemon=True)
                reader.start()
                cleanup.callback(reader.join)
            cleanup.callback(has_ended.set)
            process = subprocess.Popen(  # noqa: S603 - the user's own command, without a shell
                words, env=environ, stdout=outputs[0], stderr=outputs[-1], process_group=group
            )
        while process.poll() is None:
            with suppress(queue.Empty):
                _forward(signals.get(timeout=_POLL_S), process, group)
    return process.returncode if process.returncode >= 0 else 128 - process.returncode


def open_standard_streams() -> None:
    """Fill those that are closed (`>&-`), or a socket of the backend would take the place of one."""
    while (descriptor := os.open(os.devnull, os.O_RDWR)) <= 2:
        os.set_inheritable(descriptor, True)  # noqa: FBT003 - it takes no keyword
    os.close(descriptor)


def _catch_signals(cleanup: ExitStack) -> queue.SimpleQueue[int]:
    """Return the queue of the signals from now on. One that is ignored, as by `nohup`, stays so for the command."""
    signals: queue.SimpleQueue[int] = queue.SimpleQueue()
    for number in _FORWARDED:
        if signal.getsignal(number) != signal.SIG_IGN:
            earlier = signal.signal(number, lambda received, _frame: signals.put(received))
            cleanup.callback(signal.signal, number, earlier)
    return signals


def _forward(number: int, process: subprocess.Popen[bytes], group: int | None) -> None:
    with suppress(ProcessLookupError, PermissionError):
        if group is not None and os.getpgid(process.pid) == group:
            os.killpg(group, number)
        elif not (number in _FROM_KEYBOARD and _is_in_foreground(process)):  # else the terminal has sent it too
            process.send_signal(number)


def _is_in_foreground(process: subprocess.Popen[bytes]) -> bool:
    try:
        return os.tcgetpgrp(0) == os.getpgid(process.pid)
    except OSError:
        return False


def _open_channel(stream: int) -> tuple[int, int]:
    """Return the ends of a pipe; for a terminal, those of another terminal, so that the command keeps its colours."""
    if not os.isatty(stream):
        return os.pipe()
    own_end, child_end = os.openpty()
    tty.setraw(child_end)
    termios.tcsetwinsize(child_end, termios.tcgetwinsize(stream))
    return own_end, child_end


def _copy(source: int, stream: int, take_lines: Callable[[list[str]], None], has_ended: threading.Event) -> None:
    """Copy until the channel ends, or the command has ended and a process that it has left behind holds it open."""
    rest = b""
    reads_left = _LAST_READS
    with suppress(OSError):  # the end of a terminal, or a reader such as `head` has gone
        while reads_left:
            is_last = has_ended.is_set()
            if is_last:
                reads_left -= 1
            if select.select([source], [], [], _POLL_S)[0]:
                if not (data := os.read(source, _CHUNK_BYTES)):
                    break
                _write(stream, data)
                *lines, rest = (rest[:MAX_LINE_BYTES] + data).split(b"\n")
                take_lines(_decode(lines))
            elif is_last:
                break
    os.close(source)
    take_lines(_decode([rest]))


def _write(stream: int, data: bytes) -> None:
    while data:
        select.select([], [stream], [])  # Node.js leaves a shared stream non-blocking
        with suppress(BlockingIOError):
            data = data[os.write(stream, data) :]


def _decode(lines: list[bytes]) -> list[str]:
    texts = (_ESCAPE_CODE.sub("", line[:MAX_LINE_BYTES].decode(errors="replace")) for line in lines)
    return [_TAP_COMMENT.sub("", text) for text in texts if text.strip() and not _TEST_NAME.match(text)]
