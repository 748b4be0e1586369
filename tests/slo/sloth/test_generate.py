"""`generate`: the content and the place of rule files, of which all or none are written."""

import os
import signal
import subprocess
import time
from pathlib import Path

import pytest
import yaml

from tests.slo.sloth.command import CRD, OPENSLO, SPEC, sloth
from tests.support import fast_yaml
from tests.support.golden import hold
from tests.support.paths import SIGHTLINE

GOLDEN = Path(__file__).parent / "golden"


@pytest.mark.parametrize(("name", "text"), [("v1", SPEC), ("crd", CRD), ("openslo", OPENSLO)])
def test_each_format_generates_its_golden_file(name: str, text: str, tmp_path: Path) -> None:
    """With the same groups, names, labels, factors and line breaks."""
    spec = tmp_path / "spec.yaml"
    spec.write_text(text)
    answer = sloth("generate", "-i", str(spec))
    assert answer.code == 0, answer.err
    hold(GOLDEN / f"{name}.yaml", answer.out)


def test_a_file_and_standard_output_have_the_same_content(tmp_path: Path) -> None:
    """`-o` only changes the target."""
    spec, out = tmp_path / "spec.yaml", tmp_path / "rules.yaml"
    spec.write_text(SPEC)
    assert sloth("generate", "-i", str(spec), "-o", str(out)).code == 0
    assert out.read_text() == sloth("generate", "-i", str(spec)).out


def test_documents_before_an_invalid_one_are_printed(tmp_path: Path) -> None:
    """As in Sloth; the exit code shows that the output is incomplete."""
    spec = tmp_path / "spec.yaml"
    spec.write_text(f"{SPEC}---\nversion: prometheus/v9\n")
    answer = sloth("generate", "-i", str(spec))
    assert answer.code == 1
    assert answer.out.count("# DO NOT EDIT") == 1
    assert "invalid spec" in answer.err


@pytest.mark.parametrize(
    ("flags", "kinds"),
    [((), {"record", "alert"}), (("--disable-alerts",), {"record"}), (("--disable-recordings",), {"alert"})],
)
def test_a_kind_of_rules_can_be_disabled(flags: tuple[str, ...], kinds: set[str], tmp_path: Path) -> None:
    """No empty group remains."""
    spec = tmp_path / "spec.yaml"
    spec.write_text(SPEC)
    groups = yaml.safe_load(sloth("generate", "-i", str(spec), *flags).out)["groups"]
    assert {
        kind for group in groups for rule in group["rules"] for kind in rule if kind in {"record", "alert"}
    } == kinds
    assert all(group["rules"] for group in groups)


def test_without_rules_generation_fails(tmp_path: Path) -> None:
    """An empty output must not look like success."""
    spec = tmp_path / "spec.yaml"
    spec.write_text(SPEC)
    answer = sloth("generate", "-i", str(spec), "--disable-alerts", "--disable-recordings")
    assert (answer.code, answer.out) == (1, "")
    assert "0 SLO Prometheus rules generated" in answer.err


def test_the_output_has_the_same_directories(tmp_path: Path) -> None:
    """Excluded files have no output."""
    specs, out = tmp_path / "specs", tmp_path / "out"
    (specs / "deep").mkdir(parents=True)
    out.mkdir()
    for each in ("a.yml", "deep/b.YAML", "deep/c.txt", "skipped.yml"):
        (specs / each).write_text(SPEC)
    assert sloth("generate", "-i", str(specs), "-o", str(out), "-e", "skip").code == 0
    assert sorted(os.path.relpath(each, out) for each in out.rglob("*.*")) == ["a.yml", "deep/b.YAML"]


def test_an_invalid_spec_leaves_all_outputs_unchanged(tmp_path: Path) -> None:
    """Sloth would empty them."""
    specs, out = tmp_path / "specs", tmp_path / "out"
    specs.mkdir()
    out.mkdir()
    for each in range(5):
        (specs / f"{each}.yml").write_text(SPEC)
        (out / f"{each}.yml").write_text(f"as it was {each}")
    (specs / "3.yml").write_text(SPEC.replace("99.9", "101"))
    answer = sloth("generate", "-i", str(specs), "-o", str(out))
    assert answer.code == 1
    assert "3.yml" in answer.err
    assert {each.name: each.read_text() for each in out.iterdir()} == {f"{n}.yml": f"as it was {n}" for n in range(5)}


def test_an_openslo_objective_without_a_target_has_the_exit_code_of_a_crash(tmp_path: Path) -> None:
    """Sloth crashes with exit code 2."""
    spec = tmp_path / "spec.yaml"
    spec.write_text(OPENSLO.replace("target: 0.999", "value: 1"))
    assert sloth("generate", "-i", str(spec)).code == 2


@pytest.mark.costly
def test_a_killed_run_leaves_complete_files(tmp_path: Path) -> None:
    """Each file has its old or its new content, and the next run deletes the hidden directory."""
    specs, out = tmp_path / "specs", tmp_path / "out"
    specs.mkdir()
    out.mkdir()
    for each in range(300):
        (specs / f"{each}.yml").write_text(SPEC.replace("cart", f"cart-{each}"))
    command = [SIGHTLINE, "slo", "sloth", "generate", "-i", str(specs), "-o", str(out)]
    subprocess.run(command, check=True)
    first = {each.name: each.read_text() for each in out.iterdir()}
    began = time.monotonic()
    subprocess.run([*command, "-l", "a=warm"], check=True)
    took = time.monotonic() - began
    old = {each.name: each.read_text() for each in out.iterdir()}
    assert old != first
    for moment in range(10):
        process = subprocess.Popen([*command, "-l", f"a={moment}"])
        time.sleep(took * moment / 10)
        process.send_signal(signal.SIGKILL)
        process.wait()
        for file in out.glob("*.yml"):
            text = file.read_text()
            rules = fast_yaml.safe_load(text)
            assert len(rules["groups"]) == 3
            assert text.endswith("\n")
    subprocess.run(command, check=True)
    assert {each.name: each.read_text() for each in out.iterdir()} == first


@pytest.mark.slow
def test_compile_with_compat_has_the_same_output(tmp_path: Path) -> None:
    """`compile --compat sloth` writes to standard output or into a directory."""
    spec, out = tmp_path / "spec.yaml", tmp_path / "out"
    spec.write_text(SPEC)
    expected = sloth("generate", "-i", str(spec)).out
    compat = [SIGHTLINE, "slo", "compile", "--compat", "sloth"]
    printed = subprocess.run([*compat, str(spec)], capture_output=True, check=True, text=True)
    assert printed.stdout == expected
    subprocess.run([*compat, str(spec), "-o", str(out)], check=True)
    assert (out / "spec.yaml").read_text() == expected
    spec.write_text(SPEC.replace("99.9", "0"))
    assert subprocess.run([*compat, str(spec)], capture_output=True, check=False).returncode == 1
