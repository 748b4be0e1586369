"""The commands for a whole project: init, check, plan, push and doctor."""
