"""The layout holds: nothing of ours shadows Python, every package is prefixed, every layer keeps its place."""

import graphlib
import re
import subprocess
import sys
import tomllib
from pathlib import Path

import grimp
import pytest

ROOT = Path(__file__).resolve().parents[2]
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text())
FOLDERS = sorted(path for pattern in ("platform/*/src", "services/*/src", "*/src") for path in ROOT.glob(pattern))
TRACKED = subprocess.run(["git", "ls-files"], cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
TOP_LEVEL = {
    *{"services", "slo", "synthetics", "dashboards", "platform", "tests", "docs", "benchmarks", "Makefile", "LICENSE"},
    *{"docker-compose.yml", "pyproject.toml", "requirements.lock"},
    *{"README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md"},
}


def test_standard_library_is_not_shadowed() -> None:
    """No folder with an `__init__.py` is named like a module of Python: `platform/__init__.py` would break all."""
    packages = {Path(name).parent.name: name for name in TRACKED if name.endswith("/__init__.py")}
    assert {name: where for name, where in packages.items() if name in sys.stdlib_module_names} == {}
    assert not [
        name
        for name in TRACKED
        if name.count("/") == 1 and name.endswith("/__init__.py") and name != "tests/__init__.py"
    ]


def test_platform_imports_the_standard_library() -> None:
    """With the root on the path, `import platform` is Python's."""
    script = "import platform, uuid; assert platform.system()"
    subprocess.run([sys.executable, "-c", script], cwd=ROOT, check=True)


def test_top_level_is_fixed() -> None:
    """Only dot files may be added to the root."""
    assert {name.split("/")[0] for name in TRACKED if not name.startswith(".")} <= TOP_LEVEL


@pytest.mark.parametrize("folder", FOLDERS, ids=lambda path: path.parent.name)
class TestPackage:
    def test_is_named_after_its_folder(self, folder: Path) -> None:
        """`src/` holds exactly `sightline_<folder>`, typed, with a README beside it."""
        packages = [each.name for each in folder.iterdir() if not each.name.startswith((".", "__"))]
        assert packages == [f"sightline_{folder.parent.name}"]
        assert (folder / packages[0] / "py.typed").is_file()
        assert len((folder.parent / "README.md").read_text()) > 60

    def test_is_installed_and_linted(self, folder: Path) -> None:
        """Each list of packages in the project file has it."""
        name = f"sightline_{folder.parent.name}"
        tools = PROJECT["tool"]
        assert str(folder.relative_to(ROOT)) in tools["hatch"]["build"]["dev-mode-dirs"]
        assert str((folder / name).relative_to(ROOT)) in tools["hatch"]["build"]["targets"]["wheel"]["packages"]
        assert name in tools["importlinter"]["root_packages"]


LINT = [str(Path(sys.executable).parent / "lint-imports"), "--no-cache"]


@pytest.mark.slow
def test_layers_are_kept() -> None:
    """import-linter's contracts hold: a lower layer never imports a higher one, siblings never each other."""
    done = subprocess.run(LINT, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout


@pytest.mark.slow
def test_layers_are_kept_by_type_hints(tmp_path: Path) -> None:
    """Only the contract on cycles leaves out imports for type checking."""
    config = tmp_path / "pyproject.toml"
    setting = "exclude_type_checking_imports = "
    text = (ROOT / "pyproject.toml").read_text()
    assert f"{setting}true" in text
    config.write_text(text.replace(f"{setting}true", f"{setting}false"))
    others = [each["id"] for each in PROJECT["tool"]["importlinter"]["contracts"] if each["id"] != "no-cycles"]
    command = [*LINT, "--config", str(config), *(f"--contract={other}" for other in others)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout
    assert f"{len(others)} kept" in done.stdout


@pytest.mark.slow
def test_modules_have_no_cycles_with_type_hints():
    graph = grimp.build_graph(*PROJECT["tool"]["importlinter"]["root_packages"], cache_dir=None)
    imports = {module: graph.find_modules_directly_imported_by(module) for module in graph.modules}
    assert set(graphlib.TopologicalSorter(imports).static_order()) == graph.modules


def test_mypy_reads_the_cdk_modules_in_use():
    """It would accept any call into a module that it skips."""
    overrides = PROJECT["tool"]["mypy"]["overrides"]
    (read,) = [override["module"] for override in overrides if override["follow_imports"] == "normal"]
    source = "".join(path.read_text() for path in ROOT.glob("platform/eks/src/**/*.py"))
    lines = "\n".join(re.findall(r"cdk[. ].*", source))
    used = {f"aws_cdk.{name}" for name in re.findall(r"\b(?!aws_cdk)aws_\w+", lines)}
    assert "aws_cdk.aws_ec2" in used
    assert used <= set(read)
