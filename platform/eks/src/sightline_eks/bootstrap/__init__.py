"""Installs Argo CD into a new cluster, and opens tunnels to private endpoints."""
