"""Rendering is deterministic, and leaves no outdated files."""

import json
import threading
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from sightline_core.errors import SightlineError
from sightline_core.rendered_folder import Difference, compare, write
from sightline_vault.cli import main
from sightline_vault.client.kubernetes_login import TOKEN_FILE
from sightline_vault.model import Naming, read_spec
from sightline_vault.render import output_files
from sightline_vault.render.output_files import MANIFEST
from sightline_vault.render.server import configuration
from sightline_vault.render.values import values
from sightline_vault.render.yaml_format import spec_text
from tests.support import fast_yaml as yaml
from tests.support.golden import UPDATE
from tests.support.waiting import DEADLINE_S
from tests.vault.chart.clusters import CHART, HUB, ROOT, hub, openbao

RENDERED = ROOT / "tests" / "vault" / "rendered" / "hub"


def test_the_rendered_hub_is_what_its_spec_renders() -> None:
    """Run `make update`, and read the difference, where it is not. `values.yaml` holds the servers' files."""
    files = output_files.render_all(hub())
    servers = [json.loads(files.pop(f"servers/{name}.json")) for name in Naming(hub()).pods]
    assert servers == [server["configuration"] for server in yaml.safe_load(files["values.yaml"])["servers"]]
    for name in [name for name in files if name.startswith("chart/")]:
        assert files.pop(name) == (CHART.parent / name).read_text()
    if UPDATE:
        write(RENDERED, files, MANIFEST)
    assert compare(RENDERED, files, MANIFEST) == Difference((), (), ())
    there = {str(each.relative_to(RENDERED)) for each in RENDERED.rglob("*") if each.is_file()}
    assert there == {MANIFEST, *files}


def test_two_parts_may_not_write_one_path(monkeypatch: pytest.MonkeyPatch) -> None:
    """One of the files would be lost."""
    monkeypatch.setattr(output_files, "render_aws", output_files.render_network)
    with pytest.raises(ValueError, match="two parts write "):
        output_files.render_all(hub())


@pytest.mark.parametrize("spec", [hub(), openbao(), hub(name="keep", namespace="safe", nodes=3)])
def test_the_spec_in_the_pod_equals_the_original(spec: object) -> None:
    """The containers read the copy in the values."""
    read, findings = read_spec(spec_text(spec), "cluster.yaml")  # type: ignore[arg-type]
    assert (read, findings) == (spec, [])


def test_values_use_the_names_of_the_spec() -> None:
    """Another name, namespace and size: nothing of the former is left, and each server has its own configuration."""
    spec = hub(name="keep", namespace="safe", nodes=3)
    found = values(spec)
    names = Naming(spec)
    assert [server["name"] for server in found["servers"]] == list(names.pods)
    assert [server["configuration"] for server in found["servers"]] == [configuration(spec, each) for each in range(3)]
    assert (found["maxUnavailable"], found["services"]["internal"]) == (1, "keep-internal")
    assert set(names.dns_names) == set(found["certificate"]["dnsNames"])
    assert f"{found['folders']['token']}/token" == TOKEN_FILE


def test_token_review_permission_is_only_granted_if_needed() -> None:
    """Without a role for the local cluster, no server reviews tokens there."""
    assert values(hub())["reviewsTokens"]
    assert not values(hub(roles=tuple(role for role in hub().roles if role.cluster != "hub")))["reviewsTokens"]


def test_a_folder_is_written_once_and_stale_files_go(tmp_path: Path) -> None:
    """A second run writes nothing; a file that is rendered no more goes, with its folder; another's stays."""
    folder = tmp_path / "out"
    assert set(write(folder, {"a/b": "1\n", "c": "2\n"}, MANIFEST).missing) == {"a/b", "c"}
    (folder / "mine").write_text("by hand")
    assert not write(folder, {"a/b": "1\n", "c": "2\n"}, MANIFEST)
    differs = write(folder, {"c": "3\n"}, MANIFEST)
    assert (differs.changed, differs.missing, differs.stale) == (("c",), (), ("a/b",))
    assert sorted(each.name for each in folder.iterdir()) == [MANIFEST, "c", "mine"]


