"""The cgroups (v1) of the cluster: one subtree in each hierarchy, below the caller's own, whose limits thus apply.

All processes of the cluster are in it, so it also tells which processes to end.
"""

import os
import signal
import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from sightline_core.errors import SightlineError
from tests.support.servers.kubernetes.programs import run

ROOT = Path("/sys/fs/cgroup")


def name_children(name: str) -> dict[str, Path]:
    """Return, for each mounted hierarchy, the folder of a cgroup `name` below this process's."""
    children = {}
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        hierarchy = controllers.removeprefix("name=") or "unified"
        if (ROOT / hierarchy / "cgroup.procs").exists():
            children[hierarchy] = ROOT / hierarchy / path.lstrip("/") / name
    return children


def join(groups: Mapping[str, Path]) -> None:
    """Create the cgroups, and move this process into them."""
    for hierarchy, folder in groups.items():
        folder.mkdir()
        if hierarchy == "cpuset":
            # A new cpuset is empty, and takes no process.
            for name in ("cpuset.cpus", "cpuset.mems"):
                (folder / name).write_text((folder.parent / name).read_text())
        (folder / "cgroup.procs").write_text("0")


def mount_as_root(groups: Mapping[str, Path], scratch: Path) -> None:
    """Make the cgroups the only ones that this mount namespace shows, so that a kubelet can change no others."""
    scratch.mkdir()
    run("mount", "-t", "tmpfs", "tmpfs", scratch)
    for hierarchy, folder in groups.items():
        (scratch / hierarchy).mkdir()
        run("mount", "--bind", folder, scratch / hierarchy)
    run("umount", "--recursive", ROOT)
    run("mount", "--move", scratch, ROOT)


def remove(groups: Mapping[str, Path], within: float = 60) -> None:
    """Kill the processes of the cgroups, and remove them with their children.

    Raises:
        SightlineError: A cgroup is still in use after `within` seconds.
    """
    deadline = time.monotonic() + within
    while left := [Path(found) for top in groups.values() for found, _, _ in os.walk(top, topdown=False)]:
        if time.monotonic() > deadline:
            raise SightlineError("a cgroup of the cluster is still in use", where=str(left[0]))
        for folder in left:
            # A process may end, or a cgroup be busy, at any time: the next round sees what is left.
            with suppress(OSError):
                # cgroup v2 lists a process of another PID namespace as 0, which would be this process's group.
                for pid in filter(None, map(int, (folder / "cgroup.procs").read_text().split())):
                    os.kill(pid, signal.SIGKILL)
                folder.rmdir()
        time.sleep(0.1)
