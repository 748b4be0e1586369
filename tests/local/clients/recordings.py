"""Record what a tracer sends to the backend, and send it again.

A recording is a folder of `golden`: `index.json` has the requests and the datagrams, each body is a file with the
tracer's own bytes, and `output.txt` is the service's standard output.
"""

import contextlib
import json
import re
import shutil
import socket
import tempfile
from pathlib import Path

from msgspec import msgpack
from werkzeug import Response

from tests.support.mock_server import MockServer
from tests.support.servers.program import CHECKOUT

GOLDEN = Path(__file__).parent / "golden"
HEADERS_TO_DROP = {"host", "connection", "content-length", "transfer-encoding", "accept-encoding"}
MACHINE_HEADERS = {"datadog-container-id", "datadog-entity-id"}
SIGNALS = ("/traces", "/stats", "/logs")
PRIVATE_RESOURCE_KEYS = "container.id,host.name,os.description,os.version,process.command_args,process.executable.path"
VARIABLES = {"OTEL_RESOURCE_DISABLED_KEYS": PRIVATE_RESOURCE_KEYS}
"""Keep a tracer from describing this machine."""
MAX_DATAGRAM = 65_535


class Recorder:
    """Stands between a tracer and the backend, within a `with` block."""

    def __init__(self, backend):
        self._backend = backend
        self._requests = []
        self._datagrams = []
        self._socket = socket.socket(type=socket.SOCK_DGRAM)
        self._socket.bind(("127.0.0.1", 0))
        self._socket.setblocking(False)  # noqa: FBT003 - it takes no keyword
        self._server = MockServer(self._forward)

    def __enter__(self):
        self._server.__enter__()
        self.url = self._server.url
        self.dogstatsd_port = self._socket.getsockname()[1]
        return self

    def __exit__(self, *error):
        self._socket.close()
        self._server.__exit__(*error)

    def _forward(self, request):
        app = "otlp" if request.path.startswith("/v1/") else "agent"
        left_out = HEADERS_TO_DROP | MACHINE_HEADERS
        headers = {name.lower(): value for name, value in request.headers if name.lower() not in left_out}
        body = request.get_data()
        # Tracers probe the endpoints with empty lists.
        if request.path.endswith(SIGNALS) and b"billing" in body:
            self._requests.append(
                ({"app": app, "method": request.method, "path": request.path, "headers": headers}, body)
            )
        answer = self._backend.send(app, request.method, request.path, body, **headers)
        return Response(answer.data, answer.status, content_type=answer.headers.get("content-type"))

    def forward_datagrams(self):
        """Pass on those of the service that have come, without the clients' metrics about themselves."""
        with contextlib.suppress(BlockingIOError):
            while datagram := self._socket.recv(MAX_DATAGRAM):
                lines = [line for line in datagram.splitlines(keepends=True) if line.startswith((b"billing.", b"_e{"))]
                if lines:
                    self._datagrams.append(b"".join(lines).decode())
                    send_datagram(self._backend, self._datagrams[-1])

    def save(self, name, output):
        folder = GOLDEN / name
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        requests = []
        for number, (request, body) in enumerate(self._requests):
            requests.append({**request, "body": f"{number}.bin"})
            (folder / f"{number}.bin").write_bytes(mask(body))
        index = json.dumps({"requests": requests, "datagrams": self._datagrams}, indent=1, ensure_ascii=False)
        (folder / "index.json").write_bytes(mask(f"{index}\n".encode()))
        (folder / "output.txt").write_bytes(mask(output.read_bytes()))


def mask(data):
    """Overwrite this machine's name and paths. Their lengths stay, as msgpack and protobuf have them in front."""
    host = socket.gethostname().encode()
    data = data.replace(msgpack.encode(host.decode()), msgpack.encode("x" * len(host)))
    folders = [
        re.escape(str(folder).encode()) + rb"/[\w./@!-]*" for folder in (CHECKOUT, Path.home(), tempfile.gettempdir())
    ]
    return re.sub(b"|".join(folders), lambda found: b"x" * len(found[0]), data)


def send_datagram(backend, text):
    with socket.socket(type=socket.SOCK_DGRAM) as sender:
        sender.sendto(text.encode(), ("127.0.0.1", backend.port("dogstatsd")))


def replay(name, backend, output):
    """Send a recording to the backend, which follows the file `output`."""
    folder = GOLDEN / name
    index = json.loads((folder / "index.json").read_bytes())
    for request in index["requests"]:
        body = (folder / request["body"]).read_bytes()
        answer = backend.send(request["app"], request["method"], request["path"], body, **request["headers"])
        assert answer.status == 200, answer.data
    for datagram in index["datagrams"]:
        send_datagram(backend, datagram)
    shutil.copy(folder / "output.txt", output)
