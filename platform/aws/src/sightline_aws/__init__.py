"""Declares the AWS resources of a component, and makes their policies and their template. Nothing here calls AWS."""
