"""Starts and stops the servers that `MockServer` cannot replace: broken responses, keep-alive, other protocols."""

import ssl
import sys
import threading
import traceback
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

# A server takes up to this long to stop. A shorter interval costs CPU time while it is idle.
POLL_INTERVAL_S = 0.01


class RawHandler(BaseHTTPRequestHandler):
    """A handler with access to its connection."""

    def read_body(self):
        return self.rfile.read(int(self.headers.get("Content-Length") or 0))

    def respond(self, status, body=b"", headers=None):
        """Send a response; `headers` may state a wrong `Content-Length`."""
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, *_):
        """Stay out of the output that tests capture."""


@contextmanager
def run_server(server):
    """Run a `socketserver` server in a thread and yield it; then close it, and raise a handler's failed assertion."""
    failures = []

    def handle_error(*_):
        error = sys.exception()
        if isinstance(error, AssertionError):
            failures.append(error)
        elif not isinstance(error, OSError):  # many tests have clients that hang up
            traceback.print_exception(error)

    server.handle_error = handle_error
    server.daemon_threads = True
    thread = threading.Thread(target=server.serve_forever, args=(POLL_INTERVAL_S,), daemon=True)
    with server:
        thread.start()
        try:
            yield server
        finally:
            server.shutdown()
            thread.join()
    if failures:
        raise failures[0]


@contextmanager
def serve_handler(handler, tls=None):
    """Serve a handler class of `http.server` on a free port, and yield the URL."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), handler)
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    with run_server(server):
        yield f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}"


def create_tls(files, client_ca=None):
    """Return a server's context for (certificate, key). With `client_ca`, it requires a client certificate."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*files)
    if client_ca:
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_verify_locations(client_ca)
    return context
