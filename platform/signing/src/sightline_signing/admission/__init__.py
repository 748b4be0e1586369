"""Admission: the policy file as objects with which a cluster refuses what was not signed."""
