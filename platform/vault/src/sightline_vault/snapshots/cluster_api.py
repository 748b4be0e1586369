"""The requests to a cluster for taking and restoring snapshots.

A standby never forwards these requests, but redirects them (`alwaysRedirectPaths` in Vault's `http/handler.go`). So a
load balancer is asked again until it chooses the leader.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import BinaryIO
from urllib.parse import urlsplit

from sightline_core.errors import SightlineError
from sightline_core.http_client import NoAnswerError, is_http_url
from sightline_core.loopback import is_loopback
from sightline_vault.client import VaultClient
from sightline_vault.client.client import expected
from sightline_vault.client.health import health, read_leader
from sightline_vault.client.seal_status import read_seal_status
from sightline_vault.client.transport import VaultError
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.defaults import CANARY, CANARY_MOUNT, holds_other_secret

SNAPSHOT = "sys/storage/raft/snapshot"
FORCED = "sys/storage/raft/snapshot-force"
RESTORE_S = 600.0
"""The timeout of a restore: the leader reads and checks the whole snapshot before it responds."""
STREAM_S = 120.0
"""The read timeout of a snapshot: with gigabytes of data, the first byte takes a while."""
_HEALTH_S = 3.0
_REDIRECT = 307
MAX_BALANCER_ATTEMPTS = 50
"""A load balancer that chooses one of five servers at random misses the leader this often in 1 of 70,000 cases."""


class InterruptedStreamError(Exception):
    """The server refused or interrupted a stream; it may be retried."""


@dataclass(frozen=True, slots=True)
class ServerStatus:
    """The state of a server; `since` is the time when it became the leader, empty if it is not.

    `follows` is the address of the leader according to a standby.
    """

    address: str
    since: str
    cluster_id: str
    cluster_name: str
    version: str
    follows: str = ""

    @property
    def leads(self) -> bool:
        """Whether the server is the leader, according to itself."""
        return bool(self.since)


class VaultSource:
    """A cluster whose snapshot is taken."""

    def __init__(self, client: VaultClient) -> None:
        self._client = client

    @property
    def addresses(self) -> tuple[str, ...]:
        """The API addresses of all servers."""
        return self._client.connection.addresses

    def server_status(self, address: str) -> ServerStatus | None:
        """Return the state of a server; None unless it is the leader, or a standby that reaches it."""
        state = health(self._client, address, _HEALTH_S)
        if not state.serves:
            self._client.reconnect()
            return None
        lead = read_leader(self._client, address, _HEALTH_S)
        since = str(lead.get("active_time", "")) if lead.get("is_self") else ""
        follows = "" if since else str(lead.get("leader_address") or "").rstrip("/")
        return ServerStatus(address, since, state.cluster_id, state.cluster_name, state.version, follows)

    def reach_leader(self, standby: ServerStatus) -> ServerStatus | None:
        """Return the leader behind a standby's address, if that is a load balancer, or else at its own address.

        The token will be sent there, so it must be a server of the same cluster, with the same protection.
        """
        for _ in range(MAX_BALANCER_ATTEMPTS):
            self._client.reconnect()
            lead = read_leader(self._client, standby.address, _HEALTH_S)
            if lead.get("is_self"):
                return replace(standby, since=str(lead.get("active_time", "")), follows="")
            if not lead and health(self._client, standby.address, _HEALTH_S).state == "silent":
                break
        if not _may_follow(standby):
            return None
        leader = self.server_status(standby.follows)
        return leader if leader and leader.leads and leader.cluster_id == standby.cluster_id else None

    def forwards(self, standby: ServerStatus) -> bool:
        """Return whether the leader answers a request that a standby forwards; it needs no token."""
        client = self._client.with_token(None).at(standby.address)
        try:
            return client.ask("GET", "sys/internal/ui/mounts", timeout_s=_HEALTH_S).ok
        except NoAnswerError:
            return False

    def stream(self, address: str) -> Iterator[bytes]:
        """Yield a snapshot of this server.

        Raises:
            InterruptedStreamError: The server refused the request, or closed the connection.
            SightlineError: The token has no permission.
        """
        try:
            for _ in range(MAX_BALANCER_ATTEMPTS):
                answer, pieces = self._client.at(address).stream(SNAPSHOT, timeout_s=STREAM_S)
                if answer.status != _REDIRECT:
                    break
                self._client.reconnect()
            if answer.status == 403:
                raise SightlineError(
                    "the token is not allowed to take snapshots",
                    where=address,
                    why="; ".join(answer.errors),
                    help=f"add `read` on {SNAPSHOT} to its policy",
                )
            if not answer.ok:
                raise InterruptedStreamError(f"{address} answers {answer.status}: {'; '.join(answer.errors)}")
            yield from pieces
        except NoAnswerError as error:
            raise InterruptedStreamError(f"{address} closed the connection: {error.why}") from error

    def find_canary_conflict(self, spec: VaultClusterSpec) -> str:
        """Return the foreign mount or secret at the path of the default canary; empty if the token sees none."""
        if spec.snapshots.canary != CANARY:
            return ""
        if CANARY_MOUNT in spec.mounts:
            # Unlike `sys/mounts`, this only needs some permission inside the mount.
            mount = self._client.ask("GET", f"sys/internal/ui/mounts/{CANARY}")
            if mount.ok and mount.data.get("description") != CANARY_MOUNT.description:
                return f"the mount {CANARY_MOUNT.path}"
        # The job's own token may not read it, and trying would count as a denied request.
        allowed = self._client.ask("POST", "sys/capabilities-self", {"paths": [CANARY]}).data.get(CANARY, ())
        if {"read", "root"} & set(allowed) and holds_other_secret(self._client.ask("GET", CANARY).data):
            return f"the secret {CANARY}"
        return ""

    def write_canary(self, path: str, value: Mapping[str, str]) -> bool:
        """Write a secret, and return whether it succeeded."""
        answer = self._client.ask("POST", path, {"data": dict(value)})
        return answer.ok


class VaultTarget(VaultSource):
    """A cluster that a snapshot is restored into."""

    def restore(self, address: str, file: BinaryIO, *, force: bool) -> None:
        """Upload a snapshot to the leader, which verifies it first. `force` skips the sealed checksums.

        Raises:
            SightlineError: The leader refused the snapshot, or did not respond.
        """
        path = FORCED if force else SNAPSHOT
        for _ in range(MAX_BALANCER_ATTEMPTS):
            file.seek(0)
            answer = self._client.at(address).upload(path, file, timeout_s=RESTORE_S)
            if answer.status != _REDIRECT:
                break
            self._client.reconnect()
        expected(answer, "POST", path)

    def needs_unseal_keys(self, address: str) -> bool:
        """Return whether a server is sealed, and cannot unseal itself."""
        status = read_seal_status(self._client.at(address))
        return status.sealed and status.seal == "shamir"

    def list_mounts_and_policies(self) -> tuple[tuple[str, ...], tuple[str, ...]] | None:
        """Return the mounts and the policies; None without permission."""
        try:
            mounts = self._client.read("sys/mounts") or {}
            policies = self._client.list("sys/policies/acl")
        except VaultError:
            return None
        return tuple(sorted(mounts.get("data") or ())), tuple(sorted(policies))

    def servers(self) -> tuple[str, ...] | None:
        """Return the node IDs of Raft; None without permission."""
        try:
            raft = (self._client.read("sys/storage/raft/configuration") or {}).get("data") or {}
        except VaultError:
            return None
        return tuple(sorted(str(server["node_id"]) for server in raft.get("config", {}).get("servers") or ()))


def require_initialised(client: VaultClient) -> None:
    """Raise a SightlineError if servers respond, but none of them is initialised."""
    empty = []
    for address in client.connection.addresses:
        state = health(client, address, _HEALTH_S).state
        if state == "uninitialised":
            empty.append(address)
        elif state != "silent":
            return
    if empty:
        raise SightlineError(
            "the cluster is not initialised yet",
            where=", ".join(empty),
            why="snapshots can only be taken from, or restored into, an initialised cluster",
            help="run `sightline vault init`",
        )


def find_leader(source: VaultSource) -> ServerStatus | None:
    """Return the leader; None if there is none, or if two servers claim to be it during an election.

    Raises:
        SightlineError: The cluster has a leader, but only its standbys can be reached.
    """
    servers = [status for status in map(source.server_status, source.addresses) if status is not None]
    if leaders := [status for status in servers if status.leads]:
        # Two addresses may lead to the same server.
        return leaders[0] if len({(status.cluster_id, status.since) for status in leaders}) == 1 else None
    # For some seconds, a standby still names a leader that is gone.
    standby = next((status for status in servers if status.follows and source.forwards(status)), None)
    if standby is None:
        return None
    leader = source.reach_leader(standby)
    is_given = standby.follows != standby.address and standby.follows in source.addresses
    if (
        leader is None
        and not is_given
        and source.forwards(standby)
        and source.server_status(standby.address) == standby
    ):
        raise SightlineError(
            f"this address only reaches standbys, and the leader cannot be reached at {standby.follows}",
            where=standby.address,
            why="Vault does not forward snapshots; the leader's address needs a route and a valid certificate",
            help="use --address with the leader, a port-forward to it, or a load balancer that includes it",
        )
    return leader


def find_leader_at(source: VaultSource, address: str) -> ServerStatus | None:
    """Return the leader that one address reaches or names; None without one."""
    status = source.server_status(address)
    if status is not None and status.follows:
        return source.reach_leader(status)
    return status if status is not None and status.leads else None


def _may_follow(standby: ServerStatus) -> bool:
    if not is_http_url(standby.follows):
        return False
    is_plain = urlsplit(standby.address).scheme == "http"
    return urlsplit(standby.follows).scheme == "https" or (is_plain and is_loopback(standby.follows))
