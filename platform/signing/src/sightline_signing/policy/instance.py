"""The fields of `instance` in a policy file."""

from __future__ import annotations

import ipaddress
from typing import Annotated

from sightline_core.spec import Doc, Parsed, ParseError, Pattern, Range, spec_class

_LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"


def _parse_cidr(text: str) -> str:
    try:
        return str(ipaddress.IPv4Network(text))
    except ValueError:
        raise ParseError("not an IPv4 network", help="write its first address and a prefix: 10.0.0.0/24") from None


Cidrs = Annotated[tuple[Annotated[str, Parsed(_parse_cidr)], ...], Range(least=1)]


@spec_class
class Instance:
    """A private Sigstore on EKS."""

    domain: Annotated[
        str,
        Pattern(
            rf"(?=.{{1,200}}$){_LABEL}(\.{_LABEL})+", help="write a domain in lower case, such as sigstore.acme.com"
        ),
        Doc("The servers are fulcio-N, rekor-N and tsa-N in this domain."),
    ]
    region: Annotated[
        str,
        Pattern("(?!cn-)[a-z]{2}-[a-z]+-[0-9]", help="write a commercial region of AWS, such as eu-central-1"),
        Doc("The region of the cluster."),
    ]
    bucket: Annotated[
        str,
        Pattern("[a-z][a-z0-9-]{1,56}[a-z0-9]", help="use 3 to 58 lower-case letters, digits and -"),
        Doc("The buckets BUCKET-logs and BUCKET-tuf are created."),
    ]
    aws_cli_image: Annotated[
        str,
        Pattern(
            r"[a-z0-9][\w./:-]*@sha256:[0-9a-f]{64}",
            help="use the output of `crane digest --full-ref public.ecr.aws/aws-cli/aws-cli:latest`",
        ),
        Doc("The image that copies the logs to S3 and back, with its digest."),
    ]
    load_balancer_cidrs: Annotated[Cidrs, Doc("The subnets of the internal load balancer.")]
    endpoint_cidrs: Annotated[Cidrs, Doc("The addresses of the VPC endpoints of KMS and S3.")]
    issuer_cidrs: Annotated[Cidrs, Doc("Where Fulcio fetches the keys of issuers. Default: all public addresses.")] = ()
    generations: Annotated[
        tuple[Annotated[int, Range(least=1)], ...],
        Range(least=1),
        Doc("The sets of keys and servers that run: one, and two during a rotation."),
    ] = (1,)
    namespace: Annotated[str, Pattern(_LABEL, help="use the name of a namespace"), Doc("It is created.")] = "sigstore"
    storage_class: Annotated[
        str, Pattern("[a-z0-9][a-z0-9.-]*", help="use the name of a storage class"), Doc("For the logs' volumes.")
    ] = "gp3"
