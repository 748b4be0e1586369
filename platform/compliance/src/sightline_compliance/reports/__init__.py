"""The views of an assessment. Each keeps proven and declared apart."""
