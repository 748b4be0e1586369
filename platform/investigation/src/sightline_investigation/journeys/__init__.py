"""The failed run with which the investigation of a journey begins."""
