"""`make images` builds every Dockerfile, refuses bad input before it starts, and prints what a Vault spec needs."""

import json
import os
import re
import shutil
import subprocess
import tarfile
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from tests.support.scripts import run_with_cleanup
from tests.support.servers import ports
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server

ROOT = Path(__file__).resolve().parents[2]
SCRIPT = ROOT / ".make/images"
NAMES = re.findall(r'^all="(.*)"$', SCRIPT.read_text(), re.MULTILINE)[0].split()
DOCKERFILES = sorted({*ROOT.glob("[a-z]*/Dockerfile"), *ROOT.glob("platform/*/Dockerfile")})


def run_script(folder: Path, *arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run it where no engine answers and nothing is pulled."""
    environment = {
        **os.environ,
        "DOCKER_HOST": f"unix://{folder}/none",
        "DOCKER_CONFIG": str(folder / "config"),
        "SIGHTLINE_DEBOOTSTRAP": "1",
        "SIGHTLINE_IMAGES_WORK": str(folder / "work"),
        **variables,
    }
    return run_with_cleanup([SCRIPT, *arguments], env=environment)


def test_every_image_is_built_released_and_documented() -> None:
    """A new Dockerfile or service cannot be left out of the script, the release workflow or the manual."""
    assert {ROOT / each for each in re.findall(r"--file (\S+)", SCRIPT.read_text())} == set(DOCKERFILES)
    assert {path.parent.name for path in ROOT.glob("services/*/src")} < set(NAMES)
    (building,) = re.findall(r"\.make/release build .*", (ROOT / ".github/workflows/release.yml").read_text())
    assert "--images" not in building
    assert [name for name in NAMES if f"`{name}`" not in (ROOT / "docs/reference/images.md").read_text()] == []


@pytest.mark.parametrize("dockerfile", DOCKERFILES, ids=lambda path: path.parent.name)
def test_a_fresh_checkout_has_the_folder_of_every_copy(dockerfile: Path) -> None:
    """BuildKit fails on `COPY folder/pattern` without the folder, and git ignores `.docker`."""
    lines = re.findall(r"^COPY (?!--from)(.*) \S+$", dockerfile.read_text(), re.MULTILINE)
    folders = {source.split("/")[0] for line in lines for source in line.split()}
    assert [name for name in folders if "[" not in name and (name == ".docker" or not (ROOT / name).exists())] == []


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["helper"], "unknown image `helper`"),
        (["cart orders"], "unknown image `cart orders`"),
        (["--psuh"], "unknown option `--psuh`"),
        (["--tag"], "--tag needs a value"),
        (["--registry", "--push"], "--registry needs a value"),
        (["--push"], "--push needs a registry"),
        (["--registry=https://registry.example"], "invalid --registry `https://registry.example`"),
        (["--registry", "registry.example/Acme"], "invalid --registry `registry.example/Acme`"),
        (["--tag", "1.0+a"], "invalid --tag `1.0+a`"),
        (["--tag", "one\ntwo"], "invalid --tag `one\ntwo`"),
        (["--platform", "linux/amd64,linux/arm64"], "invalid --platform `linux/amd64,linux/arm64`"),
        (["--save", "LICENSE"], "cannot write to the folder `LICENSE`"),
        (["--layouts", "LICENSE"], "cannot write to the folder `LICENSE`"),
        (["--layouts", "out", "--registry", "registry.example", "--push"], "--push would not push the layouts"),
    ],
)
def test_bad_input_is_refused_before_the_build(tmp_path: Path, arguments: list[str], message: str) -> None:
    """Each mistake is named, with help, and nothing is started or written."""
    done = run_script(tmp_path, *arguments, VERSION="1.2.3", SOURCE_DATE_EPOCH="1")
    assert (done.returncode, done.stdout) == (2, "")
    assert done.stderr.startswith(f"error: {message}\n  = help: ")
    assert not list(tmp_path.iterdir())


@pytest.fixture
def registry(tmp_path: Path) -> Iterator[str]:
    """Serve an empty registry, and give its address."""
    program = shutil.which("docker-registry")
    if (
        program is None
        or os.geteuid() != 0
        or not all(map(shutil.which, ("docker", "dockerd", "debootstrap", "micromamba")))
    ):
        pytest.skip("needs root, micromamba and Debian's docker.io, docker-registry and debootstrap")
    address = f"127.0.0.1:{ports.free(1)[0]}"
    settings = {"version": "0.1", "storage": {"inmemory": {}}, "http": {"addr": address}}
    (tmp_path / "registry.yml").write_text(yaml.safe_dump(settings))
    server = Server("registry", [program, "serve", "registry.yml"], tmp_path)
    try:
        server.start()
        server.until(lambda: ask("GET", f"http://{address}/v2/").ok)
        yield address
    finally:
        server.close()
        shutil.rmtree(tmp_path / "work", ignore_errors=True)


@pytest.mark.slow
@pytest.mark.docker
@pytest.mark.timeout(900)
def test_one_command_pushes_the_helper_and_prints_its_line(tmp_path: Path, registry: str) -> None:
    """The printed digest is the registry's, of the image that was saved, and the spec accepts the line."""
    from sightline_vault.model import read_spec

    out = tmp_path / "my images"
    arguments = ["vault-helper", "--registry", f"{registry}/team/", "--push", "--save", str(out)]
    done = run_script(tmp_path, *arguments, VERSION="1.2.3+4.gabc")
    assert done.returncode == 0, done.stderr
    reference, line = done.stdout.splitlines()
    hub = (ROOT / "platform/vault/clusters/hub.yaml").read_text()
    spec, findings = read_spec(re.sub(r"^helper:\n(  .*\n)+", f"{line}\n", hub, flags=re.MULTILINE), "hub.yaml")
    assert spec is not None, findings
    assert reference == f"{spec.helper.image}:1.2.3-4.gabc@{spec.helper.digest}"

    url = f"http://{registry}/v2/team/sightline-vault-helper"
    accept = {"Accept": "application/vnd.docker.distribution.manifest.v2+json"}
    manifest = ask("GET", f"{url}/manifests/{spec.helper.digest}", headers=accept).expect()
    config = ask("GET", f"{url}/blobs/{manifest['config']['digest']}").expect()["config"]
    assert (config["Entrypoint"], config["User"]) == (["sightline"], "100:1000")
    assert config["Labels"]["org.opencontainers.image.version"] == "1.2.3+4.gabc"
    with tarfile.open(out / "sightline-vault-helper.tar") as archive:
        listing = archive.extractfile("manifest.json")
        assert listing is not None
        assert manifest["config"]["digest"].removeprefix("sha256:") in json.load(listing)[0]["Config"]


def test_compose_pulls_no_image_that_it_can_build() -> None:
    """Compose asks a registry for a service's `image` before it builds, and we own no namespace there."""
    services = yaml.safe_load((ROOT / "docker-compose.yml").read_text())["services"]
    assert [name for name, service in services.items() if {"build", "image"} <= service.keys()] == []


def test_no_script_names_an_image_in_the_namespace_sightline_of_docker_hub() -> None:
    files = [ROOT / "docker-compose.yml", *DOCKERFILES, *filter(Path.is_file, (ROOT / ".make").iterdir())]
    image = re.compile(r"(?:[ =\"]|:-|docker\.io/)sightline/[a-z]")
    assert [file.name for file in files if image.search(file.read_text())] == []


def test_compose_gives_the_backend_its_key_outside_the_list_of_processes() -> None:
    backend = yaml.safe_load((ROOT / "docker-compose.yml").read_text())["services"]["backend"]
    assert "--api-key" not in backend["command"]
    assert backend["environment"]["SIGHTLINE_API_KEY"] == "${SIGHTLINE_API_KEY:-local}"


@pytest.mark.known_harm
def test_compose_gives_the_agent_a_host_name():
    """Without one, Datadog's Agent exits, and nothing reaches Datadog."""
    agent = yaml.safe_load((ROOT / "docker-compose.yml").read_text())["services"]["agent"]
    assert agent["environment"]["DD_HOSTNAME"]
