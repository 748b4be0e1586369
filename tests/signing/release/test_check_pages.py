"""The examples on the pages of the codes for releases are right."""

import re
import shlex
import subprocess

import pytest

from sightline_core.cli import run
from tests.support.check_pages import EXAMPLES, examples, good, hold_answer

NAMES = [name for name in examples("SIG") if "SIG140" <= name < "SIG160"]


@pytest.fixture
def follow(publisher, capsys):
    """Run a script whose last line is ours, beside the signed releases that the examples name."""
    publisher.publish("shop-1.2.0")
    publisher.publish("shop-1.1.0", version="1.1.0")
    publisher.publish("tool-1.2.0", name="tool")
    publisher.publish("with-images", images=[f"127.0.0.1:1/shop@sha256:{'0' * 64}"])
    publisher.rewrite(publisher.publish("with-a-path"), "shop.whl", "../shop.whl")
    publisher.write_policy(min_version="1.1.0")

    def run_script(text):
        *steps, ours = text.splitlines()
        subprocess.run(["sh", "-ec", "\n".join(steps)], check=True)
        return run([*shlex.split(ours)[1:], "--offline"]), capsys.readouterr().err

    return run_script


@pytest.mark.parametrize("name", NAMES)
def test_the_bad_example_gives_the_output_on_the_page(follow, name):
    code, (_, output) = name.partition(".")[0], follow((EXAMPLES / name).read_text())
    (finding,) = re.findall(r"^(?:error|warning)\[.*\n(?: .*\n)*", output, re.MULTILINE)
    assert code in finding
    hold_answer(code, finding)


@pytest.mark.parametrize("name", NAMES)
def test_the_good_example_has_no_findings(follow, name):
    """The release is verified."""
    ((_, _, text),) = good(name.partition(".")[0])
    status, output = follow(text)
    assert (status, "SIG" in output) == (0, False)
