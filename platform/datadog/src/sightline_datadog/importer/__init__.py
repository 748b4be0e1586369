"""Imports existing objects as documents: from Datadog, exported files, a Terraform state or kennel's files."""
