"""The audit and `doctor` are tested with the project's command line and backend."""

from tests.project.conftest import api, backend, cli

__all__ = ["api", "backend", "cli"]
