"""What is asked of environments after rendering: their changes, their cost, and whether they can be upgraded."""
