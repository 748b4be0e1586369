"""A whole private Sigstore: Fulcio with its certificate log, Rekor v2, a timestamp authority, and two issuers.

Fulcio and the timestamp authority serve their metrics on all interfaces: `.make/offline` keeps those to itself.
"""

import json
import socket
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from tests.support.servers import ports
from tests.support.servers.issuer import GITHUB, Issuer, issuer
from tests.support.servers.kube_apiserver import KubeApiServer, kube_apiserver
from tests.support.servers.process import Server
from tests.support.servers.program import need
from tests.support.servers.sigstore_keys import PASSWORD, write_keys

PROGRAMS = ("cosign", "fulcio", "rekor", "tesseract", "timestamp-server")
_HOST = "127.0.0.1"
_SINCE = "start-time=2024-01-01T00:00:00Z"
_SOURCE = "https://github.com/{{ .repository }}"
_GITHUB_CERTIFICATES = {
    "subject-alternative-name-template": "https://github.com/{{ .job_workflow_ref }}",
    # https://github.com/sigstore/fulcio/blob/main/docs/oid-info.md
    "extension-templates": {
        "github-workflow-trigger": "event_name",
        "github-workflow-sha": "sha",
        "github-workflow-name": "workflow",
        "github-workflow-repository": "repository",
        "github-workflow-ref": "ref",
        "build-signer-uri": "https://github.com/{{ .job_workflow_ref }}",
        "build-signer-digest": "job_workflow_sha",
        "build-config-uri": "https://github.com/{{ .workflow_ref }}",
        "build-config-digest": "workflow_sha",
        "build-trigger": "event_name",
        "runner-environment": "runner_environment",
        "run-invocation-uri": _SOURCE + "/actions/runs/{{ .run_id }}/attempts/{{ .run_attempt }}",
        "source-repository-uri": _SOURCE,
        "source-repository-digest": "sha",
        "source-repository-ref": "ref",
        "source-repository-identifier": "repository_id",
        "source-repository-owner-uri": "https://github.com/{{ .repository_owner }}",
        "source-repository-owner-identifier": "repository_owner_id",
        "source-repository-visibility-at-signing": "repository_visibility",
    },
}


@dataclass(frozen=True)
class Sigstore:
    """A running instance. Fulcio certifies the tokens of both issuers, and the GitHub tokens of the first."""

    folder: Path
    """It has the keys in `pki/`."""
    issuer: Issuer
    other_issuer: Issuer
    urls: Mapping[str, str]
    """Of fulcio, ct, rekor and tsa."""
    servers: Mapping[str, Server]

    @property
    def trust_file(self) -> Path:
        """The file for `sigstore:` in a policy, and for sigstore-python's `--trust-config`."""
        return self.folder / "trust.json"

    @property
    def trusted_root(self) -> Path:
        """The file for cosign's `--trusted-root`."""
        return self.folder / "trusted-root.json"

    @property
    def signing_config(self) -> Path:
        """The file for cosign's `--signing-config`."""
        return self.folder / "signing-config.json"

    def keyless(self, token: str) -> list[str]:
        """Return the options with which cosign 3 signs here by a token."""
        files = ["--signing-config", str(self.signing_config), "--trusted-root", str(self.trusted_root)]
        return ["--yes", *files, "--identity-token", token]

    def cosign(self, *arguments: object) -> str:
        """Run cosign 3 without any setting of this machine, and return its output. It must succeed."""
        command = [need("cosign"), *map(str, arguments)]
        environment = {"HOME": str(self.folder), "COSIGN_PASSWORD": ""}
        done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=90, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout


@contextmanager
def sigstore(folder: Path, *, clusters: Sequence[KubeApiServer] = (), first_entry: bool = True) -> Iterator[Sigstore]:
    """Serve a new instance.

    Fulcio also certifies the service accounts of `clusters`, which come from `issuing_cluster`. With `first_entry`,
    the log has one entry already: cosign writes the bundle of entry 0 without its index.
    """
    write_keys(folder / "pki")
    with ExitStack() as stack:
        issuers = [stack.enter_context(issuer(folder / name)) for name in ("issuer", "other-issuer")]
        (folder / "fulcio.yaml").write_text(yaml.safe_dump(_configure_fulcio(issuers, clusters)))
        served = dict(zip(("ct", "rekor", "tsa", "fulcio"), (free := ports.free(8)), strict=False))
        proxy = {"HTTPS_PROXY": issuers[0].url, "SSL_CERT_FILE": str(issuers[0].ca)}
        servers = {name: Server(name, line, folder, proxy) for name, line in _write_commands(served, free[4:]).items()}
        for server in servers.values():
            stack.callback(server.close)
            server.start()
        for name, server in servers.items():
            server.until(lambda port=served[name]: socket.create_connection((_HOST, port), 2).close() is None)
        made = Sigstore(folder, *issuers, {name: f"http://{_HOST}:{port}" for name, port in served.items()}, servers)
        _write_trust(made)
        if first_entry:
            bundle = folder / "first.sigstore.json"
            made.cosign("sign-blob", *made.keyless(made.issuer.token()), "--bundle", bundle, made.trust_file)
        yield made


