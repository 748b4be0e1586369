"""`sightline verify blob` and `sightline verify image`."""

import json
import socket

import pytest

from sightline_core import cli
from tests.signing.verification.world import CI, DIGEST, REPOSITORY, make_statement


@pytest.fixture
def run(world, monkeypatch, capsys):
    """A function that runs `sightline verify` in the folder, and returns its exit code, stdout and stderr."""
    monkeypatch.chdir(world.folder)

    def call(*arguments):
        return cli.run(["verify", *arguments]), *capsys.readouterr()

    return call


def test_a_verified_file_is_printed_with_who_signed_what_and_when(world, run):
    """Only its name is on stdout."""
    world.make_policy()
    world.write(world.sign(CI, make_statement("sbom")), world.sign())
    lines = [f"  {kind} by ci ({CI}) at 2025-06-01T11:00:00Z\n" for kind in ("signature", "sbom")]
    assert run("blob", "app.bin") == (0, "app.bin\n", "".join(["verified app.bin (rule app)\n", *lines]))


def test_one_refusal_leaves_stdout_empty(world, run):
    """A script that ignores the exit code gets nothing to deploy. JSON has all verdicts."""
    world.make_policy()
    world.write(world.sign())
    (world.folder / "other.bin").write_text("other")
    code, out, err = run("blob", "app.bin", "other.bin")
    assert (code, out) == (1, "")
    assert "refused other.bin\n\nerror[SIG102]" in err
    code, out, _ = run("blob", "app.bin", "other.bin", "--json")
    printed = json.loads(out)
    assert (code, [artifact["verified"] for artifact in printed["data"]["artifacts"]]) == (1, [True, False])
    assert [(each["code"], each["label"]) for each in printed["diagnostics"]] == [("SIG102", "other.bin")]


def test_named_bundles_replace_those_next_to_the_file(world, run):
    """One that is missing is an error, as is a missing policy."""
    assert run("blob", "app.bin")[0] == 2
    world.make_policy()
    good, bad = world.write(world.sign(), world.sign("mallory"))
    assert [run("blob", "app.bin", "--bundle", str(each))[0] for each in (good, bad, "missing")] == [0, 1, 2]


def test_a_certificate_cannot_write_to_the_terminal(world, run):
    """Escape codes and the commands of a CI job's log stay text."""
    world.make_policy()
    world.write(world.sign(issuer="\x1b[2J\n::error::x"))
    code, _, err = run("blob", "app.bin")
    assert code == 1
    assert "\x1b" not in err
    assert not any(line.lstrip().startswith("::") for line in err.splitlines())


def test_an_unreachable_registry_is_an_error(world, run):
    """Without a rule for it, it is not even asked."""
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        repository = f"127.0.0.1:{closed.getsockname()[1]}/app"
        for pattern, code in ((REPOSITORY, 1), (repository, 2)):
            world.make_policy(images=[pattern])
            assert run("image", f"{repository}@{DIGEST}")[:2] == (code, "")
