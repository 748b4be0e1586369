"""The findings of stock tools that are accepted, each with its reason. Rendered files have no suppressions."""

from __future__ import annotations

from dataclasses import dataclass
from fnmatch import fnmatchcase

REPLACED = {
    "CKV_K8S_43": "EKS210 and EKS211 compare digests with the lock file.",
    "CKV2_K8S_6": "`sightline kube flows` judges network policies.",
}
"""The checks of checkov that are not run."""


@dataclass(frozen=True, slots=True)
class Accepted:
    """A check of checkov that resources or objects may fail; `subjects` are patterns for `TYPE/NAME`."""

    check: str
    subjects: tuple[str, ...]
    why: str


ACCEPTED = (
    Accepted(
        "CKV_AWS_18", ("AWS::S3::Bucket/*",), "Their policies admit only named roles; use CloudTrail for a record."
    ),
    Accepted("CKV_AWS_27", ("AWS::SQS::Queue/*",), "The queue is encrypted by SQS, which the check does not know."),
    Accepted(
        "CKV_AWS_260",
        ("AWS::EC2::SecurityGroup/IngressPublicSecurityGroup",),
        "The public load balancer redirects HTTP to HTTPS.",
    ),
    Accepted(
        "CKV_K8S_8", ("CronJob/*", "Deployment/secret-sample", "StatefulSet/vault"), "A restart would not help them."
    ),
    Accepted(
        "CKV_K8S_9",
        ("CronJob/*", "Deployment/vault-kms-probe", "StatefulSet/vault"),
        "Nothing routes to these containers; Vault's server has a probe.",
    ),
    Accepted("CKV_K8S_11", ("*",), "A limit for the CPU throttles without need; requests share it."),
    Accepted("CKV_K8S_15", ("*",), "An image with a digest cannot change."),
    Accepted("CKV_K8S_35", ("Deployment/argocd-*",), "Argo CD reads the password of Redis from a variable."),
    Accepted("CKV_K8S_38", ("Deployment/argocd-agent-*", "StatefulSet/vault"), "They call the API server."),
    Accepted("CKV_K8S_40", ("*",), "The images have their own users; none is root, and no host path is mounted."),
)


def is_accepted(check: str, subject: str) -> bool:
    """Whether a resource or an object, as `TYPE/NAME`, may fail a check."""
    return any(entry.check == check and fnmatchcase(subject, one) for entry in ACCEPTED for one in entry.subjects)
