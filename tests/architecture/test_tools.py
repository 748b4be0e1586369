"""`make tools` links programs of the PATH that fit, builds others whole or not at all, says what it cannot have."""

import json
import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

ROOT = Path(__file__).resolve().parents[2]
MODULES = sorted(path.parent for path in ROOT.glob("tests/support/tools/*/go.mod"))
MAIN = 'package main\n\nfunc main() { println("one") }\n'


class Checkout:
    """A checkout that holds nothing but the script and one module of two programs, `first` and `second`."""

    def __init__(self, folder: Path) -> None:
        self.root = folder / "checkout"
        (self.root / ".make").mkdir(parents=True)
        for name in ("tools", "within"):
            shutil.copy(ROOT / ".make" / name, self.root / ".make" / name)
        self.module = self.root / "tests/support/tools/pair"
        for name in ("first", "second"):
            (self.module / "cmd" / name).mkdir(parents=True)
            (self.module / "cmd" / name / "main.go").write_text(MAIN)
        tools = "".join(f"\tpair.invalid/cmd/{name}\n" for name in ("first", "second"))
        (self.module / "go.mod").write_text(f"module pair.invalid\n\ngo 1.21\n\ntool (\n{tools})\n")
        (self.module / "go.sum").touch()
        self.bin = self.root / ".tools/bin"
        self.cache = folder / "cache"
        self.path = folder / "path"
        self.path.mkdir()
        # Where the machine has a Go, this one hides it: it answers as none.
        self.program("go", "exit 127")

    def environment(self, go: str = "") -> dict[str, str]:
        """Return the variables of a run: a PATH of the machine's own tools, ours and perhaps Go's."""
        path = os.pathsep.join(filter(None, [go, str(self.path), "/usr/bin", "/bin"]))
        return {**os.environ, "PATH": path, "XDG_CACHE_HOME": str(self.cache), "SIGHTLINE_TEST_STRICT": ""}

    def run(self, *names: str, go: str = "", **variables: str) -> subprocess.CompletedProcess[str]:
        """Run the script."""
        command = [str(self.root / ".make/tools"), *names]
        environment = {**self.environment(go), **variables}
        return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)

    def requires(self, module: str, version: str) -> None:
        """Have the module hold its first program at a version, as one of another's modules would be."""
        text = (self.module / "go.mod").read_text()
        (self.module / "go.mod").write_text(f"{text}\nrequire (\n\t{module} {version} // indirect\n)\n")

    def program(self, name: str, script: str) -> Path:
        """Put a program on the PATH."""
        made = self.path / name
        made.write_text(f"#!/bin/sh\n{script}\n")
        made.chmod(0o755)
        return made


@pytest.fixture
def checkout(tmp_path: Path) -> Checkout:
    return Checkout(tmp_path)


@pytest.fixture
def go() -> str:
    """Return the folder of a real Go."""
    found = shutil.which("go")
    if found is None:
        pytest.skip("no Go on the PATH")
    return str(Path(found).parent)


@pytest.mark.parametrize("module", MODULES, ids=lambda path: path.name)
def test_every_module_is_pinned(module: Path) -> None:
    """Each says what it builds, from which sums, and no file of this machine replaces a part."""
    text = (module / "go.mod").read_text()
    assert text.startswith(f"module sightline.invalid/tools/{module.name}\n")
    assert re.search(r"^tool ", text, re.MULTILINE)
    assert (module / "go.sum").stat().st_size > 0
    assert not re.search(r"=> [./]", text)


@pytest.mark.costly
def test_builds_each_program_once(checkout: Checkout, go: str) -> None:
    """Two programs of one module come by name, by module or all; what is built is not built again."""
    assert checkout.run("first", go=go).stderr.count("building") == 1
    assert sorted(each.name for each in checkout.bin.iterdir()) == ["first"]
    done = checkout.run("pair", go=go)
    assert re.findall(r"building (\S+)", done.stderr) == ["second"]
    assert subprocess.run([checkout.bin / "second"], capture_output=True, check=True).stderr == b"one\n"
    assert checkout.run(go=go).stderr == ""
    with (checkout.module / "go.mod").open("a") as file:
        file.write("// another key\n")
    assert checkout.run(go=go).stderr.count("building") == 2
    (checkout.module / "main.go").write_text(MAIN)
    assert checkout.run(go=go).stderr.count("building") == 2


