"""A generated company in four scopes, what `replay` finds in each, and workers on a real broker."""

import json
import subprocess
import sys
import time
from contextlib import ExitStack, closing
from pathlib import Path

import msgspec

from sightline_secops.bench.generator import generate
from tests.support.servers.process import Server
from tests.support.waiting import wait_until

SIGHTLINE = str(Path(sys.executable).with_name("sightline"))
ACCOUNT = "111122220000"
SOURCES = {"cloudtrail": "rest", "kubernetes": "cluster", "vault": "vault", "sign-in": "rest"}
"""The scope of each log; `ACCOUNT` has its own."""
PARTITIONS = 4


def write_company(folder, events):
    """Write `SCOPE.jsonl`, and return the source and the line of each record."""
    messages, files = [], {}
    for _, source, record in generate(1, events=events).records():
        messages.append((source, line := msgspec.json.encode(record)))
        scope = "account" if record.get("recipientAccountId") == ACCOUNT else SOURCES[source]
        files.setdefault(scope, []).append(line + b"\n")
    for scope, lines in files.items():
        (folder / f"{scope}.jsonl").write_bytes(b"".join(lines))
    return messages


def replay_scopes(folder):
    """Return the incidents by scope and ID."""
    incidents = {}
    for file in folder.glob("*.jsonl"):
        cluster = ["--cluster=web"] if file.stem == "cluster" else []
        done = subprocess.run(
            [SIGHTLINE, "secops", "replay", file, "--json", *cluster], capture_output=True, check=False
        )
        found = json.loads(done.stdout)["data"]["incidents"]
        assert found, done.stderr
        # Only a replay leaves grave actions in the shadow.
        found = [incident | {"status": "raised"} if incident["grave"] else incident for incident in found]
        incidents |= {(file.stem, incident["id"]): without_origins(incident) for incident in found}
    return incidents


def without_origins(incident):
    return incident | {"timeline": [step | {"origin": ""} for step in incident["timeline"]]}


class Group(ExitStack):
    """New topics, one for each source, and the workers that read them."""

    def __init__(self, broker, folder, name):
        from confluent_kafka.admin import AdminClient, NewTopic

        super().__init__()
        self.broker, self.folder, self.name, self.workers = broker, folder, name, []
        self.topics = {source: f"logs.{name}.{source}" for source in SOURCES}
        self.scopes = [f"--scope=account={ACCOUNT}", "--scope=cluster=web", "--scope=rest=*"]
        self.scopes += [f"--scope=vault=topic:{self.topics['vault']}", f"--cluster=web={self.topics['kubernetes']}"]
        self.client = {"bootstrap.servers": broker.address, "log_level": 0}
        self.admin = AdminClient(self.client)
        for created in self.admin.create_topics([NewTopic(name, PARTITIONS) for name in self.topics.values()]).values():
            created.result()
        self.config = folder / f"{name}.properties"
        self.config.write_text("session.timeout.ms=6000\nheartbeat.interval.ms=1000\ntransaction.timeout.ms=20000\n")

    def send(self, messages):
        """Deal them out, so that no partition has the order of the files."""
        from confluent_kafka import Producer

        producer = Producer(self.client | {"enable.idempotence": True, "queue.buffering.max.messages": 0})
        for number, (source, line) in enumerate(messages):
            producer.produce(self.topics[source], line, partition=number % PARTITIONS)
        assert producer.flush(120) == 0

    def start(self, *options, environment=None):
        """Start a worker with an empty disk."""
        command = [SIGHTLINE, "secops", "watch", *self.topics.values(), "--json", f"--kafka={self.broker.address}"]
        command += [f"--kafka-group={self.name}", f"--kafka-config={self.config}", "--kafka-idle=6s", *options]
        worker = Server("worker", command, self.folder / f"{self.name}-{len(self.workers)}", environment)
        self.workers.append(self.enter_context(closing(worker)))
        worker.start()
        return worker

    def list_revisions(self):
        lines = (line for worker in self.workers for line in worker.log.read_text().split("\n")[:-1])
        return [json.loads(line)["data"] for line in lines if line.startswith('{"')]

    def list_incidents(self):
        """Return the last revisions as `replay_scopes` does."""
        revisions = sorted(self.list_revisions(), key=lambda data: data["incident"]["revision"])
        return {(data["scope"], data["incident"]["id"]): without_origins(data["incident"]) for data in revisions}

    def finish(self, expected, within=200):
        """Wait for these incidents, and a little for any others; then stop the workers."""

        def has_all():
            if self.list_incidents() == expected:
                return True
            assert any(worker.running for worker in self.workers), self.workers[-1].log.read_text()[-2000:]
            return False

        wait_until(has_all, lambda: f"{expected}, not {self.list_incidents()}", deadline_s=within)
        time.sleep(8)
        assert self.list_incidents() == expected
        for worker in self.workers:
            if worker.running:
                worker.stop(60)
            assert worker.code in {0, -9}


def wait_for(worker, text):
    worker.until(lambda: text in worker.log.read_text(), 180, f"print {text}")
