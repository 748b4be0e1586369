"""Lets the browser trust a private CA.

Chromium has no option for that, only one to accept certain keys without any check. So the certificate is verified
here before each try, with its name and its dates, and the browser accepts only the key that passed.
"""

from __future__ import annotations

import base64
import hashlib
import socket
import ssl
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from sightline_core.http_client import Tls

if TYPE_CHECKING:
    from pathlib import Path

    from sightline_synthetics.journeys.trace_headers import Origins

_TIMEOUT_S = 5.0


def pin_keys(origins: Origins, ca_file: Path) -> tuple[list[str], dict[str, str]]:
    """Return the hashes of the keys that the CA vouches for, and by origin why it does not for others.

    The browser checks those as usual, but could only say that it does not know their CA.

    Raises:
        SightlineError: the file cannot be read.
    """
    context = Tls(ca_file=ca_file).context()
    keys, refused = set(), {}
    for origin in (urlsplit(name) for name in origins.names if name.startswith("https:")):
        try:
            with (
                socket.create_connection((origin.hostname, origin.port or 443), _TIMEOUT_S) as plain,
                context.wrap_socket(plain, server_hostname=origin.hostname) as secure,
            ):
                keys.add(_hash_key(secure.getpeercert(binary_form=True) or b""))
        except ssl.SSLCertVerificationError as error:
            refused[origin.geturl()] = error.verify_message
        except OSError:
            continue
    return sorted(keys), refused


def _hash_key(certificate: bytes) -> str:
    from cryptography import x509
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

    key = x509.load_der_x509_certificate(certificate).public_key()
    digest = hashlib.sha256(key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)).digest()
    return base64.b64encode(digest).decode()
