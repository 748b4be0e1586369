"""The script of docs/signing/promotion.md, between two registries."""

import hashlib
import http.client
import json
import os
import re
import shutil
import subprocess
import sys
from collections import defaultdict
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
from werkzeug import Response

from tests.signing.policies import write_policy
from tests.signing.sign.conftest import PASSWORD, SBOM
from tests.support import fast_yaml as yaml
from tests.support.mock_server import MockServer, raw_path
from tests.support.servers.fixtures import require
from tests.support.servers.program import CHECKOUT, need
from tests.support.servers.registry import Registry, registry
from tests.support.waiting import DEADLINE_S

pytestmark = [
    pytest.mark.real_servers,
    pytest.mark.timeout(300),
    pytest.mark.skipif(not shutil.which("jq"), reason="no jq on the PATH"),
]
BLOCKS = dict(re.findall(r"(?s)```(\w+)\n(.*?)```", (CHECKOUT / "docs/signing/promotion.md").read_text()))
INDEX = "application/vnd.oci.image.index.v1+json"


def add_referrers_api(host):
    """Return a proxy for a registry, which lists the manifests that were pushed with a subject."""
    referrers = defaultdict(dict)

    def handle(request):
        if "/referrers/" in request.path:
            index = {"schemaVersion": 2, "mediaType": INDEX, "manifests": list(referrers[request.path].values())}
            return Response(json.dumps(index), content_type=INDEX)
        body = request.get_data()
        headers = {name: value for name, value in request.headers if name != "Transfer-Encoding"}
        with closing(http.client.HTTPConnection(host, timeout=DEADLINE_S)) as connection:
            connection.request(request.method, raw_path(request), body, headers)
            answer = connection.getresponse()
            kept = [header for header in answer.getheaders() if header[0] != "Transfer-Encoding"]
            response = Response(iter([answer.read()]), answer.status, kept)
        repository, is_manifest, _ = request.path.partition("/manifests/")
        if is_manifest and request.method == "PUT" and (subject := json.loads(body).get("subject")):
            referrers[f"{repository}/referrers/{subject['digest']}"][body] = describe(body)
            response.headers["OCI-Subject"] = subject["digest"]
        return response

    return MockServer(handle)


def describe(manifest):
    """Return the descriptor of a manifest."""
    fields = json.loads(manifest)
    kept = {name: fields[name] for name in ("mediaType", "artifactType", "annotations") if name in fields}
    return kept | {"digest": f"sha256:{hashlib.sha256(manifest).hexdigest()}", "size": len(manifest)}


def push_index(source):
    """Push `ci/web:v1` for two platforms, and return the digests of the index and of each."""
    platforms = []
    for name in ("amd64", "arm64"):
        source.push("ci/web", name)
        platform = {"platform": {"os": "linux", "architecture": name}}
        platforms.append(describe(source.ask("GET", f"ci/web/manifests/{name}")) | platform)
    index = json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": platforms}).encode()
    source.ask("PUT", "ci/web/manifests/v1", index, INDEX)
    return [part["digest"] for part in (describe(index), *platforms)]


@pytest.fixture
def start_registry(tmp_path):
    """Starts a registry. It is called `localhost`, for which oras uses plain HTTP."""
    require("crane", "oras", "cosign", "cosign-2.6")
    with ExitStack() as stack:

        def start(name, listing):
            running = stack.enter_context(registry(tmp_path / name))
            address = stack.enter_context(add_referrers_api(running.host)).url if listing == "api" else running.host
            return Registry(f"localhost:{address.rpartition(':')[2]}", running.server)

        yield start


def run(*command):
    """Run a program with our tools on the PATH."""
    folders = [str(Path(program).parent) for program in (sys.executable, need("oras"))]
    environment = os.environ | {"PATH": os.pathsep.join([*folders, os.environ["PATH"]])}
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)


@pytest.mark.costly_except("tag-api")
@pytest.mark.parametrize("source_listing", ["tag", "api"])
@pytest.mark.parametrize("target_listing", ["tag", "api"])
def test_an_index_is_promoted_with_all_its_evidence(user, start_registry, source_listing, target_listing):
    """A plain copy is refused, and so is one without `signed_as`, which gets no tag."""
    source, target = start_registry("source", source_listing), start_registry("target", target_listing)
    built, promoted, digests = f"{source.host}/ci/web", f"{target.host}/shop/web", push_index(source)
    signers = {"release": {"key": {"public": "ci.pub", "private": "ci.key"}}}
    user.export(COSIGN_PASSWORD=PASSWORD, SIGHTLINE_COSIGN=need("cosign"))
    user.run("signing", "key", "--create", "ci.key")
    user.write_policy(signers)
    image, sbom = f"{built}@{digests[0]}", f"--predicate={user.write('sbom.json', SBOM)}"
    user.run("sign", "image", image, "--legacy")
    user.run("sign", "attest", image, "--type=sbom", sbom)
    legacy = ("--key=ci.key", "--type=cyclonedx")
    run(need("cosign-2.6"), "attest", "--yes", "--tlog-upload=false", *legacy, sbom, image).check_returncode()

    def localise(text):
        return text.replace("build.example.com", source.host).replace("prod.example.com", target.host)

    def list_tags():
        return json.loads(target.ask("GET", "shop/web/tags/list"))["tags"]

    user.write("promote.sh", BLOCKS["sh"])
    command, (rule,) = localise(BLOCKS["console"]).split(), yaml.safe_load(localise(BLOCKS["yaml"]))["rules"]
    run(need("crane"), "copy", image, f"{target.host}/plain:v1").check_returncode()
    assert "SIG102" in user.run("verify", "image", f"{target.host}/plain:v1", "--json", code=1).out

    write_policy(Path(), signers=signers, rules=[rule | {"signed_as": []}])
    refused = run(*command)
    assert "another repository" in refused.stdout + refused.stderr
    assert (refused.returncode, "v1" in list_tags()) == (1, False)

    write_policy(Path(), signers=signers, rules=[rule])
    done = run(*command)
    assert done.returncode == 0, done.stderr
    user.run("verify", "image", f"{promoted}:v1")
    tags = [digest.replace(":", "-") for digest in digests]
    assert (tags[0] in list_tags()) == (target_listing == "tag")
    for tag in (f"{tags[0]}.att", *(f"{tag}.sig" for tag in tags)):
        assert target.ask("GET", f"shop/web/manifests/{tag}") == source.ask("GET", f"ci/web/manifests/{tag}")
    write_policy(Path(), signers=signers, rules=[rule | {"legacy": False, "attestations": []}])
    for digest in digests:
        user.run("verify", "image", f"{promoted}@{digest}")

    other = target.push("shop/web", f"{tags[1]}.sig")
    assert "would replace it" in run(*command).stderr
    assert other.endswith(describe(target.ask("GET", f"shop/web/manifests/{tags[1]}.sig"))["digest"])
