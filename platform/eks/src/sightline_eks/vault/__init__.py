"""The central Vault: the user's part of its spec, completed with all that the fleet knows."""
