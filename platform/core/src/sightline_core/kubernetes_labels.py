"""The syntax of Kubernetes' labels: https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/."""

import re

DNS_SUBDOMAIN = re.compile(r"(?=.{1,253}$)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*")
LABEL_VALUE = re.compile(r"([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?")


def is_label_key(key: str) -> bool:
    """Whether a text is NAME or PREFIX/NAME, as the API server requires of a label's key."""
    prefix, slash, name = key.rpartition("/")
    return bool(name and LABEL_VALUE.fullmatch(name) and (not slash or DNS_SUBDOMAIN.fullmatch(prefix)))
