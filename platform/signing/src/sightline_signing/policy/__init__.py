"""The policy file: who may sign what, and what a cluster admits."""
