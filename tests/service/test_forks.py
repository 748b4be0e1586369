"""A process may fork while its database is in use, such as for a pool while a relay sends KPIs."""

import subprocess
import sys
from pathlib import Path

import pytest

FORK = """
import os, sys, threading, time
from sqlalchemy import text
from sightline_service.database import Database

database = Database(f"sqlite:///{sys.argv[1]}")
writing = threading.Event()


def write():
    with database.write() as connection:
        connection.execute(text("INSERT INTO fact VALUES (1)"))
        writing.set()
        time.sleep(0.2)


with database.write() as connection:
    connection.execute(text("CREATE TABLE fact (number INTEGER)"))
thread = threading.Thread(target=write)
thread.start()
writing.wait()
child = os.fork()
if not child:
    write()
    os._exit(0)
_, status = os.waitpid(child, 0)
thread.join()
write()
with database.read() as connection:
    print(status, connection.execute(text("SELECT count(*) FROM fact")).scalar_one())
"""


@pytest.mark.slow
def test_a_fork_waits_for_transactions_of_other_threads(tmp_path: Path) -> None:
    """Otherwise SQLite would believe for ever that the child has the lock already, and refuse each write."""
    command = [sys.executable, "-c", FORK, str(tmp_path / "facts.db")]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert (done.stdout, done.stderr) == ("0 3\n", "")
