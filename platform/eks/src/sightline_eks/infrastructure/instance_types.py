"""What the name of an EC2 instance type says.

https://docs.aws.amazon.com/ec2/latest/instancetypes/instance-type-names.html
"""

import re

_GRAVITON = re.compile(r"a1\.|[a-z]+[0-9]+g|p[0-9]+e-gb")
_NVIDIA = re.compile(r"(p|gr?)[0-9]+(?![0-9]|ad)")
_NEURON = re.compile(r"(inf|trn)[0-9]")
_XEN = re.compile(r"(c[134]|cc2|d2|f1|g[23]s?|h1|i[23]|m[1-4]|p[23]|r[34]|t[12]|x1e?)\.(?!metal)")
_WITHOUT_AL2023 = re.compile(r"a1\.|mac")


def find_architecture(instance_type: str) -> str:
    """Return `arm64` or `x86_64`."""
    return "arm64" if _GRAVITON.match(instance_type) else "x86_64"


def find_ami_type(instance_type: str) -> str:
    """Return the variant of Amazon Linux 2023 that has the drivers for a type, as EKS names it."""
    architecture = "ARM_64" if find_architecture(instance_type) == "arm64" else "x86_64"
    variant = "NVIDIA" if _NVIDIA.match(instance_type) else "NEURON" if _NEURON.match(instance_type) else "STANDARD"
    return f"AL2023_{architecture}_{variant}"


def find_obstacle(instance_type: str) -> str:
    """Return why a type cannot be a node; an empty string if it can."""
    if _XEN.match(instance_type):
        return "is not built on Nitro, which the prefix delegation of the VPC CNI needs"
    return "does not run Amazon Linux 2023" if _WITHOUT_AL2023.match(instance_type) else ""
