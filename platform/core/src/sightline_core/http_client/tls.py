"""The TLS settings of clients. Certificates are always verified."""

from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.files import check_size

if TYPE_CHECKING:
    import ssl


@dataclass(frozen=True, slots=True)
class Tls:
    """Settings of TLS.

    Args:
        ca_file: trusted certificates (PEM). Default: those of the system.
        ca_text: the same, as text.
        server_name: the name in the server's certificate. Default: the host of the URL.
        certificate: the client's certificate (PEM).
        key: its private key. Default: in the file of the certificate.
    """

    ca_file: Path | None = None
    ca_text: str = ""
    server_name: str = ""
    certificate: Path | None = None
    key: Path | None = None

    def context(self) -> ssl.SSLContext:
        """Return the SSL context.

        Raises:
            SightlineError: a file or a certificate cannot be read.
        """
        import ssl

        try:
            if self.ca_file:
                check_size(self.ca_file.stat().st_size, str(self.ca_file))
            context = ssl.create_default_context(
                cafile=str(self.ca_file) if self.ca_file else None, cadata=self.ca_text or None
            )
        except (OSError, ValueError) as error:
            where = str(self.ca_file or "")
            raise SightlineError("cannot read the CA certificate", where=where, why=str(error)) from error
        if self.certificate:
            try:
                context.load_cert_chain(self.certificate, self.key)
            except (OSError, ValueError) as error:
                where = str(self.certificate)
                raise SightlineError("cannot read the client certificate", where=where, why=str(error)) from error
        return context
