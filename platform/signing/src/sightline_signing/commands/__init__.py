"""The commands, one package for each group and one module for each command."""