def test_a_run_that_was_killed_is_finished_by_the_next(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Killed between two files, what it wrote is known to be ours: the next run deletes it where it is stale."""
    write(tmp_path, {"old": "1\n"}, MANIFEST)

    def killed(folder: Path, names: object) -> None:
        remember(folder, names)  # type: ignore[arg-type]
        raise KeyboardInterrupt

    from sightline_core import rendered_folder

    remember = rendered_folder._write_manifest
    monkeypatch.setattr(rendered_folder, "_write_manifest", killed)
    with pytest.raises(KeyboardInterrupt):
        write(tmp_path, {"new": "2\n"}, MANIFEST)
    (tmp_path / "new").write_text("2\n")
    monkeypatch.undo()
    write(tmp_path, {"other": "3\n"}, MANIFEST)
    assert sorted(each.name for each in tmp_path.iterdir()) == [MANIFEST, "other"]


def test_temporary_files_of_a_killed_run_are_deleted(tmp_path: Path) -> None:
    """Files of other programs are kept."""
    write(tmp_path, {"a/b": "1\n"}, MANIFEST)
    for name in ("a/.b.k3x_9abc.tmp", ".c.k3x_9abc.tmp", f".{MANIFEST}.k3x_9abc.tmp", "a/.other.tmp", "a/b.tmp"):
        (tmp_path / name).write_text("ha")
    assert write(tmp_path, {"c": "2\n"}, MANIFEST).stale == ("a/b",)
    left = sorted(str(each.relative_to(tmp_path)) for each in tmp_path.rglob("*") if each.is_file())
    assert left == [MANIFEST, "a/.other.tmp", "a/b.tmp", "c"]


def test_concurrent_runs_wait_for_each_other(tmp_path: Path) -> None:
    """The second looks at the folder only once the first is done with it: what is there is one run's work."""
    begun, finish, order = threading.Event(), threading.Event(), []

    class Slow(dict[str, str]):
        def items(self) -> Any:
            begun.set()
            finish.wait(DEADLINE_S)
            order.append("first")
            return super().items()

    class Next(dict[str, str]):
        def items(self) -> Any:
            order.append("second")
            return super().items()

    first = threading.Thread(target=write, args=(tmp_path, Slow({"a": "1\n", "b": "1\n"}), MANIFEST))
    second = threading.Thread(target=write, args=(tmp_path, Next({"b": "2\n"}), MANIFEST))
    first.start()
    assert begun.wait(DEADLINE_S)
    second.start()
    second.join(0.2)
    assert order == []
    finish.set()
    first.join(DEADLINE_S)
    second.join(DEADLINE_S)
    assert order == ["first", "second"]
    assert {each.name: each.read_text() for each in tmp_path.iterdir() if each.name != MANIFEST} == {"b": "2\n"}


def test_a_manifest_deletes_nothing_outside_of_its_folder(tmp_path: Path) -> None:
    """Names that lead out are passed over; a manifest that is none is an error of the environment."""
    (tmp_path / "kept").write_text("")
    folder = tmp_path / "out"
    folder.mkdir()
    names = ["../kept", str(tmp_path / "kept"), "a/../../kept", ""]
    (folder / MANIFEST).write_text(json.dumps({"version": 1, "files": names}))
    assert not write(folder, {}, MANIFEST).stale
    assert (tmp_path / "kept").exists()
    for text in ("[", '{"files": "kept"}', "[" * 100_000):
        (folder / MANIFEST).write_text(text)
        with pytest.raises(SightlineError, match="cannot read the manifest"):
            write(folder, {}, MANIFEST)


@pytest.mark.slow
def test_the_command_writes_and_checks(tmp_path: Path) -> None:
    """`--check` writes nothing: 1 where the folder differs, 0 once it does not; a cluster that is wrong is a no."""
    run, out = CliRunner().invoke, tmp_path / "out"
    arguments = ["render", str(HUB), "--out", str(out)]
    assert run(main, [*arguments, "--check"], standalone_mode=False).return_value == 1
    assert not out.exists()
    written = run(main, [*arguments, "--json"], standalone_mode=False)
    assert written.return_value == 0
    assert "values.yaml" in json.loads(written.stdout)["data"]["missing"]
    assert run(main, [*arguments, "--check"], standalone_mode=False).return_value == 0
    assert yaml.safe_load((out / "values.yaml").read_text()) == values(hub())
    (out / "values.yaml").write_text("{}")
    result = run(main, [*arguments, "--check"], standalone_mode=False)
    assert (result.return_value, "values.yaml: differs" in result.stderr) == (1, True)
    wrong = tmp_path / "wrong.yaml"
    wrong.write_text(HUB.read_text().replace("nodes: 5", "nodes: 4"))
    assert run(main, ["render", str(wrong), "--out", str(out)], standalone_mode=False).return_value == 1
    with pytest.raises(SightlineError, match="cannot read a file"):
        run(main, ["render", str(tmp_path / "no"), "--out", str(out)], standalone_mode=False, catch_exceptions=False)
