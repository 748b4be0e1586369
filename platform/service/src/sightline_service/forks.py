"""Lets a process fork while its databases are open, such as for a pool.

SQLite's locks would be wrong in the child if a connection were open at the fork: it reports `database is locked`, or
damages the file. So connections are closed before. Those to a server stay the parent's, and the child opens its own.
"""

import os
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Protocol
from weakref import WeakSet

MAX_WAIT_S = 5.0
"""How long a fork waits for other threads to end their transactions."""


class Forkable(Protocol):
    """A database that takes part."""

    def before_fork(self) -> None:
        """Called while no other thread uses a connection."""
        ...

    def after_fork_in_child(self) -> None:
        """Called in the child, before anything else of the program runs there."""
        ...


class _Gate:
    def __init__(self) -> None:
        self.databases: WeakSet[Forkable] = WeakSet()
        self._changed = threading.Condition()
        self._users: Counter[int] = Counter()

    @contextmanager
    def use(self) -> Iterator[None]:
        """Let no fork happen in the block, except in its own thread."""
        thread = threading.get_ident()
        with self._changed:
            self._users[thread] += 1
        try:
            yield
        finally:
            with self._changed:
                self._users[thread] -= 1
                if not self._users[thread]:
                    del self._users[thread]
                self._changed.notify_all()

    def before(self) -> None:
        self._changed.acquire()  # until the fork is over
        own = {threading.get_ident()}
        self._changed.wait_for(lambda: self._users.keys() <= own, MAX_WAIT_S)
        for database in list(self.databases):
            database.before_fork()

    def after_in_parent(self) -> None:
        self._changed.release()

    def after_in_child(self) -> None:
        own = threading.get_ident()
        self._users = Counter({own: self._users[own]} if own in self._users else {})
        self._changed = threading.Condition()
        for database in list(self.databases):
            database.after_fork_in_child()


_gate = _Gate()
use = _gate.use
os.register_at_fork(before=_gate.before, after_in_parent=_gate.after_in_parent, after_in_child=_gate.after_in_child)


def register(database: Forkable) -> None:
    """Include a database, for as long as it exists."""
    _gate.databases.add(database)
