"""One real Vault server, by whatever configuration it is given."""

import signal
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from tests.support.servers.json_requests import Answer, ask
from tests.support.servers.process import Server
from tests.support.servers.program import need

if TYPE_CHECKING:
    from sightline_vault.testing import Site


class VaultNode:
    """A server at a site. `configuration` is its file's text, HCL or JSON (both are one language to Vault)."""

    def __init__(self, site: Site, configuration: str, environment: Mapping[str, str] | None = None) -> None:
        self.site = site
        self.configuration = configuration
        self._file = site.folder / ("server.json" if configuration.lstrip().startswith("{") else "server.hcl")
        command = [need("vault"), "server", f"-config={self._file}"]
        self.server = Server(site.name, command, site.folder, environment)

    def start(self) -> None:
        """Write the configuration and start; the server answers, sealed or not, a little later."""
        self.site.data.mkdir(parents=True, exist_ok=True)
        self._file.touch(mode=0o600)
        self._file.write_text(self.configuration)
        self.server.start()

    def answering(self) -> None:
        """Wait until it answers at all.

        Raises:
            SightlineError: It ended; with the end of its log.
        """
        self.server.until(self.health, what="answer")

    def kill(self) -> None:
        """End it like a power cut."""
        self.server.kill()

    def stop(self) -> None:
        """End it in order: a leader steps down first."""
        self.server.stop()

    def reload(self) -> None:
        """Have it read its certificates anew."""
        self.server.signal(signal.SIGHUP)

    def ask(self, method: str, path: str, body: object = None, *, token: str = "", timeout: float = 10) -> Answer:
        """Ask this server, checking its certificate; a standby forwards to the leader. `path` is without `/v1/`.

        Raises:
            OSError: It does not answer.
        """
        headers = {"X-Vault-Token": token} if token else {}
        address = f"{self.site.api}/v1/{path}"
        return ask(method, address, body, headers=headers, ca=self.site.ca, timeout=timeout)

    def health(self) -> dict[str, Any]:
        """Return `sys/health`: `initialized`, `sealed`, `standby`, …, whatever its status says.

        Raises:
            OSError: It does not answer.
        """
        told: dict[str, Any] = self.ask("GET", "sys/health", timeout=3).json
        return told

    @property
    def leads(self) -> bool:
        """Whether it is the active node; False where it does not answer."""
        try:
            told = self.health()
        except OSError:
            return False
        return bool(told.get("initialized")) and not told.get("sealed") and not told.get("standby")
