"""Makes the labelled sets in tests/secops/datasets/vault, on a real Vault that it starts on loopback."""
