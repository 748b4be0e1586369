"""The command `sightline demo`, which uses the other packages only by their commands and HTTP."""
