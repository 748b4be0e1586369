"""Against the real thing: random specs, the same bytes and the same exit code.

Runs where `SIGHTLINE_SLOTH` names Sloth's binary; it is a tool of this test and no part of the project.
"""

import os
import subprocess
from pathlib import Path

import pytest

from tests.slo.sloth.command import sloth
from tests.slo.sloth.random_specs import RandomSpecs

BINARY = os.environ.get("SIGHTLINE_SLOTH", "")
SEEDS = 200


@pytest.mark.outside_data
@pytest.mark.skipif(not BINARY, reason="optional: SIGHTLINE_SLOTH names no binary of Sloth to compare with")
@pytest.mark.parametrize("wild", [1, 8])
def test_random_specs_have_the_same_result_as_in_sloth(wild: int, tmp_path: Path) -> None:
    """With various names, strings, numbers, YAML styles and errors."""
    answered = 0
    for seed in range(SEEDS):
        spec = tmp_path / f"{seed}.yml"
        spec.write_bytes(RandomSpecs(seed, wild).spec().encode())
        theirs = subprocess.run([BINARY, "generate", "--no-log", "-i", str(spec)], capture_output=True, check=False)
        ours = sloth("generate", "--no-log", "-i", str(spec))
        assert (ours.code, ours.out.encode()) == (theirs.returncode, theirs.stdout), (seed, ours.err, theirs.stderr)
        answered += ours.code == 0
    assert answered
