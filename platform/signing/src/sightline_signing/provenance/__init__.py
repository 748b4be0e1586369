"""SLSA provenance: writing it, and the level that it shows."""
