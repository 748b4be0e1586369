"""Renders what signing needs around a policy: the lines for CI, and a private Sigstore on EKS."""
