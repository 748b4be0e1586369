"""A Prometheus of either major version, which scrapes and evaluates every second."""

import json
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, Self
from urllib.parse import urlencode, urlsplit

from tests.support.servers import ports
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server
from tests.support.servers.program import need
from tests.support.waiting import DEADLINE_S

PROGRAMS = {2: ("prometheus-2", "promtool-2"), 3: ("prometheus", "promtool")}
"""The server and the promtool of each major version."""
_JOB = "sightline-test-target"


class Prometheus(Server):
    """Serves at `url` within a `with` block. Version 3 also receives OTLP.

    Args:
        history: Samples in the text of OpenMetrics, which must end before now.
        rule_files: Absolute paths, whose last part may have a `*`. After a change of the files, call `reload`.
        targets: URLs of servers whose `/metrics` is scraped. Their series get no `job` or `instance`, so that they
            continue those of the history.
        alertmanager: The URL to which alerts are sent.
        flags: Further options of the program.
        interval_s: The time between evaluations, for rules that take longer than a second.
    """

    def __init__(
        self,
        folder: Path,
        major: int,
        *,
        history: str = "",
        rule_files: Sequence[Path] = (),
        targets: Sequence[str] = (),
        external_labels: Mapping[str, str] | None = None,
        alertmanager: str | None = None,
        flags: Sequence[str] = (),
        interval_s: int = 1,
    ) -> None:
        address = f"127.0.0.1:{ports.free(1)[0]}"
        command = [need(PROGRAMS[major][0]), "--config.file=prometheus.yml", f"--web.listen-address={address}"]
        command += ["--storage.tsdb.path=data", "--storage.tsdb.retention.time=400d", "--web.enable-lifecycle"]
        if major >= 3:
            command.append("--web.enable-otlp-receiver")
        super().__init__("prometheus", [*command, *flags], folder)
        self.major = major
        self.interval_s = interval_s
        self.url = f"http://{address}"
        self.history = history
        self.rule_files = list(rule_files)
        self.targets = list(targets)
        self.external_labels = dict(external_labels or {})
        self.alertmanager = alertmanager

    def __enter__(self) -> Self:
        self.folder.mkdir(parents=True, exist_ok=True)
        if self.history:
            self._backfill()
        try:
            self.start()
        except BaseException:
            self.close()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()
        self.close()

    def start(self) -> None:
        """Start it with the data that it has, and wait until it answers queries."""
        self._write_configuration()
        super().start()
        self.until(lambda: ask("GET", f"{self.url}/-/ready").ok)

    def restart(self) -> None:
        """Stop it and start it again, on the same port."""
        self.stop()
        self.start()

    def reload(self) -> None:
        """Apply changes of the rule files and of this object's attributes. Fails if Prometheus refuses them."""
        self._write_configuration()
        ask("POST", f"{self.url}/-/reload", timeout=DEADLINE_S).expect()

    def query(self, expression: str, at: float | None = None) -> list[tuple[dict[str, str], float]]:
        """Return the labels and the value of each series of an instant vector, now or at a Unix time."""
        parameters = {"query": expression}
        if at is not None:
            parameters["time"] = str(at)
        result = self._get(f"query?{urlencode(parameters)}")["result"]
        return [(series["metric"], float(series["value"][1])) for series in result]

    def list_groups(self) -> list[dict[str, Any]]:
        """Return the rule groups, as `/api/v1/rules` has them."""
        return list(self._get("rules")["groups"])

    def list_failing_rules(self) -> list[str]:
        """Return the file, name and error of each rule whose last evaluation failed."""
        return [
            f"{group['file']}: {rule['name']}: {rule.get('lastError')}"
            for group in self.list_groups()
            for rule in group["rules"]
            if rule["health"] == "err"
        ]

    def list_firing_alerts(self) -> list[dict[str, str]]:
        """Return the labels of each firing alert, without the external labels."""
        return [alert["labels"] for alert in self._get("alerts")["alerts"] if alert["state"] == "firing"]

    def wait_for_scrape(self) -> None:
        """Wait until each target has been scraped. The first scrape comes about five seconds after the start."""
        self.until(lambda: len(self.query("up == 1")) >= len(self.targets), what="scrape its targets")

    def wait_for_alertmanager(self) -> None:
        """Wait until it has found its Alertmanager. An alert that fires earlier is only sent when it is repeated."""
        self.until(lambda: self._get("alertmanagers")["activeAlertmanagers"], what="find its Alertmanager")

    def wait_for_evaluation(self, times: int = 1) -> None:
        """Wait until each group has been evaluated so many times from start to end.

        Groups run independently, so a value needs one evaluation for each group that it passes through.
        """
        # The first evaluation to end may have begun before this call.
        for _ in range(times + 1):
            before = self._list_evaluations()
            self.until(lambda old=before: not old & self._list_evaluations(), what="evaluate each group")

    def _list_evaluations(self) -> set[tuple[str, str, str]]:
        return {(group["file"], group["name"], group["lastEvaluation"]) for group in self.list_groups()}

    def _get(self, path: str) -> Any:
        return ask("GET", f"{self.url}/api/v1/{path}", timeout=DEADLINE_S).expect()["data"]

    def _backfill(self) -> None:
        (self.folder / "history.txt").write_text(self.history)
        # promtool reads the whole text once for each block, and by default a block has two hours.
        command = [need(PROGRAMS[self.major][1]), "tsdb", "create-blocks-from", "--max-block-duration=2000h"]
        command += ["openmetrics", "history.txt", "data"]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr

    def _write_configuration(self) -> None:
        scrape = {
            "job_name": _JOB,
            "honor_labels": True,
            "static_configs": [{"targets": [urlsplit(url).netloc for url in self.targets]}],
            "metric_relabel_configs": [_remove_label("job", _JOB), _remove_label("instance", r"127\.0\.0\.1:\d+")],
        }
        configuration: dict[str, object] = {
            "global": {
                "scrape_interval": "1s",
                "evaluation_interval": f"{self.interval_s}s",
                "external_labels": self.external_labels,
            },
            "rule_files": [str(path) for path in self.rule_files],
            "scrape_configs": [scrape],
        }
        if self.alertmanager:
            receiver = {"static_configs": [{"targets": [urlsplit(self.alertmanager).netloc]}]}
            configuration["alerting"] = {"alertmanagers": [receiver]}
        (self.folder / "prometheus.yml").write_text(json.dumps(configuration, indent=2))


def _remove_label(name: str, pattern: str) -> dict[str, object]:
    return {"source_labels": [name], "regex": pattern, "target_label": name, "replacement": ""}
