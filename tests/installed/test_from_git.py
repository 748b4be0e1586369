"""What the README tells to type first works on a machine that has nothing but Python and git."""

import hashlib
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.installed.versions import check_version

ROOT = Path(__file__).resolve().parents[2]
ADDRESS = "ADDRESS"
SPEC = (ROOT / "slo/specs/shop/payments.yaml").read_text()
COMMANDS = re.findall(
    rf"^(?:uv|pip|uvx) [^\[\n]*{ADDRESS}.*$", (ROOT / "docs/start/install.md").read_text(), re.MULTILINE
)

pytestmark = [pytest.mark.slow, pytest.mark.timeout(300)]


class Machine:
    """An empty home, a virtual environment that pip made, and a folder with one spec; the repository is a clone."""

    def __init__(self, folder: Path, *venv_options: str) -> None:
        self.folder = folder / "work"
        self.folder.mkdir()
        (self.folder / "payments.yaml").write_text(SPEC)
        self.clone = folder / "sightline"
        subprocess.run(["git", "clone", "--quiet", str(ROOT), str(self.clone)], check=True)
        subprocess.run([sys.executable, "-m", "venv", *venv_options, str(folder / "venv")], check=True)
        (folder / "venv/bin/uv").symlink_to(Path(sys.executable).parent / "uv")
        (folder / "venv/bin/uvx").symlink_to(Path(sys.executable).parent / "uvx")
        path = f"{folder}/home/.local/bin:{folder}/venv/bin:/usr/bin:/bin"
        kept = {name: value for name, value in os.environ.items() if name.startswith(("PIP_", "SSL_", "UV_DEFAULT"))}
        if index := os.environ.get("PIP_INDEX_URL"):
            kept["UV_DEFAULT_INDEX"] = index
        self.environment = {**kept, "HOME": f"{folder}/home", "PATH": path, "UV_PYTHON_DOWNLOADS": "never"}

    def run(self, command: str, **more: str) -> subprocess.CompletedProcess[str]:
        """Run a line of a shell in the folder with the spec."""
        line = command.replace(ADDRESS, f"file://{self.clone}")
        return subprocess.run(
            ["bash", "-ec", line],
            cwd=self.folder,
            env=self.environment | more,
            capture_output=True,
            text=True,
            check=False,
        )


@pytest.fixture
def machine(tmp_path: Path) -> Machine:
    return Machine(tmp_path)


@pytest.mark.costly
def test_the_readme_shows_what_its_commands_print(tmp_path):
    """The install line in a clone; then, in an empty folder, from `init` to an empty plan."""
    machine = Machine(tmp_path, "--without-pip")  # the line makes its own environment
    readme = (ROOT / "README.md").read_text()
    (install,) = re.findall(r"^python3 -m venv .*$", readme, re.MULTILINE)
    done = machine.run(f"cd {machine.clone}; {install} --no-compile")  # most modules are never imported
    assert done.returncode == 0, done.stderr
    check_version(machine.run(f"{install.split(' && ')[1]}; sightline --version").stdout, machine.clone)
    (machine.folder / "payments.yaml").unlink()
    shown = re.findall(r"^\$ (.*)\n((?:[^$`].*\n)*)", readme, re.MULTILINE)
    assert [line.split()[1] for line, _ in shown] == ["init", "check", "plan"]
    steps = [*shown, ("sightline push --yes", "created dashboard"), ("sightline plan", "0 to delete, 6 unchanged")]
    from tests.slo.backend import Backend  # needs pytest-httpserver, which an extra alone does not bring

    backend = Backend.start(tmp_path / "data")
    try:
        for (line, output), code in zip(steps, (0, 0, 1, 0, 0), strict=True):
            done = machine.run(f"{install.split(' && ')[1]}; {line} 2>&1", DD_HOST=backend.address)
            assert output.replace("http://127.0.0.1:4280", backend.address) in done.stdout
            assert done.returncode == code
    finally:
        backend.stop()


@pytest.mark.long
@pytest.mark.parametrize("command", COMMANDS, ids=lambda line: " ".join(shlex.split(line)[:2]))
def test_a_command_of_the_manual_installs_what_compiles(command: str, machine: Machine) -> None:
    """Outside the checkout, with pip and with uv; a spec is then compiled and tested."""
    assert len(COMMANDS) == 3
    done = machine.run(command)
    assert done.returncode == 0, done.stderr
    if not command.startswith("uvx"):
        done = machine.run("sightline --version; sightline slo test payments.yaml; sightline slo compile payments.yaml")
        assert done.returncode == 0, done.stderr
        check_version(done.stdout.splitlines()[0], machine.clone)
    assert '"kind": "slo"' in done.stdout


@pytest.mark.long
@pytest.mark.timeout(900)
@pytest.mark.parametrize("extra", ["demo", "all"])
def test_the_pip_of_this_python_resolves_the_large_extras(extra: str, machine: Machine) -> None:
    """OpenTelemetry's packages require each other's exact version, which a resolver must find in our ranges."""
    done = machine.run(f"pip install --dry-run '{machine.clone}[{extra}]'")
    assert done.returncode == 0, done.stderr


@pytest.mark.long
def test_the_action_installs_what_its_workflow_calls(machine: Machine) -> None:
    """`.github/actions/setup` in a repository that holds only specs."""
    action = yaml.safe_load((ROOT / ".github/actions/setup/action.yml").read_text())
    _, step = action["runs"]["steps"]
    here = {"GITHUB_ACTION_PATH": f"{machine.clone}/.github/actions/setup", "RUNNER_TEMP": str(machine.folder)}
    done = machine.run(
        step["run"], **here, GITHUB_PATH=f"{machine.folder}/path", EXTRAS="", PYTHON=sys.executable, REF="v0.1.7"
    )
    assert done.returncode == 0, done.stderr
    (added,) = (machine.folder / "path").read_text().split()
    assert machine.run(f"{added}/sightline --version").stdout == "sightline, version 0.1.7\n"
    assert machine.run(f"{added}/sightline slo validate payments.yaml").returncode == 0


@pytest.mark.long
def test_the_same_commit_makes_the_same_wheel(machine: Machine, tmp_path: Path) -> None:
    """Whoever rebuilds a release can compare its hash: neither folder nor umask nor time is in it."""
    sums = set()
    for number, umask in enumerate(("022", "077")):
        copy, out = tmp_path / f"copy{number}", tmp_path / f"out{number}"
        build = f"{sys.executable} -m uv build --quiet --wheel --no-build-isolation --python {sys.executable}"
        done = machine.run(f"umask {umask}; git clone --quiet {machine.clone} {copy}; {build} --out-dir {out} {copy}")
        assert done.returncode == 0, done.stderr
        (wheel,) = out.glob("*.whl")
        sums.add(hashlib.sha256(wheel.read_bytes()).hexdigest())
        shutil.rmtree(copy)
    assert len(sums) == 1
