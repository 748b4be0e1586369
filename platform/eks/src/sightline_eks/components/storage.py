"""The default StorageClass: encrypted gp3 volumes of the EBS CSI add-on.

https://github.com/kubernetes-sigs/aws-ebs-csi-driver/blob/master/docs/parameters.md
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.model import fixed_settings
from sightline_eks.model.argocd import RECREATED
from sightline_eks.model.component import STORAGE_CLASS, Component

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


def build(env: Environment) -> Iterator[Component]:
    """Yield the class."""
    annotations = {
        "storageclass.kubernetes.io/is-default-class": "true",
        # Its parameters cannot be changed. Existing volumes do not depend on it.
        **RECREATED,
    }
    storage_class = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": STORAGE_CLASS, "annotations": annotations},
        "provisioner": fixed_settings.VOLUME_PROVISIONER,
        "parameters": {
            "type": "gp3",
            "encrypted": "true",
            "tagSpecification_1": f"env={env.name}",
            "tagSpecification_2": f"team={env.fleet.shared.team}",
        },
        "volumeBindingMode": fixed_settings.VOLUME_BINDING_MODE,
        "allowVolumeExpansion": True,
        "reclaimPolicy": "Retain" if env.spec.production or env.spec.is_hub else "Delete",
    }
    yield Component("storage", manifests={"storage-class.yaml": (storage_class,)})
