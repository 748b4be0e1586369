"""Makes the sets in tests/secops/datasets/work, on a real API server and a real Vault that it starts on loopback."""
