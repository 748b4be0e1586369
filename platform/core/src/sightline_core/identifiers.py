"""The start of the URIs that name Sightline's formats in evidence, provenance and OSCAL."""

IDENTIFIER_BASE = "https://git.example.com/sightline"
"""A name, not an address to visit. Signed files hold it, so it never changes."""
