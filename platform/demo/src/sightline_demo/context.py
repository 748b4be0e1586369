"""The state that the steps of a run share."""

import sys
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_demo.json_client import Api

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_demo.interrupt import Interrupt
    from sightline_demo.options import Options
    from sightline_demo.ports import Ports
    from sightline_demo.supervisor import Completed, RunningProcess, Supervisor

LOCAL = "/api/local/v1"


@dataclass(slots=True)
class RunContext:
    """The processes and addresses of a run, and the results that later steps need.

    Args:
        options: the options of the command.
        console: the output.
        supervisor: runs the processes.
        interrupt: ends every wait.
        ports: the ports of all parts.
        env: the base environment of all processes.
        admin_token: token of the services' fault switches.
        traffic_key: signs synthetic traffic.
        clock: returns monotonic seconds.
        wall: returns Unix seconds.
        deadline: the end of the current step's time limit, by `clock`. Reads are retried until then.
        has_browser: whether journeys could be run.
        accounts: the variables with the accounts of the shop's customers.
    """

    options: Options
    console: Console
    supervisor: Supervisor
    interrupt: Interrupt
    ports: Ports
    env: Mapping[str, str]
    admin_token: str
    traffic_key: str
    clock: Callable[[], float]
    wall: Callable[[], float]
    load: RunningProcess | None = None
    load_started: float = 0.0
    deadline: float = 0.0
    has_browser: bool = False
    accounts: Mapping[str, str] = field(default_factory=dict, repr=False)
    facts: dict[str, Any] = field(default_factory=dict)

    @property
    def backend(self) -> Api:
        """Client of the local backend."""
        return Api(self.ports.url("api"), retry=self._wait_to_retry)

    @property
    def backend_folder(self) -> Path:
        """The backend's data directory, which is kept after the run."""
        return self.folder / "backend"

    @property
    def folder(self) -> Path:
        """The directory of the run."""
        return self.options.folder

    @property
    def log_file(self) -> Path:
        """The log with every check and detail."""
        return self.folder / "logs" / "demo.out"

    def query_backend(self, path: str, **query: str | int | None) -> Any:
        """Return the response of the backend's console API."""
        return self.backend.get(LOCAL + path, **query)

    def link(self, route: str) -> str:
        """Return the URL of a page of the console, such as `/slos/1`."""
        return f"{self.ports.url('api')}/#{route}"

    def sightline(self, *arguments: str, timeout: float, env: Mapping[str, str] | None = None) -> Completed:
        """Run a `sightline` command and return its result.

        Raises:
            SightlineError: it takes longer than `timeout` seconds.
        """
        scratch = self.folder / "commands" / "-".join(arguments[:2])
        return self.supervisor.run(command(*arguments), {**self.env, **(env or {})}, scratch=scratch, timeout=timeout)

    def log(self, text: str) -> None:
        """Add lines to the log of the run."""
        self.log_file.parent.mkdir(exist_ok=True)
        with self.log_file.open("a", encoding="utf-8") as file:
            file.write(f"{text}\n")

    def step(self, title: str) -> None:
        """Print and log the start of a step."""
        self.log(f"==> {title}")
        self.console.step(title)

    def tell(self, text: str) -> None:
        """Print and log a line of the story."""
        self.log(f"    {text}")
        self.console.note(f"    {text}")

    def note(self, text: str) -> None:
        """Log a detail. A terminal shows it until the next line."""
        self.log(f"    {text}")
        self.console.redraw(f"    {text}"[: self.console.width - 1])

    def quote(self, title: str, text: str, *, shown: int) -> None:
        """Log a notification as its receiver gets it, and print its title and the first `shown` lines."""
        lines = [f"│ {line}".rstrip() for line in (title, *text.splitlines())]
        for line in lines[: shown + 1]:
            self.tell(line)
        for line in lines[shown + 1 :]:
            self.log(f"    {line}")

    def _wait_to_retry(self) -> bool:
        self.supervisor.require_alive()
        if self.clock() >= self.deadline:
            return False
        self.note("the backend is slow to answer; trying again")
        self.interrupt.pause(2.0)
        return True


def module(name: str, *arguments: str) -> list[str]:
    """Return the command line that runs a Python module."""
    return [sys.executable, "-P", "-m", name, *arguments]


def command(*arguments: str) -> list[str]:
    """Return the command line of a `sightline` command; works without the script on the PATH."""
    return [sys.executable, "-P", "-c", "from sightline_core.cli import main; main()", *arguments]
