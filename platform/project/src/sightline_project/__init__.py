"""The commands for a whole project: init, check, plan, push, drift and render."""
