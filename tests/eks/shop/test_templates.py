"""The real `vault agent` writes the files that the other tests give to the shop."""

import json
import subprocess

import pytest

from sightline_eks.components import shop
from tests.eks.fleets import environment
from tests.eks.shop.rendering import fill, invent_secret, list_secrets, list_templates
from tests.support.servers import ports
from tests.support.servers.fixtures import require
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server
from tests.support.servers.program import need

pytestmark = pytest.mark.real_servers


def test_the_agent_encodes_each_secret_for_its_file(tmp_path):
    """Quotes, spaces and the signs of a URL survive in each template."""
    require("vault")
    (part,) = shop.build(environment("prod"))
    pods = {each["metadata"]["name"]: each["spec"]["template"] for each in part.manifests["patches.yaml"]}
    templates = {
        tmp_path / name / file: text for name, pod in pods.items() for file, text in list_templates(pod).items()
    }
    address, token = f"127.0.0.1:{ports.free(1)[0]}", "root"
    options = ["-dev", "-dev-no-store-token", f"-dev-root-token-id={token}", f"-dev-listen-address={address}"]
    server = Server("vault", [need("vault"), "server", *options], tmp_path, {"HOME": str(tmp_path)})

    def write(path, key):
        body = {"data": {key: invent_secret(path, key)}}
        return ask("POST", f"http://{address}/v1/{path}", body, headers={"X-Vault-Token": token}).ok

    (tmp_path / "token").write_text(token)
    config = {
        "vault": {"address": f"http://{address}"},
        "auto_auth": {"method": [{"type": "token_file", "config": {"token_file_path": str(tmp_path / "token")}}]},
        "exit_after_auth": True,
        "template": [{"destination": str(file), "contents": text} for file, text in templates.items()],
    }
    (tmp_path / "agent.json").write_text(json.dumps(config))
    try:
        server.start()
        for path, key in {secret for text in templates.values() for secret in list_secrets(text)}:
            server.until(lambda path=path, key=key: write(path, key), what="take a secret")
        command = [need("vault"), "agent", f"-config={tmp_path / 'agent.json'}"]
        done = subprocess.run(
            command, env={"HOME": str(tmp_path)}, check=False, capture_output=True, text=True, timeout=60
        )
        assert done.returncode == 0, done.stdout + done.stderr
    finally:
        server.close()
    assert {file: file.read_text("utf-8") for file in templates} == {
        file: fill(text) for file, text in templates.items()
    }