def test_uses_a_program_on_the_path_if_its_version_matches(checkout: Checkout) -> None:
    """Major and minor must be the module's; the patch may differ. It is asked as programs are: --version or version."""
    checkout.requires("pair.invalid/cmd/first", "v1.21.0")
    made = checkout.program("first", '[ "$1" = version ] && echo "First v1.21.4 (abc)" || exit 1')
    checkout.program("second", "echo v1.21.4")
    done = checkout.run()
    assert (checkout.bin / "first").resolve() == made
    assert "no second" in done.stderr
    for other in ("1.2.0", "1.210.0", "11.21.0", "2.1.21"):
        checkout.program("first", f"echo v{other}")
        (checkout.bin / "first").unlink()
        assert "no first 1.21.0 on the PATH, and no Go here" in checkout.run("first").stderr, other
        (checkout.bin / "first").symlink_to(made)


def test_an_older_go_is_only_a_warning(checkout: Checkout) -> None:
    """Outside of CI, the tests that need the program skip."""
    checkout.program("go", "echo go1.20.14")
    done = checkout.run()
    assert done.returncode == 0
    assert "go1.20.14 here where Go 1.21 would build it: its tests will skip" in done.stderr
    assert not list(checkout.bin.iterdir())


@pytest.mark.costly
def test_a_failed_build_does_not_stop_the_others(checkout: Checkout, go: str) -> None:
    """The compiler's output is shown, no partial file is kept, and the next program is still built."""
    (checkout.module / "cmd/first/main.go").write_text("package main\n\nfunc main() { nonsense() }\n")
    done = checkout.run(go=go)
    assert done.returncode == 2
    assert "undefined: nonsense" in done.stderr
    assert "error: first does not build" in done.stderr
    assert [each.name for each in checkout.bin.iterdir()] == ["second"]
    assert [each.name for each in checkout.cache.glob("sightline/tools/.*")] == []


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL])
def test_a_killed_build_leaves_no_partial_program(checkout: Checkout, number: int) -> None:
    """The next run builds it again. The compiler is a script here, so that it can be stopped half-way."""
    checkout.program("go", 'case $1 in env) echo go1.99.0 ;; build) echo half > "$5"; sleep 60 ;; *) echo go ;; esac')
    command = [str(checkout.root / ".make/tools"), "first"]
    with subprocess.Popen(
        command, env=checkout.environment(), stderr=subprocess.DEVNULL, start_new_session=True
    ) as running:
        wait_until(lambda: list(checkout.cache.glob("sightline/tools/.first.*/first")))
        os.killpg(running.pid, number)
    assert not list(checkout.bin.iterdir())
    assert not list(checkout.cache.glob("sightline/tools/first-*"))
    checkout.program(
        "go", 'case $1 in env) echo go1.99.0 ;; build) echo "#!/bin/sh" > "$5"; chmod +x "$5" ;; *) echo go ;; esac'
    )
    assert checkout.run("first").returncode == 0
    assert (checkout.bin / "first").read_text() == "#!/bin/sh\n"


def test_a_strict_run_fails_and_names_every_missing_program(checkout: Checkout) -> None:
    done = checkout.run(SIGHTLINE_TEST_STRICT="1")
    assert done.returncode == 2
    assert re.findall(r"error: no (\w+)", done.stderr) == ["first", "second"]
    assert not list(checkout.bin.iterdir())


def test_ci_takes_a_package_instead_of_a_build(checkout: Checkout) -> None:
    (checkout.root / "tests/support/tools/conda-forge-ci.txt").write_text("first suite 2.0.1 first\n")
    checkout.program("micromamba", 'mkdir -p "$4/bin"; echo "$8" > "$4/bin/first"; chmod +x "$4/bin/first"')
    assert checkout.run("--ci", SIGHTLINE_TEST_STRICT="1").returncode == 0
    assert {path.name: path.read_text() for path in checkout.bin.iterdir()} == {"first": "suite==2.0.1\n"}


def test_ci_builds_no_go_program(checkout: Checkout) -> None:
    (checkout.root / "tests/support/tools/conda-forge-ci.txt").write_text("first suite 2.0.1 first\n")
    (checkout.module / "go.mod").write_text(
        "module a.invalid\n\ngo 1.21\n\ntool (\n\ta.invalid/promtool\n\ta.invalid/b\n)\n"
    )
    checkout.program("micromamba", 'mkdir -p "$4/bin"; touch "$4/bin/first"')
    assert checkout.run("--ci", SIGHTLINE_TEST_STRICT="1").returncode == 0
    assert "no promtool" in checkout.run("promtool").stderr


