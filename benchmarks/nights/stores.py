"""The shop's PostgreSQL and Redis servers."""

import os
import shutil
import signal
import subprocess
from pathlib import Path

import psycopg
import redis
from processes import Address, Process, accepts

DATABASE = "pretix"
"""The name of the database and of its role, and the role's password."""
ACCESS_RULES = "host all postgres 127.0.0.0/8 trust\nhost all all 127.0.0.0/8 password\n"
MAX_CONNECTIONS = 50


def find_postgres_programs() -> Path:
    folders = sorted(Path("/usr/lib/postgresql").glob("*/bin"))
    if not folders:
        raise FileNotFoundError("PostgreSQL is missing: install Debian's package postgresql")
    return folders[-1]


class Postgres:
    """A server with its files in `folder`: a copy of `template`, or else a new cluster."""

    def __init__(self, address: Address, folder: Path, log: Path, template: Path | None) -> None:
        self.address = address
        self.folder = folder
        self.log = log
        self.process: Process | None = None
        self.user = "postgres" if os.geteuid() == 0 else None
        if template:
            shutil.copytree(template, folder)
        else:
            folder.mkdir(mode=0o700)
        if self.user:
            for path in [folder, *folder.rglob("*")]:
                shutil.chown(path, self.user)
        if not template:
            command = [find_postgres_programs() / "initdb", "--no-sync", "-U", "postgres", "-E", "UTF8", folder]
            subprocess.run(command, user=self.user, cwd=folder, check=True, capture_output=True)
        (folder / "pg_hba.conf").write_text(ACCESS_RULES)

    def start(self) -> None:
        """Return when it answers queries."""
        command = [find_postgres_programs() / "postgres", "-D", self.folder, "-F", "-k", "", "-N", MAX_CONNECTIONS]
        self.process = Process([*command, "-h", self.address.host, "-p", self.address.port], self.log, user=self.user)
        self.process.wait_until(self._answers)

    def stop(self) -> None:
        """Shut down without waiting for clients."""
        if self.process:
            self.process.stop(signal.SIGINT)

    def connect(self, user: str = "postgres", database: str = DATABASE) -> psycopg.Connection:
        """Open a connection that commits each statement."""
        host = self.address.host
        port = self.address.port
        return psycopg.connect(host=host, port=port, user=user, password=DATABASE, dbname=database, autocommit=True)

    def run(self, *statements: str, database: str = DATABASE) -> None:
        """Run statements as the administrator."""
        with self.connect(database=database) as connection:
            for statement in statements:
                connection.execute(statement)

    def drop_clients(self) -> None:
        """End the shop's connections."""
        statement = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = %s"
        with self.connect() as connection:
            connection.execute(statement, [DATABASE])

    def _answers(self) -> bool:
        try:
            self.run(database="postgres")
        except psycopg.OperationalError:
            return False
        return True


class Redis:
    """A server that keeps nothing on disk."""

    def __init__(self, program: Path, address: Address, log: Path) -> None:
        self.program = program
        self.address = address
        self.log = log
        self.process: Process | None = None

    def start(self) -> None:
        """Return when it accepts connections."""
        command = [self.program, "--bind", self.address.host, "--port", self.address.port, "--save", ""]
        self.process = Process(command, self.log)
        self.process.wait_until(lambda: accepts(self.address))

    def stop(self) -> None:
        """Shut down, which loses the data."""
        if self.process:
            self.process.stop()

    def run(self, *command: object) -> None:
        """Run a command as the administrator."""
        with redis.Redis(self.address.host, self.address.port, socket_timeout=30) as client:
            client.execute_command(*command)
