"""Only `make test-kubernetes` runs this folder's test, by its path: it needs root, and takes minutes."""

collect_ignore = ["test_installation.py"]
