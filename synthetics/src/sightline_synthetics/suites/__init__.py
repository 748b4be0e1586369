"""Runs the tests of a pytest suite as journeys. pytest and the suite are imported only in workers."""
