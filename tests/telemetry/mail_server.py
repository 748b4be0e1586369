"""An SMTP server on the loopback address, with STARTTLS and a login."""

import ssl
from contextlib import contextmanager
from socketserver import StreamRequestHandler, ThreadingTCPServer

import trustme

from tests.support.socket_server import run_server

_ANSWERS = {b"EHLO": b"250-mail\r\n250-STARTTLS\r\n250 AUTH PLAIN", b"AUTH": b"235 welcome", b"QUIT": b"221 bye"}


@contextmanager
def mail_server(authority_file):
    """Yield the port and the list of accepted mails. A mail that has `spam` is refused, and quoted in the answer."""
    authority = trustme.CA()
    authority.cert_pem.write_to_path(authority_file)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    authority.issue_cert("127.0.0.1").configure_cert(tls)
    mails = []

    class Session(StreamRequestHandler):
        def handle(self):
            self.answer(b"220 ready")
            while command := self.rfile.readline()[:4].upper():
                if command == b"STAR":
                    self.answer(b"220 go ahead")
                    self.request = tls.wrap_socket(self.request, server_side=True)
                    self.setup()
                elif command == b"DATA":
                    self.receive_mail()
                else:
                    self.answer(_ANSWERS.get(command, b"250 fine"))

        def finish(self):
            super().finish()
            self.request.close()

        def receive_mail(self):
            self.answer(b"354 go ahead")
            lines = []
            while (line := self.rfile.readline()) not in {b".\r\n", b""}:
                lines.append(line.strip())
            mail = b" ".join(lines)
            if b"spam" in mail:
                self.answer(b"554 " + mail)
            else:
                mails.append(mail)
                self.answer(b"250 queued")

        def answer(self, text):
            self.wfile.write(text + b"\r\n")

    with run_server(ThreadingTCPServer(("127.0.0.1", 0), Session)) as server:
        yield server.server_address[1], mails
