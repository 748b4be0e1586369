"""Tests of Jaeger as a source, and of the watcher of Alertmanager."""
