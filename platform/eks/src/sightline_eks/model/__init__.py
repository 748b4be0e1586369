"""The specs, and the values that all other parts derive from them."""
