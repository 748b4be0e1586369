"""Releases: a signed list of files and images, and the comparison of two builds."""
