"""Base64 that may be in the standard alphabet or in that for URLs. Python's `altchars` is to accept only one."""

_STANDARD = str.maketrans("-_", "+/")


def to_standard_alphabet(text: str) -> str:
    """Return Base64 in the alphabet that `base64.b64decode` reads."""
    return text.translate(_STANDARD)
