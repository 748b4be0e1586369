"""One module for each set. Its `PLAN` has the chores and the misuses."""
