"""A rendered instance with the real servers. Optional: SIGHTLINE_CHARTS, and aws on the PATH."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.signing.instance.examples import need_charts
from tests.support.servers import program
from tests.support.servers.sigstore import PROGRAMS

MISSING = program.missing(*PROGRAMS, "crane", "kyverno", "helm", "kubectl", "etcd", "kube-apiserver")
pytestmark = [
    pytest.mark.real_servers,
    pytest.mark.long,
    pytest.mark.timeout(1600),
    pytest.mark.skipif(bool(MISSING), reason=MISSING),
    pytest.mark.skipif(not (shutil.which("aws") and shutil.which("openssl")), reason="no aws or openssl on the PATH"),
]


def test_an_instance_signs_is_restored_and_rotates_its_keys(tmp_path):
    """In a network namespace of its own, as the timestamp authority of the session's Sigstore has the same port."""
    need_charts()
    line = [program.CHECKOUT / ".make/offline", sys.executable, "-m", "pytest", Path(__file__).with_name("life.py")]
    line += ["-q", "--tb=short", f"--basetemp={tmp_path / 'life'}"]
    done = subprocess.run(line, cwd=program.CHECKOUT, capture_output=True, text=True, check=False)
    assert "1 passed" in done.stdout, done.stdout + done.stderr
