"""Publishes the trust file of a private Sigstore by TUF. Unlike `instance`, it needs python-tuf and boto3."""
