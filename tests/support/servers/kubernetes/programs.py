"""The programs of the cluster: those of `make tools`, a conda environment, and the system's."""

import os
import shutil
import subprocess
from pathlib import Path

from sightline_core.errors import SightlineError
from tests.support.servers import moto, program

SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin"
TOOLS = ("etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "helm", "vault")
_SYSTEM = ("containerd", "ctr", "runc", "ip", "iptables", "unshare", "nsenter", "gcc")
_CONDA = ("bin/kubelet", "bin/kube-proxy", "bin/kube-scheduler", "bin/coredns", "bin/aws", "lib/cni/ptp")


def find_prefix() -> Path:
    """Return the conda environment: SIGHTLINE_KUBERNETES, or .tools/kubernetes."""
    return Path(os.environ.get("SIGHTLINE_KUBERNETES") or program.CHECKOUT / ".tools" / "kubernetes").resolve()


def find_images() -> Path:
    """Return the folder of the images' archives: SIGHTLINE_KUBERNETES_IMAGES, or `images` in the conda environment."""
    return Path(os.environ.get("SIGHTLINE_KUBERNETES_IMAGES") or find_prefix() / "images")


def locate(name: str) -> str:
    """Return the path of a program of the conda environment."""
    return str(find_prefix() / "bin" / name)


def explain_missing() -> str:
    """Return why the cluster cannot run on this machine; empty if it can."""
    system = [name for name in _SYSTEM if not shutil.which(name, path=SYSTEM_PATH)]
    conda = [Path(name).name for name in _CONDA if not (find_prefix() / name).exists()]
    reasons = [
        "" if os.geteuid() == 0 else "kubelets need root",
        "" if Path("/sys/fs/cgroup/pids/cgroup.procs").exists() else "the machine has no cgroup v1",
        "" if moto.installed() else "no moto: install the development dependencies",
        program.missing(*TOOLS),
        f"no {', '.join(system)} on this machine (see docs/development/testing.md)" if system else "",
        f"no {', '.join(conda)} in {find_prefix()} (see docs/development/testing.md)" if conda else "",
    ]
    return "; ".join(filter(None, reasons))


def run(*command: str | Path, cwd: Path | None = None, stdin: str = "") -> str:
    """Run a program of the system, and return its output.

    Raises:
        SightlineError: It failed.
    """
    words = [str(word) for word in command]
    done = subprocess.run(
        words, cwd=cwd, env={"PATH": SYSTEM_PATH}, input=stdin, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise SightlineError(f"`{' '.join(words)}` ended with {done.returncode}: {done.stderr.strip()}")
    return done.stdout
