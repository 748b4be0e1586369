"""The commands of `sightline sbom`, one in each module."""
