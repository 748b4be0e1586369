"""Checks, describes and runs the commands and requests of drills."""

import json
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, is_http_url, without_credentials
from sightline_core.loopback import is_loopback
from sightline_core.outputs import shell
from sightline_core.variables import VARIABLE, substitute
from sightline_demo.supervisor import end_group, tail

if TYPE_CHECKING:
    from sightline_demo.interrupt import Interrupt
    from sightline_drills.spec import Action, Request

_HEADER = re.compile(r"[\w!#$%&'*+.^`|~-]+: [\t -~]*", re.ASCII)


@dataclass(frozen=True, slots=True)
class ActionRunner:
    """Runs actions.

    Args:
        folder: the working directory of commands.
        variables: values of `${name}`.
        environ: the environment of commands. It supplies the other variables, whose values are never printed.
        control_shop: runs the text of a `shop` action.
    """

    folder: Path
    variables: Mapping[str, str]
    environ: Mapping[str, str]
    control_shop: Callable[[str], None] | None = None

    def describe(self, action: Action) -> str:
        """Return an action as one line."""
        if action.request:
            return f"{action.request.method} {without_credentials(substitute(action.request.url, self.variables))}"
        return action.shop or shell.command(*substitute(list(action.command or ()), self.variables))

    def check(self, action: Action) -> None:
        """Raise a `SightlineError` if a command or request cannot work, so that no fault starts that cannot end."""
        for name in self._list_environment_names(action):
            if not self.environ.get(name):
                raise SightlineError(
                    f"undefined variable `{name}`", help="set it under `vars:`, by --var or in the environment"
                )
        if action.command:
            program = self._fill(action.command[0])
            if "\0" in "".join(self._fill(list(action.command))):
                raise SightlineError("null character in a command", help="remove it")
            if not shutil.which(self.folder / program if "/" in program else program, path=self.environ.get("PATH")):
                raise SightlineError(
                    f"cannot find the program `{action.command[0]}`",
                    help="install it, or make it executable; a path is relative to this file",
                )
        if request := action.request:
            if not is_http_url(self._fill(request.url)):
                raise SightlineError("invalid URL", help="begin it with http:// or https:// and a host")
            for name, value in request.headers.items():
                if not _HEADER.fullmatch(f"{name}: {self._fill(value)}"):
                    raise SightlineError(f"invalid header `{name}`", help="use one line of ASCII")

    def run(self, action: Action, interrupt: Interrupt) -> None:
        """Run an action; `interrupt` ends a command early.

        Raises:
            SightlineError: it has failed.
        """
        try:
            if action.request:
                self._send(action.request, action.timeout)
            elif action.command:
                self._execute(self._fill(list(action.command)), action.timeout, interrupt)
            elif action.shop and self.control_shop:
                self.control_shop(action.shop)
        except (SightlineError, OSError) as error:
            why = ": ".join(filter(None, (str(error), getattr(error, "why", ""))))
            for name in self._list_environment_names(action):
                why = why.replace(self.environ[name], f"${{{name}}}")
            raise SightlineError(f"`{self.describe(action)}` failed", why=why[:1000]) from None

    def _list_environment_names(self, action: Action) -> list[str]:
        return VARIABLE.findall(substitute(repr(asdict(action)), self.variables))

    def _fill(self, value: Any) -> Any:
        return substitute(substitute(value, self.variables), self.environ)

    def _send(self, request: Request, timeout_s: int) -> None:
        url, body = self._fill(request.url), None
        headers = {name.lower(): self._fill(value) for name, value in request.headers.items()}
        if request.json is not None:
            body = json.dumps(self._fill(request.json), default=str).encode()
            headers.setdefault("content-type", "application/json")
        client = HttpClient(timeout_s=timeout_s, environment_proxy=not is_loopback(url))
        response = client.request(request.method, url, headers=headers, body=body)
        if not response.ok:
            raise SightlineError(f"status {response.status}", why=response.text.strip())

    def _execute(self, argv: list[str], timeout_s: int, interrupt: Interrupt) -> None:
        # A file, since a fault that runs in the background would keep a pipe open.
        with tempfile.NamedTemporaryFile() as output:
            process = subprocess.Popen(  # noqa: S603 - the user's own command, without a shell
                argv,
                cwd=self.folder,
                env=self.environ,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,  # Ctrl-C must not reach the command that ends the fault
            )
            try:
                done = interrupt.wait_until(lambda: process.poll() is not None, timeout=timeout_s, every=0.01)
            finally:
                if process.poll() is None:
                    end_group(process, grace_s=3.0)
            if not done or process.returncode:
                message = f"exit code {process.returncode}" if done else f"no exit within its `timeout`, {timeout_s} s"
                raise SightlineError(message, why=tail(Path(output.name), 5))