def test_the_smallest_module_is_built_first(checkout: Checkout) -> None:
    """The order is that of order.txt, which lists every module by its seconds."""
    shutil.copytree(checkout.module, checkout.module.with_name("tiny"))
    (checkout.module.with_name("tiny") / "go.mod").write_text("module tiny.invalid\n\ngo 1.21\n\ntool tiny.invalid/a\n")
    (checkout.module.parent / "order.txt").write_text("# a comment\ntiny 1\n")
    assert re.findall(r"^no (\w+) ", checkout.run().stderr, re.MULTILINE) == ["tiny", "first", "second"]
    listed = re.findall(r"^(\S+) (\d+)$", (ROOT / "tests/support/tools/order.txt").read_text(), re.MULTILINE)
    assert listed == sorted(listed, key=lambda line: int(line[1]))
    assert sorted(name for name, _ in listed) == [module.name for module in MODULES]


def test_a_program_of_conda_forge_is_installed_once_or_named(checkout: Checkout) -> None:
    """Without micromamba, or if it fails, the tests skip. It is asked for the pinned version, and not a second time."""
    (checkout.root / "tests/support/tools/conda-forge.txt").write_text("# name, package, version\nnewer first 2.0.1\n")
    if shutil.which("micromamba", path=checkout.environment()["PATH"]) is None:
        assert "no newer 2.0.1, and no micromamba on the PATH" in checkout.run("newer").stderr
    checkout.program("micromamba", "echo not found; exit 1")
    done = checkout.run("newer")
    assert (done.returncode, "could not install it: its tests will skip" in done.stderr) == (0, True)
    assert not list(checkout.bin.iterdir())
    checkout.program("micromamba", 'mkdir -p "$4/bin"; echo "$8" > "$4/bin/first"; chmod +x "$4/bin/first"')
    assert checkout.run("newer").returncode == 0
    checkout.program("micromamba", "exit 1")
    assert checkout.run("newer").stderr == ""
    assert (checkout.bin / "newer").read_text() == "first==2.0.1\n"
    assert not list(checkout.cache.glob("sightline/tools/.*"))


def offer_debian_package(checkout: Checkout, version: str, templates: Path) -> None:
    """List a package, which apt-get finds only after it has fetched package lists into a folder that it is given."""
    (checkout.root / "tests/support/tools/debian.txt").write_text(f"# a comment\nold suite 2 server {templates}\n")
    checkout.program(
        "apt-get",
        'case "$*" in "update -o Dir::State::Lists=$PWD/lists "*) touch lists/main ;;\n'
        '"download suite -o Dir::State::Lists=$PWD/lists "*) cp lists/main suite.deb ;; *) exit 100 ;; esac',
    )
    checkout.program(
        "dpkg-deb",
        f'[ "$1" = -f ] && exec echo {version}\n'
        f"mkdir -p usr/bin .{templates}; echo unpacked | tee usr/bin/server > .{templates}/default.tmpl",
    )


def test_a_debian_package_is_unpacked_once_without_package_lists(checkout: Checkout, tmp_path: Path) -> None:
    """Its templates are copied to their fixed path, also from the cache, but never over those that are there."""
    template = tmp_path / "share/default.tmpl"
    offer_debian_package(checkout, "2.42.0+ds-5", template.parent)
    (checkout.root / "tests/support/tools/conda-forge-ci.txt").write_text("first suite 2.0.1 first\n")
    checkout.program("micromamba", "exit 1")
    checkout.run("--ci")
    assert (checkout.bin / "old").read_text() == "unpacked\n"
    checkout.program("apt-get", "exit 100")
    template.unlink()
    assert checkout.run("old").stderr == ""
    assert template.read_text() == "unpacked\n"
    template.write_text("edited")
    assert checkout.run("old").stderr == ""
    assert template.read_text() == "edited"


