"""A registry in this process, any answer of which a test can replace."""

import itertools
import json
import secrets
import socketserver
import time
from contextlib import contextmanager

from sightline_signing.registry.manifests import INDEX, compute_digest
from sightline_signing.registry.references import parse_image
from tests.support.socket_server import RawHandler, run_server

BUNDLE = "application/vnd.dev.sigstore.bundle.v0.3+json"
EMPTY = "application/vnd.oci.empty.v1+json"
LEGACY = "application/vnd.dev.cosign.simplesigning.v1+json"
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
MISSING = (404, {}, b'{"errors": [{"code": "MANIFEST_UNKNOWN"}]}')
OK = b"HTTP/1.1 200 OK\r\n"


def describe(content, media_type, **fields):
    """Return the descriptor of some content."""
    return {"mediaType": media_type, "digest": compute_digest(content), "size": len(content), **fields}


def write_index(entries):
    """Return an index as bytes."""
    return json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": entries}).encode()


def endless(start=OK + b"\r\n", piece=b" " * 2**16, pause_s=0.0):
    """Return an answer that repeats a piece until the client hangs up. `start` has the status line."""

    def answer(_request):
        for each in itertools.chain([start], itertools.repeat(piece)):
            yield each
            time.sleep(pause_s)

    return answer


class MemoryRegistry(socketserver.ThreadingTCPServer):
    """`answers` has, for each path, (status, headers, body), or a function of the request that returns one.

    Such a function can also yield the raw bytes of the answer. `gate` sees each request first, and may answer it.
    Referrers are listed by the API or, without `api`, under the fallback tag as cosign writes it.
    """

    request_queue_size = 32

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.host = f"127.0.0.1:{self.server_address[1]}"
        self.answers = {}
        self.asked = []
        self.gate = lambda _request: None
        self.api = True
        self.closed = False
        self._lists = {}
        self._saved = {}

    def save(self):
        """Remember the answers."""
        self._saved = dict(self.answers)

    def restore(self):
        """Forget all that was stored since `save`."""
        self.answers, self._lists = dict(self._saved), {}

    def push(self, path="acme/shop", tag="1"):
        """Store a new image under a tag, and return it by its digest."""
        image = parse_image(f"{self.host}/{path}:{tag}")
        layers = [describe(secrets.token_bytes(8), "application/vnd.oci.image.layer.v1.tar")]
        return image.pin(self.put_manifest(image, layers, tag)["digest"])

    def copy(self, image, path):
        """Store the same image in another repository, without its evidence."""
        copy = parse_image(f"{self.host}/{path}@{image.digest}")
        self.put(copy, f"manifests/{image.digest}", self.answers[f"/v2/{image.path}/manifests/{image.digest}"])
        return copy

    def put(self, image, path, answer):
        """Set the answer for a path in the repository of an image; bytes are a success."""
        self.answers[f"/v2/{image.path}/{path}"] = (200, {}, answer) if isinstance(answer, bytes) else answer

    def put_blob(self, image, content, media_type, **fields):
        """Store a blob, and return its descriptor."""
        self.put(image, f"blobs/{compute_digest(content)}", content)
        return describe(content, media_type, **fields)

    def put_manifest(self, image, layers, tag=""):
        """Store a manifest, and return its descriptor."""
        body = {"schemaVersion": 2, "mediaType": MANIFEST, "config": describe(b"{}", EMPTY), "layers": layers}
        content = json.dumps(body).encode()
        digest = compute_digest(content)
        for name in {digest, tag or digest}:
            self.put(image, f"manifests/{name}", (200, {"Docker-Content-Digest": digest}, content))
        return describe(content, MANIFEST)

    def attach(self, image, content, **layer):
        """Store a bundle as a referrer, and return the referrer's descriptor; `layer` overrides that of the bundle."""
        entry = self.put_manifest(image, [self.put_blob(image, content, BUNDLE, **layer)])
        return self.refer(image, entry | {"artifactType": BUNDLE if self.api else EMPTY})

    def refer(self, image, entry):
        """Add an entry to the referrers of an image, and return it."""
        path = f"referrers/{image.digest}" if self.api else f"manifests/{name_tag(image)}"
        entries = self._lists.setdefault((image.path, path), [])
        entries.append(entry)
        self.put(image, path, lambda _request: (200, {}, write_index(entries)))
        return entry

    def attach_legacy(self, image, payload, annotations):
        """Add a layer to the tag `sha256-HEX.sig`."""
        layers = self._lists.setdefault((image, LEGACY), [])
        layers.append(self.put_blob(image, payload, LEGACY, annotations=annotations))
        self.put_manifest(image, layers, name_tag(image, ".sig"))


def name_tag(image, suffix=""):
    """Return the tag that is named after the digest of an image."""
    return image.digest.replace(":", "-") + suffix


@contextmanager
def serve_registry():
    """Serve an empty registry."""
    with run_server(MemoryRegistry()) as made:
        try:
            yield made
        finally:
            made.closed = True


class _Handler(RawHandler):
    """Not a `MockServer`: it keeps connections alive, and sends broken and endless responses."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        self.server.asked.append((self.path, self.headers.get("Authorization")))
        answer = self.server.gate(self) or self.server.answers.get(self.path.partition("?")[0], MISSING)
        answer = answer(self) if callable(answer) else answer
        if isinstance(answer, tuple):
            status, headers, body = answer
            self.respond(status, body, headers)
            return
        self.close_connection = True
        for piece in itertools.takewhile(lambda _: not self.server.closed, answer):
            self.wfile.write(piece)
