"""Keeps boto3 away from all real credentials and from the instance metadata."""

import datetime as dt
import os

from tests.support.servers.cloudformation import KEY_PREFIX

TODAY = dt.date(2026, 12, 1)


def use_credentials(monkeypatch, account):
    """Give boto3 the key of an account in moto; with None, no credentials at all."""
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    for name in ("AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE", "BOTO_CONFIG"):
        monkeypatch.setenv(name, os.devnull)
    if account:
        monkeypatch.setenv("AWS_ACCESS_KEY_ID", KEY_PREFIX + account)
        monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "testing")
