"""Signed in-toto statements in DSSE envelopes. Keys in files need the extra `vault`."""
