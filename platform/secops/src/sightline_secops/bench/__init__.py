"""Measures the detector on logs with a truth file, and generates such logs."""
