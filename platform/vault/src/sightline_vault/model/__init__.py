"""The spec of a Vault cluster, read from YAML."""

from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import Naming
from sightline_vault.model.reader import read_spec, read_spec_file, spec_file_text

__all__ = ["Naming", "VaultClusterSpec", "read_spec", "read_spec_file", "spec_file_text"]
