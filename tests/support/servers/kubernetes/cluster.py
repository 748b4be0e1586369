"""The cluster from outside. All its state is in one folder, so that one process can start it and another remove it."""

import json
import os
import secrets
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from sightline_core.errors import SightlineError
from tests.support.paths import SIGHTLINE
from tests.support.servers import program
from tests.support.servers.kubernetes import cgroups, facts, images
from tests.support.servers.kubernetes.programs import SYSTEM_PATH, explain_missing, find_prefix, locate

_CGROUP_PREFIX = "sightline-kubernetes-"


@dataclass(frozen=True)
class Cluster:
    """A cluster, by the absolute path of its folder. The logs of its programs are in there."""

    folder: Path

    def up(self, within: float = 300) -> None:
        """Start an empty cluster, which runs until `down`. If that fails, nothing is left.

        Raises:
            SightlineError: The machine lacks something, the folder exists, or the cluster did not start.
        """
        if reason := explain_missing():
            raise SightlineError("the cluster cannot run on this machine", why=reason)
        if self.folder.exists():
            raise SightlineError("the folder exists", where=str(self.folder), help="run `down`, or name a new folder")
        self.folder.mkdir(mode=0o700, parents=True)
        groups = cgroups.name_children(_CGROUP_PREFIX + secrets.token_hex(4))
        (self.folder / "cgroups.json").write_text(json.dumps(groups, default=str))
        try:
            self._start(within)
            self._link_programs()
        except BaseException:
            self.down()
            raise

    def down(self) -> None:
        """End all processes of the cluster, and remove its cgroups and its folder.

        Raises:
            SightlineError: The folder is not that of a cluster.
        """
        cgroups.remove(self._read_cgroups())
        shutil.rmtree(self.folder)

    def load(self, archive: Path) -> dict[str, str]:
        """Give all nodes the images of an archive; return the digest of each name."""
        self._find_process()
        with ThreadPoolExecutor() as pool:
            first, *_ = pool.map(lambda node: images.load(self.folder / node.name, archive), facts.NODES)
        return first

    def enter(self, *command: str) -> list[str]:
        """Return the command line that runs a command as the user: in the cluster's network, with her variables."""
        environment = {
            "PATH": os.pathsep.join([str(self.folder / "bin"), SYSTEM_PATH]),
            "HOME": str(self.folder / "home"),
            "LANG": "C.UTF-8",
            "TERM": os.environ.get("TERM", "dumb"),
            "KUBECONFIG": str(self.folder / "kubeconfig"),
            "AWS_DEFAULT_REGION": facts.REGION,
            "AWS_PAGER": "",
        }
        network = f"--net=/proc/{self._find_process()}/ns/net"
        environment |= json.loads((self.folder / "aws.json").read_text())
        variables = [f"{name}={value}" for name, value in environment.items()]
        return ["nsenter", network, "env", "--ignore-environment", *variables, *command]

    def enter_node(self, *command: str) -> list[str]:
        """Return the command line that runs a command on the first node, where it reaches Services by their names.

        It has the rights of the control plane, and is in none of the cluster's cgroups, so the caller must end it.
        """
        resolver = self.folder / "resolv.conf"
        resolver.write_text(f"nameserver {facts.DNS}\nsearch cluster.local\noptions ndots:5\n")
        network = f"--net=/proc/{self._find_process()}/root/run/netns/{facts.NODES[0].name}"
        # The mount is private to the command.
        resolving = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/resolv.conf && exec "$@"', str(resolver)]
        return self.enter(f"KUBECONFIG={self.folder / 'api' / 'kubeconfig'}", "nsenter", network, *resolving, *command)

    def _start(self, within: float) -> None:
        environment = {name: value for name, value in os.environ.items() if name.startswith("SIGHTLINE_")}
        environment |= {"PATH": SYSTEM_PATH, "PYTHONPATH": str(program.CHECKOUT), "HOME": str(self.folder)}
        environment["AWS_EC2_METADATA_DISABLED"] = "true"
        environment["SIGHTLINE_KUBERNETES"] = str(find_prefix())
        log = self.folder / "cluster.log"
        with log.open("wb") as output:
            # setsid forks, so the cluster is no child of this process, and outlives it.
            subprocess.run(
                ["setsid", "--fork", sys.executable, "-m", f"{__package__}.control_plane", "isolate"],
                cwd=self.folder,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                check=True,
            )
        deadline = time.monotonic() + within
        while not (self.folder / "aws.json").exists():
            # It only writes to its log when it fails.
            failed = log.stat().st_size > 0
            time.sleep(0.5)
            if failed or time.monotonic() > deadline:
                raise SightlineError(f"the cluster did not start: {log.read_text() or f'not ready in {within:g} s'}")

    def _link_programs(self) -> None:
        paths = {name: program.need(name) for name in ("kubectl", "helm", "vault")}
        paths |= {"aws": locate("aws"), "sightline": SIGHTLINE}
        (self.folder / "home").mkdir(mode=0o700)
        (self.folder / "bin").mkdir()
        for name, path in paths.items():
            (self.folder / "bin" / name).symlink_to(path)

    def _read_cgroups(self) -> dict[str, Path]:
        try:
            groups = {name: Path(path) for name, path in json.loads((self.folder / "cgroups.json").read_text()).items()}
        except OSError, ValueError:
            groups = {}
        if not groups or not all(path.name.startswith(_CGROUP_PREFIX) for path in groups.values()):
            raise SightlineError("there is no cluster", where=str(self.folder), help="start one with `up`")
        return groups

    def _find_process(self) -> str:
        """Return the id of a process that is in the control plane's network, and stays as long as the cluster."""
        processes = self._read_cgroups()["pids"] / "cgroup.procs"
        for pid in processes.read_text().split() if processes.exists() else []:
            with suppress(OSError):
                if Path(f"/proc/{pid}/comm").read_text() == "unshare\n":
                    return pid
        raise SightlineError(
            "the cluster has ended", where=str(self.folder / "cluster.log"), help="run `down`, then `up`"
        )
