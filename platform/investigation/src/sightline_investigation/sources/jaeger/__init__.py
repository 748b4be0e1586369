"""Investigates the traces in Jaeger, with the counts of Prometheus. `api` needs no extra, since `doctor` uses it."""