@contextmanager
def issuing_cluster(folder: Path, *, arguments: Sequence[str] = ()) -> Iterator[KubeApiServer]:
    """Serve a cluster whose `url` is the issuer of its tokens, and whose keys everybody may read.

    A token for Fulcio is `cluster.token_of(namespace, name, ["sigstore"])`.
    """
    (port,) = ports.free(1)
    url = f"https://{_HOST}:{port}"
    with kube_apiserver(folder, port=port, issuer=url, arguments=arguments) as cluster:
        role = {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole"}
        binding = {
            "metadata": {"name": "issuer-discovery"},
            "roleRef": role | {"name": "system:service-account-issuer-discovery"},
            "subjects": [{"apiGroup": role["apiGroup"], "kind": "Group", "name": "system:unauthenticated"}],
        }
        cluster.ask("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", binding).expect()
        yield cluster


def _configure_fulcio(issuers: Sequence[Issuer], clusters: Sequence[KubeApiServer]) -> dict[str, Any]:
    known = {each.url: {"type": "email"} for each in issuers}
    known[GITHUB] = {"type": "ci-provider", "ci-provider": "github"}
    known |= {cluster.url: {"type": "kubernetes", "ca-cert": cluster.ca.read_text()} for cluster in clusters}
    entries = {url: {"issuer-url": url, "client-id": "sigstore"} | entry for url, entry in known.items()}
    return {"oidc-issuers": entries, "ci-issuer-metadata": {"github": _GITHUB_CERTIFICATES}}


def _write_commands(served: Mapping[str, int], spare: Sequence[int]) -> dict[str, list[str]]:
    """Return the command of each server; paths are relative to the instance's folder."""
    lines = {
        ("ct", "tesseract"): f"--private_key=pki/ct.key --origin={_HOST} --storage_dir=ct --checkpoint_interval=200ms "
        f"--roots_pem_file=pki/fulcio.pem --ext_key_usages=CodeSigning --http_endpoint={_HOST}:{served['ct']}",
        ("rekor", "rekor"): f"serve --hostname={_HOST} --http-port={served['rekor']} --grpc-port={spare[0]} "
        f"--http-metrics-port={spare[1]} --storage-dir=rekor --signer-filepath=pki/rekor.key "
        "--checkpoint-interval=200ms --batch-max-age=50ms",
        ("tsa", "timestamp-server"): f"serve --host={_HOST} --port={served['tsa']} --timestamp-signer=file "
        "--file-signer-key-path=pki/tsa.key --certificate-chain-path=pki/tsa.pem --disable-ntp-monitoring",
        ("fulcio", "fulcio"): f"serve --host={_HOST} --port={served['fulcio']} --grpc-host={_HOST} "
        f"--grpc-port={spare[2]} --metrics-port={spare[3]} --legacy-unix-domain-socket=fulcio.sock --ca=fileca "
        f"--fileca-cert=pki/fulcio.pem --fileca-key=pki/fulcio.key --fileca-key-passwd={PASSWORD} --fileca-watch=false "
        f"--config-path=fulcio.yaml --ct-log-url=http://{_HOST}:{served['ct']} --ct-log-public-key-path=pki/ct.pub",
    }
    return {name: [need(program), *line.split()] for (name, program), line in lines.items()}


def _write_trust(made: Sigstore) -> None:
    urls, pki, service = made.urls, made.folder / "pki", f"{_SINCE},operator=test"
    tsa = f"url={urls['tsa']}/api/v1/timestamp"
    made.cosign(
        *("signing-config", "create", "--out", made.signing_config, "--rekor-config=ANY", "--tsa-config=ANY"),
        f"--fulcio=url={urls['fulcio']},api-version=1,{service}",
        f"--oidc-provider=url={made.issuer.url},api-version=1,{service}",
        f"--rekor=url={urls['rekor']},api-version=2,{service}",
        f"--tsa={tsa},api-version=1,{service}",
    )
    made.cosign(
        *("trusted-root", "create", "--out", made.trusted_root),
        f"--fulcio=url={urls['fulcio']},certificate-chain={pki}/fulcio.pem",
        f"--ctfe=url={urls['ct']},public-key={pki}/ct.pub,{_SINCE}",
        f"--rekor=url={urls['rekor']},public-key={pki}/rekor.pub,{_SINCE},origin={_HOST}",
        f"--tsa={tsa},certificate-chain={pki}/tsa.pem",
    )
    trust = {
        "mediaType": "application/vnd.dev.sigstore.clienttrustconfig.v0.1+json",
        "trustedRoot": json.loads(made.trusted_root.read_text()),
        "signingConfig": json.loads(made.signing_config.read_text()),
    }
    made.trust_file.write_text(json.dumps(trust, indent=2))
