"""What the name of an EC2 instance type says: https://docs.aws.amazon.com/ec2/latest/instancetypes/instance-type-names.html"""

from __future__ import annotations

import re

_GRAVITON = re.compile(r"a1\.|[a-z]+[0-9]+g|p[0-9]+e-gb")
_NVIDIA = re.compile(r"(p|gr?)[0-9]+(?!ad)")
_NEURON = re.compile(r"(inf|trn)[0-9]")


def find_architecture(instance_type: str) -> str:
    """Return `arm64` or `x86_64`."""
    return "arm64" if _GRAVITON.match(instance_type) else "x86_64"


def find_ami_type(instance_type: str) -> str:
    """Return the variant of Amazon Linux 2023 that has the drivers for a type, as EKS names it."""
    architecture = "ARM_64" if find_architecture(instance_type) == "arm64" else "x86_64"
    variant = "NVIDIA" if _NVIDIA.match(instance_type) else "NEURON" if _NEURON.match(instance_type) else "STANDARD"
    return f"AL2023_{architecture}_{variant}"
