"""Reports on rendered environments: their changes, their cost, and whether they can be upgraded."""
