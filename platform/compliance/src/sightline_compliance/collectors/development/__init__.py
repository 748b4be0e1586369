"""Reads source code, reports of tools, releases, package indexes and GitHub."""