def test_a_debian_package_that_cannot_be_used_is_named(checkout: Checkout, tmp_path: Path) -> None:
    """A newer system's Prometheus 3 must not pass for version 2."""
    (tmp_path / "file").touch()
    offer_debian_package(checkout, "3.5.0", tmp_path / "file/share")
    assert "no old, as this system has suite 3.5.0 instead of version 2" in checkout.run("old").stderr
    checkout.program("apt-get", "exit 100")
    assert "no old, as apt-get could not download suite" in checkout.run("old").stderr
    offer_debian_package(checkout, "2.42.0", tmp_path / "file/share")
    done = checkout.run("old", SIGHTLINE_TEST_STRICT="1")
    assert (done.returncode, "make that folder writable, or install suite" in done.stderr) == (2, True)
    assert not list(checkout.bin.iterdir())
    assert not list(checkout.cache.glob("sightline/tools/.*"))


def test_a_python_program_gets_an_environment_once_or_is_named(checkout: Checkout) -> None:
    """A failure to install it fails nothing. Its hashes are required, and another lock gives another environment."""
    lock, uv = checkout.root / "tests/support/tools/linter.lock", checkout.root / ".venv/bin/uv"
    lock.write_text("linter==1.0\n")
    done = checkout.run("linter")
    assert (done.returncode, "no linter, as uv could not install it" in done.stderr) == (0, True)
    assert not list(checkout.bin.iterdir())
    uv.parent.mkdir(parents=True)
    script = '[ "$1" = venv ] && exec mkdir "$5/bin"; made=${6%python}linter; echo "$4" > "$made"; chmod +x "$made"'
    uv.symlink_to(checkout.program("uv", script))
    assert "installing linter" in checkout.run("linter").stderr
    assert (checkout.bin / "linter").read_text() == "--require-hashes\n"
    assert checkout.run("linter").stderr == ""
    lock.write_text("linter==2.0\n")
    assert "installing linter" in checkout.run("linter").stderr
    assert not list(checkout.cache.glob("sightline/tools/.*"))


@pytest.mark.parametrize("lock", sorted(ROOT.glob("tests/support/tools/*.lock")), ids=lambda path: path.name)
def test_every_python_program_is_pinned(lock: Path) -> None:
    """Its lock has the program, a version and a hash for each package, and no address."""
    entries = lock.read_text().replace("\\\n", "").splitlines()
    assert any(entry.startswith(f"{lock.stem}==") for entry in entries)
    assert [entry for entry in entries if not re.match(r"[\w.-]+==\S+ .*--hash=sha256:", entry) or "://" in entry] == []


def test_packages_of_npm_are_installed_once_or_named(checkout: Checkout) -> None:
    """The program is Node.js with these packages on its path. Another lock gives another installation."""
    folder = checkout.module.with_name("service")
    folder.mkdir()
    (folder / "package-lock.json").write_text("{}")
    assert "no service, and no Node.js 26" in checkout.run("service").stderr
    (checkout.root / ".make/node").symlink_to(checkout.program("find-node", f"echo {checkout.path}"))
    checkout.program("node", 'cat "$NODE_PATH/$1"')
    checkout.program("npm", "exit 1")
    done = checkout.run("service", SIGHTLINE_TEST_STRICT="1")
    assert (done.returncode, "error: no service, as npm could not install it" in done.stderr) == (2, True)
    assert not list(checkout.bin.iterdir())
    checkout.program("npm", 'mkdir node_modules; echo "$1 $2" > node_modules/made')
    assert "installing service" in checkout.run("service").stderr
    assert subprocess.check_output([checkout.bin / "service", "made"]) == b"ci --ignore-scripts\n"
    assert checkout.run("service").stderr == ""
    (folder / "package-lock.json").write_text("{ }")
    assert "installing service" in checkout.run("service").stderr
    assert not list(checkout.cache.glob("sightline/tools/.*"))


@pytest.mark.parametrize(
    "lock", sorted(ROOT.glob("tests/support/tools/*/package-lock.json")), ids=lambda path: path.parent.name
)
def test_every_package_of_npm_is_pinned(lock: Path) -> None:
    """Each has a hash, and no registry's address."""
    packages = json.loads(lock.read_text())["packages"]
    assert [name for name, each in packages.items() if name and ("resolved" in each or "integrity" not in each)] == []


def test_an_unknown_name_is_refused_with_the_valid_names(checkout: Checkout) -> None:
    """A typing error builds nothing."""
    done = checkout.run("fisrt")
    assert done.returncode == 2
    assert "no tool is called fisrt" in done.stderr
    assert "pair" in done.stderr
