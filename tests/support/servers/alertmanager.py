"""An Alertmanager, and a webhook that records its notifications."""

import json
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Self

import yaml
from werkzeug import Request, Response

from tests.support.mock_server import MockServer
from tests.support.servers import ports
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server
from tests.support.servers.program import need


class Alertmanager(Server):
    """Serves at `url` within a `with` block.

    Args:
        configuration: Its YAML. Each receiver of a route is the webhook, which appends the bodies that it gets to
            `notifications`, also those of resolved alerts.
        timing: Values such as `{"group_wait": "1s"}`, which replace those of every route.
    """

    def __init__(self, folder: Path, configuration: str, timing: Mapping[str, str] | None = None) -> None:
        address = f"127.0.0.1:{ports.free(1)[0]}"
        command = [need("alertmanager"), "--config.file=alertmanager.yml", f"--web.listen-address={address}"]
        command += ["--storage.path=alertmanager-data", "--cluster.listen-address="]
        super().__init__("alertmanager", command, folder)
        self.url = f"http://{address}"
        self.notifications: list[dict[str, Any]] = []
        self._configuration = yaml.safe_load(configuration)
        _set_timing(self._configuration["route"], timing or {})

    def __enter__(self) -> Self:
        with ExitStack() as stack:
            webhook = stack.enter_context(MockServer(self._record))
            self._configuration["receivers"] = [
                {"name": name, "webhook_configs": [{"url": webhook.url, "send_resolved": True}]}
                for name in sorted(_list_receivers(self._configuration["route"]))
            ]
            self.folder.mkdir(parents=True, exist_ok=True)
            (self.folder / "alertmanager.yml").write_text(json.dumps(self._configuration, indent=2))
            stack.callback(self.close)
            self.start()
            self.until(lambda: ask("GET", f"{self.url}/-/ready").ok)
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def send(self, *alerts: Mapping[str, object]) -> None:
        """Post alerts as Prometheus does: each has `labels`, and perhaps `annotations` and `endsAt`."""
        ask("POST", f"{self.url}/api/v2/alerts", alerts).expect()

    def list_alerts(self) -> list[dict[str, Any]]:
        """Return the alerts that have not ended, as `/api/v2/alerts` has them, also the inhibited ones."""
        return list(ask("GET", f"{self.url}/api/v2/alerts").expect())

    def list_notifications(self, receiver: str) -> list[dict[str, Any]]:
        """Return what a receiver has got, oldest first."""
        return [each for each in self.notifications if each["receiver"] == receiver]

    def wait_for_notifications(self, receiver: str, count: int = 1) -> list[dict[str, Any]]:
        """Wait until a receiver has got at least so many notifications, and return all of them."""
        self.until(lambda: len(self.list_notifications(receiver)) >= count, what=f"notify {receiver}")
        return self.list_notifications(receiver)

    def _record(self, request: Request) -> Response:
        self.notifications.append(request.get_json())
        return Response()


def _list_receivers(route: Mapping[str, Any]) -> set[str]:
    return {route["receiver"]}.union(*map(_list_receivers, route.get("routes") or ()))


def _set_timing(route: dict[str, Any], timing: Mapping[str, str]) -> None:
    route.update(timing)
    for child in route.get("routes", ()):
        _set_timing(child, timing)
