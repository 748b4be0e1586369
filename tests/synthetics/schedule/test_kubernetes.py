"""`sightline journeys kubernetes`, and the other files that start a runner."""

import base64
from pathlib import Path
from typing import Any

import click
import pytest
import yaml

from sightline_core.cli import run
from sightline_synthetics.commands.serve import serve

ROOT = Path(__file__).parents[3]
IMAGE = f"registry.example.com/journeys:1@sha256:{'a' * 64}"
JOURNEY = (
    'from sightline_synthetics.journeys import journey\r\n@journey("home")\r\n'
    'def home(page):\r\n    page.goto("/")  # ::error ##[x] \t\r\n'
)
SEVERAL = ("--replicas=3", "--database-secret=db", "--secret=keys", "--file-secret=tls", "--env=DD_SITE=datadoghq.eu")


@pytest.fixture
def command(tmp_path: Path) -> list[str]:
    (tmp_path / "in").mkdir()
    (tmp_path / "in/home.py").write_bytes(JOURNEY.encode())
    return ["journeys", "kubernetes", f"--dir={tmp_path / 'in'}", f"--image={IMAGE}", "--target=https://example.com"]


def read(text: str) -> dict[str, Any]:
    return {each["kind"]: each for each in yaml.safe_load_all(text)}


def parse(arguments: list[str]) -> dict[str, Any]:
    assert arguments[0] == "serve"
    with click.Context(serve) as context:
        serve.parse_args(context, arguments[1:])
        return context.params


@pytest.mark.parametrize("more", [(), SEVERAL])
def test_the_manifests_have_no_findings(
    command: list[str], more: tuple[str, ...], tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert run([*command, *more, "--location=eu", "home"]) == 0
    text = capsys.readouterr().out
    (tmp_path / "out.yaml").write_text(text)
    assert run(["kube", "check", "--strict", "--profile=restricted", str(tmp_path / "out.yaml")]) == 0
    objects = read(text)
    assert objects["ConfigMap"]["data"] == {"home.py": JOURNEY}
    (container,) = objects["StatefulSet"]["spec"]["template"]["spec"]["containers"]
    given = parse(container["args"])
    assert (given["names"], given["location"], given["target"]) == (("home",), "eu", "https://example.com")
    assert ("SIGHTLINE_JOURNEYS_DATABASE" in text, "PodDisruptionBudget" in objects) == (bool(more), bool(more))


def test_files_keep_their_paths_and_secrets_stay_out(
    command: list[str], tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    files = {
        "pages/cart page.py": b"X = 1\n",
        "upload.bin": b"\xff\x00",
        "client.pem": b"-----BEGIN EC PRIVATE KEY-----\nplanted",
        "cookies.json": b"planted",
        ".env": b"planted",
    }
    (tmp_path / "in/pages").mkdir()
    for name, content in files.items():
        (tmp_path / "in" / name).write_bytes(content)
    assert run([*command, "--include=*.bin", "--env=NOTE=$(HOME)"]) == 0
    out, err = capsys.readouterr()
    assert "planted" not in out
    assert "private keys are left out: client.pem" in err
    assert "left out: cookies.json" in err
    objects = read(out)
    pod = objects["StatefulSet"]["spec"]["template"]["spec"]
    keys = {item["path"]: item["key"] for item in pod["volumes"][0]["projected"]["sources"][0]["configMap"]["items"]}
    assert objects["ConfigMap"]["data"][keys["pages/cart page.py"]] == "X = 1\n"
    assert base64.b64decode(objects["ConfigMap"]["binaryData"][keys["upload.bin"]]) == files["upload.bin"]
    assert {"name": "NOTE", "value": "$$(HOME)"} in pod["containers"][0]["env"]


@pytest.mark.parametrize(
    ("option", "file", "said"),
    [
        ("--replicas=2", "", "several runners need PostgreSQL"),
        ("--env=DD_API_KEY=planted", "", "refused to write a secret"),
        ("--target=https://me:planted@example.com", "", "URL with credentials"),
        ("--env=DD_SITE=datadog.eu", "", "did you mean `datadoghq.eu`"),
        ("--env=DD_HOST=api.datadog.eu", "", "did you mean `datadoghq.eu`"),
        ("--name=Web", "", "lower-case"),
        ("--location=EU West", "", "lower-case"),
        ("hom", "", "did you mean `home`"),
        ("home", "import (", "SYN001"),
        pytest.param("home", "#" * 2**20, "too large for a ConfigMap", id="large"),
    ],
)
def test_what_would_not_work_is_refused(
    *, command: list[str], option: str, file: str, said: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "in/other.py").write_text(file)
    assert run([*command, option]) == 2
    out, err = capsys.readouterr()
    assert (out, said in err, "planted" in err) == ("", True, False)


def test_compose_gives_serve_what_it_takes() -> None:
    service = yaml.safe_load((ROOT / "docker-compose.yml").read_text())["services"]["journeys"]
    given = parse(service["command"])
    assert f"./synthetics/journeys:{given['directory']}:ro" in service["volumes"]
    assert f"http://{given['listen']}/healthz" in service["healthcheck"]["test"][-1]
    assert int(service["stop_grace_period"].removesuffix("s")) > given["grace_s"]
    assert '"sightline", "journeys"]' in (ROOT / service["build"]["dockerfile"]).read_text()
