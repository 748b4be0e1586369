"""Takes the certificates from a CA file that someone else wrote."""

import re
import ssl

_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----\n[A-Za-z0-9+/=\n]+-----END CERTIFICATE-----")


def extract_certificates(text: str) -> str:
    """Return the certificates in PEM, without indentation and the notes that bundles have between them.

    Raises:
        ValueError: The text has a private key, no certificate, or a damaged one. The message follows a file's name.
    """
    if "PRIVATE KEY-----" in text:
        raise ValueError("holds a private key")
    lines = filter(None, map(str.strip, text.splitlines()))
    certificates = _CERTIFICATE.findall("\n".join(lines))
    if not certificates or len(certificates) != text.count("-----BEGIN"):
        raise ValueError("must hold only whole certificates in PEM")
    bundle = "\n".join(certificates) + "\n"
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=bundle)
    except ssl.SSLError as error:
        raise ValueError("holds a damaged certificate") from error
    return bundle
