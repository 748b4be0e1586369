"""The catalog service: the shop's products."""
